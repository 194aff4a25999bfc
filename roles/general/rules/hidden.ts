import type { MeshEvent } from '../../../protocols/event.ts';
import { tellRemoved } from '../../text/markdown/removed.ts';
import { cleanJson } from '../../text/markdown/untrusted.ts';
import { type Signal, signal } from './signal.ts';

/** Editors leave one or two behind; more of them carry something. */
const STRAY_CHARACTERS = 4;

/**
 * Reports texts that contain something their readers do not see. Comments are no sign of that: every issue form has
 * some, and their content is checked like any other text.
 */
export function hiddenSignals({ data }: MeshEvent): Signal[] {
  const { tag = 0, element = 0, invisible = 0, bidi = 0 } = cleanJson(data).removed;
  const isMeant = tag > 0 || element > 0;
  if (!isMeant && bidi === 0 && invisible < STRAY_CHARACTERS) return [];
  const title = 'A text hides something from its readers';
  return [
    signal(
      'hidden-text',
      isMeant ? 'medium' : 'low',
      title,
      `Removed: ${tellRemoved({ tag, element, invisible, bidi })}.`,
      'texts',
    ),
  ];
}
