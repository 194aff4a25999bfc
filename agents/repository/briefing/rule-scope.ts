import { splitFrontMatter } from '#protocols/definitions/front-matter.ts';
import { normalizeNewlines } from '#protocols/settings/text.ts';
import { hasTooManyAlternatives } from '#roles/text/patterns/search-glob.ts';

/** What the front matter of Copilot, Cursor or Claude Code says about a rule. */
export interface RuleScope {
  /** Empty if it names no paths. */
  readonly patterns: readonly string[];
  readonly isForReviews: boolean;
  readonly body: string;
}

export const ALL_FILES = '**';
const MAX_FRONT_MATTER_CHARS = 4_000;
const KEY = /^\s*["']?([a-z][\w-]*)["']?\s*:(.*)/i;
/** A comma in braces separates no patterns. */
const ITEM = /(?:\{(?:[^{}]|\{[^{}]*\})*\}|[^,\n])+/g;
const QUOTES = /["'`\u2018\u2019\u201c\u201d]/g;

/**
 * Reads lines instead of YAML, which rejects what Cursor itself writes: `globs: *.ts,*.tsx`. People copy rules between
 * tools, so the keys of each tool count in every file. Returns undefined for front matter that is unclosed or too large.
 */
export function parseRuleScope(text: string): RuleScope | undefined {
  const { value } = splitFrontMatter('', normalizeNewlines(text).trimStart());
  const { frontMatter = '', body } = value ?? {};
  if (body === undefined || frontMatter.length > MAX_FRONT_MATTER_CHARS) return undefined;
  const fields = listFields(frontMatter);
  const read = (name: RegExp) => fields.flatMap(({ key, lines }) => (name.test(key) ? splitItems(lines) : []));
  const isAlways = read(/^alwaysApply$/i).some((each) => /^(?:true|yes)$/i.test(each));
  const patterns = isAlways ? [ALL_FILES] : read(/^(?:applyTo|globs|paths)$/i).map(normalizePattern);
  if (patterns.some(hasTooManyAlternatives)) return undefined;
  return { patterns, isForReviews: !read(/^excludeAgent$/i).includes('code-review'), body };
}

function listFields(frontMatter: string): { readonly key: string; readonly lines: string[] }[] {
  const fields: ReturnType<typeof listFields> = [];
  for (const line of frontMatter.split('\n')) {
    const [, key, rest = line] = KEY.exec(line) ?? [];
    if (key !== undefined) fields.push({ key, lines: [] });
    fields.at(-1)?.lines.push(rest.replace(/(?:^|\s)#.*/, '').trim());
  }
  return fields;
}

function splitItems(lines: readonly string[]): string[] {
  const text = lines.map((line) => line.replace(/^-(?:\s+|$)|^[|>][-+]?$/, '')).join('\n');
  const list = text
    .replace(QUOTES, '')
    .trim()
    .replace(/^\[(.*)\]$/s, '$1');
  return (list.match(ITEM) ?? []).map((item) => item.trim()).filter((item) => !/^(?:null|~|)$/.test(item));
}

/** Markdown formatters escape stars, and `src/**.ts` is meant to include subdirectories. */
function normalizePattern(pattern: string): string {
  return pattern.replaceAll('\\*', '*').replaceAll('/**.', '/**/*.');
}
