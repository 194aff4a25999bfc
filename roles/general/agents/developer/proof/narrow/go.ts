import { folderOf } from '../../testing/facts.ts';
import { COMPOUND, IDENTIFIER, type Narrower, toRelative, withArguments } from './narrowing.ts';

export const narrowGo: Narrower = (suite, { path, name }) => {
  if (!/^go test\b/.test(suite.shown) || COMPOUND.test(suite.shown) || !IDENTIFIER.test(name)) return undefined;
  const command = suite.shown.replaceAll(/ \.(?:\/\S*)?(?= |$)/g, '');
  return withArguments(suite, command, `-run '^${name}$' ./${folderOf(toRelative(path, suite.folder))}`);
};
