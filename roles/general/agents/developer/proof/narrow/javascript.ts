import { asObject } from '../../../../../../lib/json.ts';
import { folderOf, joinPath, listAncestors, type RepositoryFacts } from '../../testing/facts.ts';
import { parseManifestFields } from '../../testing/manifest-fields.ts';
import type { TestSuite } from '../../testing/suite.ts';
import {
  COMPOUND,
  type NarrowCommand,
  type Narrower,
  type TestTarget,
  toRelative,
  withArguments,
} from './narrowing.ts';

const SCRIPT_COMMAND = /^(?<builds>.* && )?(?<manager>npm|pnpm|yarn) test$/;
/** Options of Node whose value is the next word. */
const NODE_VALUE_OPTION =
  /^(?:-r|-C|--(?:import|require|(?:experimental-)?loader|conditions|env-file|test-(?:reporter|concurrency|timeout)))$/;

export const narrowJavaScript: Narrower = (suite, test, facts) => {
  const script = SCRIPT_COMMAND.exec(suite.shown)?.groups;
  if (script !== undefined) return narrowScript(suite, test, script, facts);
  const command = findFileRunner(suite.shown);
  return command === undefined ? undefined : withArguments(suite, command, toRelative(test.path, suite.folder));
};

/** Returns the command in a form that takes a test file as its last argument. */
function findFileRunner(command: string): string | undefined {
  if (COMPOUND.test(command)) return undefined;
  if (/^(?:\w+=\S* )*node (?:.* )?--test(?: |$)/.test(command)) return dropNodeFiles(command);
  return /\b(?:jest|vitest|mocha)\b/.test(command) ? command : undefined;
}

/** Node runs nothing if one of its files is missing, as the new one is in the control run. */
function dropNodeFiles(command: string): string {
  const words = command.split(/ +/);
  const isKept = (word: string, at: number) =>
    at <= words.indexOf('node') || word.startsWith('-') || NODE_VALUE_OPTION.test(words[at - 1] ?? '');
  return words.filter(isKept).join(' ');
}

function narrowScript(
  suite: TestSuite,
  test: TestTarget,
  { builds = '', manager }: Readonly<Record<string, string | undefined>>,
  facts: RepositoryFacts,
): NarrowCommand | undefined {
  const readManifest = (folder: string) => parseManifestFields(facts.text(joinPath(folder, 'package.json')));
  const readScript = (folder: string) => asObject(readManifest(folder).scripts).test;
  // The script at the root of a workspace runs those of its members.
  const member = listAncestors(folderOf(test.path)).find((folder) => typeof readScript(folder) === 'string');
  const folder = builds === '' ? (member ?? suite.folder) : suite.folder;
  const path = toRelative(test.path, folder);
  const create = (command: string, skipsScript: boolean) => {
    const shown = `${builds}${command}`;
    return { ...suite, folder, argv: ['sh', '-c', shown], shown, skipsScript: skipsScript || folder !== suite.folder };
  };
  const script = String(readScript(folder));
  const command = findFileRunner(script);
  if (command !== undefined && /--test\b(?!-)/.test(command)) return create(`${command} ${path}`, true);
  if (command !== undefined) return create(`${manager} test ${manager === 'npm' ? '-- ' : ''}${path}`, false);
  const packages = listAncestors(folder).flatMap((each) => Object.keys(asObject(readManifest(each).devDependencies)));
  if (packages.includes('vitest')) return create(`npx --no -- vitest run ${path}`, true);
  return packages.includes('jest') ? create(`npx --no -- jest ${path}`, true) : undefined;
}
