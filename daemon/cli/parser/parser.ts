import { type Args, usageError } from '../args.ts';
import type { Command } from '../command.ts';
import { checkArgs } from './check-args.ts';
import { asksForHelp, helpOf, leadingWords, optionsOf } from './help-request.ts';
import { withOwnListWord } from './list-words.ts';
import { misspelt, unknownOption } from './misspelt.ts';
import { readArgs } from './read-args.ts';

/** A command to run, or a text to print. */
export type Parsed = { readonly command: Command; readonly args: Args } | { readonly text: string };

export interface ParserOptions {
  readonly version: string;
  /** Width of the help in columns. */
  readonly width: number;
}

const OPTIONS_FIRST = 'options follow the command, like `mindmesh status -o json`';

/** @throws MeshError `usage` */
export async function parse(
  given: readonly string[],
  commands: readonly Command[],
  options: ParserOptions,
): Promise<Parsed> {
  const argv = withOwnListWord(given, commands);
  const words = leadingWords(argv[0] === 'help' ? argv.slice(1) : argv, commands);
  const path = words.join(' ');
  if (asksForHelp(argv)) return { text: await helpOf(path, commands, options.width) };
  if (['--version', '-v', '-V'].includes(argv[0] ?? '')) return { text: `${options.version}\n` };
  if (argv[0]?.startsWith('-')) throw usageError(OPTIONS_FIRST);
  const command = commands.find(({ name }) => name === path);
  const all = command === undefined ? [] : await optionsOf(command);
  const { args, unknown, surplus } = readArgs(argv.slice(words.length), all, command?.operands);
  // `events -n 5 tail`
  if (leadingWords([...words, ...surplus], commands).length > words.length) throw usageError(OPTIONS_FIRST);
  // Options mean nothing until the command is known.
  const [option] = command === undefined ? [] : unknown;
  if (option !== undefined) throw usageError(unknownOption(option, path, all));
  const [wrong] = surplus;
  if (wrong !== undefined) throw usageError(misspelt(wrong.trim() ? wrong : `"${wrong}"`, path, commands, all));
  if (command === undefined) throw usageError(`name ${choiceBelow(path, commands)}`);
  checkArgs(command, all, args);
  return { command, args };
}

function choiceBelow(path: string, commands: readonly Command[]): string {
  if (path === '') return 'a command: `mindmesh --help` lists them';
  const below = commands.filter(({ name }) => name.startsWith(`${path} `));
  return `one of ${below.map(({ name }) => name).join(', ')}`;
}
