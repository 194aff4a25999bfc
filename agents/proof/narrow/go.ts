import { folderOf } from '#lib/repository-paths.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { MAX_WHOLE_SUITE_GO_FILES } from '#protocols/work/proof.ts';
import { isWithin } from '../../repository/testing/facts.ts';
import { COMPOUND, IDENTIFIER, type Narrower, toRelative, withArguments } from './narrowing.ts';

export const narrowGo: Narrower = (suite, { path, name, subject = path }, facts) => {
  if (!/^go test\b/.test(suite.shown) || COMPOUND.test(suite.shown) || !IDENTIFIER.test(name)) return undefined;
  const command = suite.shown.replaceAll(/ \.(?:\/\S*)?(?= |$)/g, '');
  const toPackage = (file: string) => joinShellWords([`./${folderOf(toRelative(file, suite.folder))}`]);
  const narrow = withArguments(suite, command, `-run '^${name}$' ${toPackage(path)}`);
  const files = facts.paths.filter((file) => file.endsWith('.go') && isWithin(file, suite.folder));
  if (files.length <= MAX_WHOLE_SUITE_GO_FILES) return narrow;
  const packages = new Set([path, subject].map(toPackage)).intersection(new Set(files.map(toPackage)));
  if (packages.size === 0) return narrow;
  return { ...narrow, related: withArguments(suite, command, [...packages].join(' ')) };
};
