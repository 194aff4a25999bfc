import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { isPathSelected } from '#roles/text/patterns/selection.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { BriefingDocument } from './document.ts';

const HEADING =
  'Instructions from the maintainers on what to check or ignore. Follow each for the paths that it names.';

/** Returns the entries of `reviews.instructions` that apply to a changed file. */
export function selectInstructions(
  instructions: RepositorySettings['reviews']['instructions'],
  changed: readonly string[],
  redact: Redact,
): readonly BriefingDocument[] {
  return instructions
    .filter(({ paths }) => changed.some((path) => isPathSelected(paths, path)))
    .map(({ paths, text }) => ({
      heading: HEADING,
      label: 'INSTRUCTIONS',
      sharedBy: paths.length === 0 ? 'repository' : 'paths',
      text: redact(cleanPlain(`=== ${paths.join(' ') || 'all files'}\n${text}`).value),
    }));
}
