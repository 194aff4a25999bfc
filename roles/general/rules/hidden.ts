import type { MeshEvent } from '../../../protocols/events/event.ts';
import { formatRemovals } from '../../text/markdown/removals.ts';
import { cleanJson } from '../../text/markdown/untrusted.ts';
import { type Signal, signal } from './signal.ts';

/** Editors leave one or two invisible characters behind; more suggest hidden content. */
const MIN_SUSPICIOUS_CHARS = 4;

/**
 * Reports texts that contain something their readers do not see. Comments are no sign of that: every issue form has
 * some, and their content is checked like any other text.
 */
export function detectHiddenText({ data, repository }: MeshEvent): Signal[] {
  const { tag = 0, element = 0, invisible = 0, bidi = 0 } = cleanJson(data, repository).removed;
  const isDeliberate = tag > 0 || element > 0;
  if (!isDeliberate && bidi === 0 && invisible < MIN_SUSPICIOUS_CHARS) return [];
  const title = 'A text hides something from its readers';
  return [
    signal(
      'hidden-text',
      isDeliberate ? 'medium' : 'low',
      title,
      `Removed: ${formatRemovals({ tag, element, invisible, bidi })}.`,
      'texts',
    ),
  ];
}
