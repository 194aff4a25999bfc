import { errorMessage, MeshError } from '../../../protocols/errors.ts';
import { type Args, getList, getString, usageError } from '../args.ts';
import type { Command, Operand, Option } from '../command.ts';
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

/** @throws MeshError `usage` */
export async function parse(argv: readonly string[], { version, width }: ParserOptions): Promise<ParseResult> {
  const [first = '', ...rest] = argv;
  const node = findNode(first === 'help' ? rest : argv);
  if (asksForHelp(argv)) return { text: await (await import('./help.ts')).renderHelp(node, width) };
  if (['--version', '-v', '-V'].includes(first)) return { text: `${version}\n` };
  if (first.startsWith('-')) throw usageError(OPTIONS_FIRST);
  const { command } = node;
  const options = await loadOptions(command);
  const parser = createParser(node, options).middleware((args) => takeLiterals(args, command?.operands), true);
  let args: Args;
  try {
    args = parser.parseSync(argv);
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

/** Words after `--` are always operands. compat: 17d5b54b ignores surplus ones, so they are still ignored. */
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
