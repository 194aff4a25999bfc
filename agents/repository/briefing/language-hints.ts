import { compareText } from '#protocols/ids.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { Templates } from '#roles/ports/templates.ts';
import { detectLanguage } from '#roles/text/diff/language.ts';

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
    .map(([language]) => renderLanguageHint(language, templates))
    .filter((hint) => hint !== '')
    .slice(0, MAX_LANGUAGES);
}

/** Empty if there is none. */
export function renderLanguageHint(language: string, templates: Templates): string {
  const name = `generals/_languages/${language.toLowerCase().replace('++', 'pp').replace('#', 'sharp')}`;
  return templates.has?.(name) === true ? templates.render(name, {}).trim() : '';
}
