import type { Command } from '../command.ts';

const LIST_WORDS: readonly string[] = ['ls', 'list'];
/** Commands that list without such a word. */
const LISTS: readonly string[] = ['events', 'generals', 'peers', 'routes', 'runs'];

/** Returns the command line with the word that the command has, so that `ls` and `list` work wherever things are listed. */
export function withOwnListWord(argv: readonly string[], commands: readonly Command[]): readonly string[] {
  const [group = '', word = '', ...rest] = argv;
  if (!LIST_WORDS.includes(word)) return argv;
  const own = LIST_WORDS.find((each) => commands.some(({ name }) => name === `${group} ${each}`));
  if (own !== undefined) return [group, own, ...rest];
  return LISTS.includes(group) ? [group, ...rest] : argv;
}
