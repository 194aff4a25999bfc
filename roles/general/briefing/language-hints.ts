import { compareText } from '../../../protocols/ids.ts';
import type { ChangedFile } from '../../ports/forge.ts';
import type { Templates } from '../../ports/templates.ts';
import { detectLanguage } from '../../text/diff/language.ts';

export const LANGUAGE_HINTS_FOLDER = 'generals/_languages';
const MAX_LANGUAGES = 4;

/** Renders the hints for the languages with the most changed lines. */
export function renderLanguageHints(files: readonly ChangedFile[], templates: Templates): readonly string[] {
  const lines = new Map<string, number>();
  for (const { path, additions, deletions } of files) {
    const language = detectLanguage(path);
    if (language !== undefined) lines.set(language, (lines.get(language) ?? 0) + additions + deletions);
  }
  return [...lines]
    .sort(([a, n], [b, m]) => m - n || compareText(a, b))
    .map(([language]) => `${LANGUAGE_HINTS_FOLDER}/${toFileName(language)}`)
    .filter((name) => templates.has?.(name) === true)
    .map((name) => templates.render(name, {}).trim())
    .filter((hint) => hint !== '')
    .slice(0, MAX_LANGUAGES);
}

function toFileName(language: string): string {
  return language.toLowerCase().replace('++', 'pp').replace('#', 'sharp');
}
