import { findNearest } from '#protocols/settings/nearest.ts';
import type { Option } from '../command.ts';
import type { CommandNode } from './command-tree.ts';

/** Tasks that people expect to be commands. */
const COMMAND_HINTS: ReadonlyMap<string, string> = new Map([
  ['rollback', 'to roll back generals, run `mindmesh generals export DIR --set VERSION`, then `mindmesh apply DIR`'],
  ['pause', 'to pause repositories, list them under `paused` in DIR/routes.yaml, then run `mindmesh apply DIR`'],
  ['resume', 'to end a pause, remove it from `paused` in DIR/routes.yaml, then run `mindmesh apply DIR`'],
]);

/** Lowercase words, which a random part of an invite hardly ever is. `-7Zq` is parsed as single letters. */
const ORDINARY_OPTION = /^[a-z][a-z-]{1,23}$/;

/** Rewrites a message of yargs, which drops the dashes of options and suggests nothing, as one line. */
export function describeFailure(message: string, node: CommandNode, options: readonly Option[]): string {
  const [, word] = /^Unknown commands?: (.*?)(?:, |$)/s.exec(message) ?? [];
  if (word !== undefined) return describeUnknownWord(word.trim() ? word : `"${word}"`, node, options);
  const [, unknown] = /^Unknown arguments?: (.*?)(?:, |$)/s.exec(message) ?? [];
  if (unknown !== undefined) return describeUnknownOption(unknown, node, options);
  const [, empty] = /^Not enough arguments following: (.+)/.exec(message) ?? [];
  if (empty !== undefined) return `${formatLabel(empty, options)} requires a value`;
  const [, name, given, choices] = /Argument: (\S+), Given: (.*), Choices: (.*)/.exec(message) ?? [];
  if (name === undefined) return message;
  if (given === '""') return `${formatLabel(name, options)} requires a value`;
  return `${formatLabel(name, options)} takes ${choices}; not ${given}`.replaceAll('"', '');
}

export function describeMissingCommand({ path, children }: CommandNode): string {
  if (path === '') return 'a command is required: see `mindmesh --help`';
  return `a subcommand is required: ${children.map((child) => child.path).join(', ')}`;
}

function describeUnknownWord(word: string, node: CommandNode, options: readonly Option[]): string {
  const { path, children } = node;
  if (path === '' && COMMAND_HINTS.has(word)) return `unknown command ${word}: ${COMMAND_HINTS.get(word)}`;
  const option = findNearestOption(word, options);
  if (option !== undefined) return `${path} does not take ${word}; did you mean --${option}?`;
  const prefix = path === '' ? '' : `${path} `;
  const words = children.flatMap(({ names }) => names);
  const guess = findNearest(word, words);
  if (guess !== undefined) return `unknown command ${prefix}${word}; did you mean ${prefix}${guess}?`;
  return path === '' ? `unknown command ${word}: see \`mindmesh --help --all\`` : describeUnexpected(word, path);
}

function describeUnknownOption(name: string, node: CommandNode, options: readonly Option[]): string {
  if (node.command === undefined) return describeMissingCommand(node);
  const written = `${name.length === 1 ? '-' : '--'}${name}`;
  const meant = findNearestOption(name, options);
  if (meant !== undefined) return `unknown option ${written}; did you mean --${meant}?`;
  // A wrapped invite may continue with dashes, and is a secret.
  if (node.path === 'join' && !ORDINARY_OPTION.test(name))
    return 'join got an unknown option. If it is a part of the invite, put the whole invite in quotes. Otherwise, see `mindmesh join --help`';
  return describeUnexpected(written, node.path);
}

/** Returns an option or operand as the help shows it. */
function formatLabel(key: string, options: readonly Option[]): string {
  const option = options.find(({ name, short }) => name === key || short === key);
  return option === undefined ? key.toUpperCase() : `--${option.name}`;
}

function findNearestOption(word: string, options: readonly Option[]): string | undefined {
  const names = options.map(({ name }) => name);
  return findNearest(word, names);
}

function describeUnexpected(word: string, path: string): string {
  return `${path} does not take ${word}: see \`mindmesh ${path} --help\``;
}
