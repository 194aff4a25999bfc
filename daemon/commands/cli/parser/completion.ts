import { COMPLETION_FLAG } from '../args.ts';
import { findNode, loadOptions } from './command-tree.ts';
import { createParser } from './grammar.ts';

/** Runs a command line and returns what it prints. */
type Capture = (argv: readonly string[]) => Promise<string>;

/**
 * Returns the completions of the last word, one per line, with an optional description after a tab. If there are none,
 * the shell offers files. Saved scripts rely on this format.
 */
export async function complete(words: readonly string[], capture: Capture): Promise<string> {
  const current = words.at(-1) ?? '';
  const [prefix = '', flag] = /^(--[^=]+)=/.exec(current) ?? [];
  const before = [...words.slice(0, -1), ...(flag === undefined ? [] : [flag])];
  const candidates = await findCandidates(before, flag === undefined && current.startsWith('-'), capture);
  const lines = [...new Set(candidates)].filter(Boolean).map((candidate) => `${prefix}${candidate}\n`);
  return lines.filter((line) => line.startsWith(current)).join('');
}

async function findCandidates(before: readonly string[], isOption: boolean, capture: Capture): Promise<string[]> {
  const node = findNode(before);
  const options = await loadOptions(node.command);
  const previous = before.at(-1);
  const option = options.find(({ name, short }) => previous === `--${name}` || (short && previous === `-${short}`));
  if (option !== undefined && option.type !== 'switch') {
    return [...(option.choices ?? []), ...(await listNames(option.listedBy, capture))];
  }
  const path = node.path.split(' ').filter(Boolean);
  // yargs gets the command alone: it would take `run` as complete and not offer `runs`, nor `--role` a second time.
  const argv = [COMPLETION_FLAG, 'mindmesh', ...path, isOption ? '--' : ''];
  let lines: string[] = [];
  createParser(node, options).parseSync(argv, {}, (_error, _args, output) => {
    lines = output.split('\n');
  });
  // It also prints short options with two dashes.
  if (isOption) return lines.filter((line) => /^--[\w-]{2}/.test(line));
  return [
    ...(before.length === path.length ? lines.filter((line) => !line.startsWith('-')) : []),
    ...(node.command?.operands ?? []).flatMap(({ choices }) => choices ?? []),
    ...(await listNames(node.command?.listedBy, capture)),
  ];
}

/** Returns the first column of a list. Generals are listed with their cluster, but passed without it. */
async function listNames(command: string | undefined, capture: Capture): Promise<string[]> {
  if (command === undefined) return [];
  const output = await capture([...command.split(' '), '-o', 'name']);
  return output.replaceAll(command === 'generals' ? /^.*\//gm : / .*/g, '').split('\n');
}
