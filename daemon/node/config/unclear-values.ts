import { basename, isAbsolute } from 'node:path';
import type { Concern } from '#protocols/api/operator.ts';
import { isRestriction } from '#protocols/settings/document.ts';
import { formatPath } from '#protocols/settings/issues.ts';
import { isOff } from '#protocols/settings/off.ts';
import { getSchemaAtPath } from '#protocols/settings/shapes.ts';
import { listLeaves } from '#protocols/settings/tree.ts';
import { TOKEN_COUNT_HINT } from '#protocols/settings/type-hints.ts';
import { type Settings, SettingsSchema } from './config.ts';
import { describeTakes } from './keys.ts';
import type { LoadedSettings } from './load.ts';
import { createSourceLookup } from './merge.ts';

/** No prompt fits into fewer tokens, and no review into a shorter answer. Such a number is missing its `k`. */
const MIN_PLAUSIBLE_TOKENS = { prompt: 1_025, answer: 200 };
const ANSWER_KEYS: ReadonlySet<unknown> = new Set(['maxTokens', 'maxOutput']);
/** Other programs read these, and may take `off` or `never`. */
const FOREIGN_KEYS: ReadonlySet<unknown> = new Set(['command', 'args', 'env', 'headers']);

type Finding = Pick<Concern, 'problem' | 'fix'>;

/**
 * Warns of values that are valid, but easily mean something else than intended. Existing nodes run with them, so they
 * neither stop a node nor fail `status --check`. risky-values.ts reports restrictions and addresses.
 */
export function findUnclearValues({ settings, sources, blanks = [] }: LoadedSettings): Concern[] {
  const sourceOf = createSourceLookup(sources);
  // YAML also reads the matcher in `{team="db"}` as a key without a value.
  const unset = blanks
    .filter((path) => !/[=~]/.test(String(path.at(-1))) && !isRestriction(SettingsSchema, path))
    .map(formatPath);
  const given = listLeaves(settings).filter(({ path }) => sourceOf(path).from !== 'default');
  const findings = [
    ...unset.map((key) => ({
      problem: `${key} has no value, so it counts as not set`,
      fix: 'Set a value, or delete the key.',
    })),
    ...given.flatMap(({ path, value }) => {
      const schema = getSchemaAtPath(SettingsSchema, path);
      const takes = schema && describeTakes(schema);
      if (takes === 'text' && typeof value === 'string') return checkName(path, value);
      return takes === TOKEN_COUNT_HINT && typeof value === 'number' ? checkTokenCount(path, value) : [];
    }),
  ];
  return findings.map((each) => ({ level: 'warning', about: 'config', ...each }));
}

/** The same for the two limits that a command without a node takes from variables. */
export function findUnclearModelLimits(model: Pick<Settings['model'], 'context' | 'maxTokens'>): Finding[] {
  return (['context', 'maxTokens'] as const).flatMap((key) => checkTokenCount(['model', key], model[key] ?? 0));
}

function checkName(path: readonly PropertyKey[], value: string): Finding[] {
  // Paths are resolved by now. Numbered nodes and directories start at 0.
  const name = isAbsolute(value) && value !== '/dev/null' ? basename(value) : value;
  if (!isOff(name) || name === '0' || path.at(-1) === 'host' || path.some((part) => FOREIGN_KEYS.has(part))) return [];
  const key = formatPath(typeof path.at(-1) === 'number' ? path.slice(0, -1) : path);
  const explained = key.replaceAll(/\[\d+\]/g, '[]');
  return [
    {
      problem: `${key}: ${name} is read as a name, not as a switch`,
      fix: `Run \`mindmesh config explain ${explained}\` to see which values the key takes.`,
    },
  ];
}

function checkTokenCount(path: readonly PropertyKey[], tokens: number): Finding[] {
  const least = MIN_PLAUSIBLE_TOKENS[ANSWER_KEYS.has(path.at(-1)) ? 'answer' : 'prompt'];
  // A budget of 0 disables spending.
  if (tokens === 0 || tokens >= least) return [];
  return [
    {
      problem: `${formatPath(path)}: ${tokens} is read as ${tokens} tokens, which is too few for a task`,
      fix: `If you mean thousands of tokens, write ${tokens}k.`,
    },
  ];
}
