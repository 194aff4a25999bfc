import { nearest } from '../../../protocols/settings/nearest.ts';
import type { Command, Option } from '../command.ts';

/** Describes an unknown word, with the command or option that was most likely meant. */
export function misspelt(word: string, path: string, commands: readonly Command[], options: readonly Option[]): string {
  const option = nearestOption(word, options);
  if (option !== undefined) return `${path} does not take ${word}; did you mean --${option}?`;
  const prefix = path === '' ? '' : `${path} `;
  const below = commands.filter(({ name }) => name.startsWith(prefix)).map(({ name }) => name.slice(prefix.length));
  const guess = nearest(
    word,
    below.map((name) => name.split(' ')[0] ?? name),
  );
  if (guess !== undefined) return `there is no command ${prefix}${word}; did you mean ${prefix}${guess}?`;
  if (path === '') return `there is no command ${word}: \`mindmesh --help\` lists them`;
  return notTaken(word, path);
}

/** @param name without its dashes */
export function unknownOption(name: string, path: string, options: readonly Option[]): string {
  const written = `${name.length === 1 ? '-' : '--'}${name}`;
  const meant = nearestOption(name, options);
  return meant === undefined ? notTaken(written, path) : `there is no option ${written}; did you mean --${meant}?`;
}

function nearestOption(word: string, options: readonly Option[]): string | undefined {
  const names = options.map(({ name }) => name);
  return nearest(word, names);
}

function notTaken(word: string, path: string): string {
  return `${path} does not take ${word}: \`mindmesh ${path} --help\` shows what it takes`;
}
