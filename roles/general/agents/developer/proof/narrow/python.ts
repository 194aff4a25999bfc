import { COMPOUND, IDENTIFIER, type Narrower, toRelative, withArguments } from './narrowing.ts';

export const narrowPython: Narrower = (suite, { path, name }) => {
  const command = suite.shown;
  if (COMPOUND.test(command) || !IDENTIFIER.test(name)) return undefined;
  // The judgement needs the list of failed tests, which a repository's options may have replaced.
  if (/^(?:python3? -m )?pytest\b/.test(command))
    return withArguments(suite, command, `${toRelative(path, suite.folder)} -k ${name} -rfE`);
  if (/^python3? (?:-m unittest|manage\.py test)\b/.test(command)) return withArguments(suite, command, `-k ${name}`);
  return undefined;
};
