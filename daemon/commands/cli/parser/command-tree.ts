import type { Command, CommandGroup, Option } from '../command.ts';
import { TOPICS } from '../commands.ts';

/** One word of a command's name, with the words that may follow it. */
export interface CommandNode {
  /** All words up to this one; empty for the program itself. */
  readonly path: string;
  /** The word, then its aliases. */
  readonly names: readonly string[];
  readonly summary: string;
  /** Absent if the word needs a subcommand. */
  readonly command?: Command;
  readonly children: readonly CommandNode[];
}

const LIST_WORDS: readonly string[] = ['ls', 'list'];

/** The first sentence of the README. */
const PROGRAM_SUMMARY =
  'mindmesh runs LLM agents that review pull requests, build issues and investigate Kubernetes alerts, on your own machines and with your own model';

export const ROOT: CommandNode = buildNode({ name: '', summary: PROGRAM_SUMMARY });

/** Follows the leading words as far as they name commands. */
export function findNode([word = '', ...rest]: readonly string[], node = ROOT): CommandNode {
  const child = node.children.find(({ names }) => names.includes(word));
  return child === undefined ? node : findNode(rest, child);
}

/** Loads the many flags of the configuration only for commands that take them. */
export async function loadOptions(command: Command | undefined): Promise<readonly Option[]> {
  const options = command?.options ?? [];
  return command?.takesConfig ? [...options, ...(await import('../config-flags.ts')).CONFIG_OPTIONS] : options;
}

function buildNode(row: Command | CommandGroup): CommandNode {
  const { name: path, summary } = row;
  const word = path.split(' ').at(-1) ?? '';
  const names = LIST_WORDS.includes(word) ? [...new Set([word, ...LIST_WORDS])] : [word];
  const children = TOPICS.flatMap(({ table }) => table)
    .filter(({ name }) => name.split(' ').slice(0, -1).join(' ') === path)
    .map(buildNode);
  if (!('load' in row)) return { path, names, summary, children };
  const list: CommandNode = { path: `${path} ls`, names: LIST_WORDS, summary, command: row, children: [] };
  return { path, names, summary, command: row, children: row.isList ? [list, ...children] : children };
}
