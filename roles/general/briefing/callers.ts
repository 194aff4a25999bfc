import type { Callers, UsedName } from '../code/callers.ts';
import type { NameChange } from '../code/changed-names.ts';
import { type BriefingDocument, cutText } from './document.ts';

const MAX_CALLERS_CHARS = 6_000;
const HEADING =
  'Unchanged lines at the head that name what the change touches. Check that they still work. They were found by name, so some may mean a namesake.';
const CHANGES: Readonly<Record<NameChange, string>> = {
  removed: 'removed or renamed',
  signature: 'signature changed',
  moved: 'moved',
  body: 'body changed',
};

export function describeCallers({ isKnown, names, omitted }: Callers): readonly BriefingDocument[] {
  const text = isKnown
    ? [...(omitted > 0 ? [`Changed names that are not listed: ${omitted}`] : []), ...names.map(formatName)].join('\n')
    : 'The repository could not be searched, so callers are unknown.';
  return text === '' ? [] : [{ heading: HEADING, label: 'CALLERS', text: cutText(text, MAX_CALLERS_CHARS) }];
}

function formatName({ name, path, change, total, uses }: UsedName): string {
  const lines = uses.map((use) => `${use.path}:${use.line}: ${use.text}`);
  return [`=== ${name} (${path}, ${CHANGES[change]}): ${uses.length} of ${total} uses`, ...lines].join('\n');
}
