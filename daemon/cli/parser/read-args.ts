import yargsParser from 'yargs-parser';
import { type Args, usageError } from '../args.ts';
import type { Operand, Option } from '../command.ts';

export interface ReadArgs {
  readonly args: Args;
  /** Names of options that the command does not have. */
  readonly unknown: readonly string[];
  /** Words for which it has no operand. */
  readonly surplus: readonly string[];
}

/** Stands for a value that is only a dash (standard input), which the parser would take for an option. */
const DASH = '\u0000-';

/**
 * Sorts the words that follow a command into its options and operands. An operand can also be given like an option.
 * Words after `--` are operands whatever they begin with; for compatibility, those too many are ignored.
 * @throws MeshError `usage` for an option without its value
 */
export function readArgs(
  words: readonly string[],
  options: readonly Option[],
  operands: readonly Operand[] = [],
): ReadArgs {
  const masked = words.map((word) => (word === '-' ? DASH : word));
  const { argv, error } = yargsParser.detailed(masked, grammarOf(options));
  if (error) throw usageError(error.message.replace(/^Not enough arguments following: (.+)$/, '--$1 requires a value'));
  const {
    _: loose,
    '--': literal = [],
    ...args
  } = Object.fromEntries(Object.entries(argv).map(([name, value]) => [name, unmasked(value)]));
  const known = new Set([...options.flatMap(({ name, short }) => [name, short]), ...operands.map(({ name }) => name)]);
  const surplus = [loose].flat().map(String);
  const afterDashes = [literal].flat().map(String);
  for (const { name, many } of operands) {
    const taken = surplus.splice(0, many ? surplus.length : 1);
    if (many) taken.push(...afterDashes.splice(0));
    else if (taken.length === 0 && args[name] === undefined) taken.push(...afterDashes.splice(0, 1));
    if (taken.length > 0) args[name] = many ? [args[name] ?? [], taken].flat() : taken[0];
  }
  return { args, unknown: Object.keys(args).filter((name) => !known.has(name)), surplus };
}

function unmasked(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unmasked);
  return value === DASH ? '-' : value;
}

function grammarOf(options: readonly Option[]): yargsParser.Options {
  const named = (...types: Option['type'][]) => options.flatMap(({ name, type }) => (types.includes(type) ? name : []));
  const withValue = named('text', 'number', 'list');
  return {
    boolean: named('switch'),
    string: withValue,
    array: named('list'),
    narg: Object.fromEntries(withValue.map((name) => [name, 1])),
    alias: Object.fromEntries(options.flatMap(({ name, short }) => (short === undefined ? [] : [[name, short]]))),
    configuration: {
      'camel-case-expansion': false,
      'boolean-negation': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
      'populate--': true,
    },
  };
}
