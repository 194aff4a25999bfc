import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type Args, getList, getString, usageError } from '../args.ts';
import type { Command, Operand, Option } from '../command.ts';
import { splitAttachedValues } from './attached-values.ts';
import { findNode, loadOptions } from './command-tree.ts';
import { createParser, OPTIONS_FIRST } from './grammar.ts';
import { describeFailure, describeMissingCommand } from './messages.ts';

/** A command to run, or a text to print. */
export type ParseResult = { readonly command: Command; readonly args: Args } | { readonly text: string };

export interface ParserOptions {
  readonly version: string;
  /** Width of the help in columns. */
  readonly width: number;
}

/** Keys, key ids and tokens are 32 bytes in base64url, so one in 64 starts with a dash. */
const DASHED_KEY = /^-[\w-]{42}$/;
/** Hides such a dash from yargs. No argument of a process can contain it. */
const ESCAPE = '\0';

/** @throws MeshError `usage` */
export async function parse(argv: readonly string[], { version, width }: ParserOptions): Promise<ParseResult> {
  const [first = '', ...rest] = argv;
  const node = findNode(first === 'help' ? rest : argv);
  if (asksForHelp(argv)) {
    const { renderHelp } = await import('./help.ts');
    return { text: await renderHelp(node, width, argv.includes('--all')) };
  }
  if (['--version', '-v', '-V'].includes(first)) return { text: `${version}\n` };
  if (first.startsWith('-')) throw usageError(OPTIONS_FIRST);
  const { command } = node;
  const options = await loadOptions(command);
  const parser = createParser(node, options).middleware((args) => {
    takeLiterals(args, command?.operands);
    unescapeKeys(args);
  }, true);
  let args: Args;
  try {
    args = parser.parseSync(splitAttachedValues(escapeKeys(argv, options), options, node.path === 'join'));
  } catch (error) {
    if (error instanceof MeshError) throw error;
    throw usageError(describeFailure(errorMessage(error), node, options), { cause: error });
  }
  if (command === undefined) throw usageError(describeMissingCommand(node));
  checkArgs(command, options, args);
  return { command, args };
}

function asksForHelp(argv: readonly string[]): boolean {
  const end = argv.indexOf('--');
  if (argv[0] === 'help') return true;
  return (end === -1 ? argv : argv.slice(0, end)).some((word) => word === '--help' || word === '-h');
}

function escapeKeys(argv: readonly string[], options: readonly Option[]): string[] {
  const isKey = (word: string) => DASHED_KEY.test(word) && !options.some(({ name }) => word === `--${name}`);
  return argv.map((word) => (isKey(word) ? `${ESCAPE}${word}` : word));
}

function unescapeKeys(args: Record<string, unknown>): void {
  const restore = (value: unknown) => (typeof value === 'string' ? value.replace(ESCAPE, '') : value);
  for (const [name, value] of Object.entries(args))
    args[name] = Array.isArray(value) ? value.map(restore) : restore(value);
}

/** Words after `--` are always operands. Surplus ones are ignored. */
function takeLiterals(args: Record<string, unknown>, operands: readonly Operand[] = []): void {
  const literals = getList(args, '--');
  args['--'] = [];
  for (const { name, many } of operands) {
    if (literals.length === 0) return;
    if (many) args[name] = [...getList(args, name), ...literals.splice(0)];
    else args[name] ??= literals.shift();
  }
}

/**
 * Checks what yargs cannot: required operands, which may follow `--`, and the form of values. @throws MeshError `usage`
 */
function checkArgs({ name, operands = [] }: Command, options: readonly Option[], args: Args): void {
  const missing = operands.find((operand) => operand.required && getString(args, operand.name) === undefined);
  if (missing !== undefined) throw usageError(`${name} requires ${missing.name.toUpperCase()}: ${missing.help}`);
  for (const option of options) {
    for (const value of getList(args, option.name)) {
      if (value === '') throw usageError(`--${option.name} requires a value`);
      if (option.type === 'number' && !/^\d+$/.test(value))
        throw usageError(`--${option.name} takes a number, not ${value}`);
    }
  }
}
