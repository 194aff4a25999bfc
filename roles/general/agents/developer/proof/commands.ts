import { asObject } from '../../../../../lib/json.ts';
import { folderOf, isWithin, joinPath, listAncestors, type RepositoryFacts } from '../testing/facts.ts';
import { parseManifestFields } from '../testing/manifest-fields.ts';
import { type TestSuite, withCountOptions } from '../testing/suite.ts';
import { detectTestLanguage } from './file-roles.ts';
import type { ProposedTest } from './form.ts';

/** A suite's command, narrowed to one test or its file. */
export interface NarrowCommand extends TestSuite {
  /** It skips the suite's script, whose settings or builds the test may need. */
  readonly skipsScript?: boolean;
}

type Target = Pick<ProposedTest, 'path' | 'name'>;

const LANGUAGE_BY_COMMAND: readonly (readonly [RegExp, string])[] = [
  [/\b(?:npm|pnpm|yarn|npx|node|deno|bun|jest|vitest)\b/, 'JavaScript'],
  [/\b(?:python3?|pytest)\b/, 'Python'],
  [/\bgo test\b/, 'Go'],
  [/\bcargo\b/, 'Rust'],
];
const COMPOUND = /[;&|<>`$()#\n]/;
const IDENTIFIER = /^[A-Za-z_]\w*$/;
const SCRIPT_COMMAND = /^(?<builds>.* && )?(?<manager>npm|pnpm|yarn) test$/;
/** Options of Node whose value is the next word. */
const NODE_VALUE_OPTION =
  /^(?:-r|-C|--(?:import|require|(?:experimental-)?loader|conditions|env-file|test-(?:reporter|concurrency|timeout)))$/;

/** Returns the innermost suite around a file that can run its language. */
export function selectSuite(suites: readonly TestSuite[], path: string): TestSuite | undefined {
  const languageOf = ({ shown }: TestSuite) => LANGUAGE_BY_COMMAND.find(([pattern]) => pattern.test(shown))?.[1];
  const around = suites.filter(({ folder }) => isWithin(path, folder));
  const inner = around.toSorted((a, b) => b.folder.length - a.folder.length);
  const language = detectTestLanguage(path);
  return inner.find((suite) => languageOf(suite) === language) ?? inner.find((suite) => !languageOf(suite));
}

/**
 * Narrows a suite to a test whose path was validated; undefined if the runner is unknown. A command may still select
 * other tests: the judgement does not rely on it.
 */
export function narrowSuite(suite: TestSuite, test: Target, facts: RepositoryFacts): NarrowCommand | undefined {
  const script = SCRIPT_COMMAND.exec(suite.shown)?.groups;
  if (script !== undefined) return narrowScript(suite, test, script, facts);
  const [command, args] = narrowCommand(suite.shown, { ...test, path: toRelative(test.path, suite.folder) }) ?? [];
  if (command === undefined) return undefined;
  return { ...suite, argv: ['sh', '-c', `${withCountOptions(command)} ${args}`], shown: `${command} ${args}` };
}

function narrowCommand(command: string, { path, name }: Target): readonly [command: string, args: string] | undefined {
  if (COMPOUND.test(command)) return undefined;
  if (/^(?:\w+=\S* )*node (?:.* )?--test(?: |$)/.test(command)) return [dropNodeFiles(command), path];
  if (/\b(?:jest|vitest|mocha)\b/.test(command)) return [command, path];
  if (!IDENTIFIER.test(name)) return undefined;
  if (/^go test\b/.test(command))
    return [command.replaceAll(/ \.(?:\/\S*)?(?= |$)/g, ''), `-run '^${name}$' ./${folderOf(path)}`];
  if (/^cargo test\b/.test(command)) return [command, name];
  // The judgement needs the list of failed tests, which a repository's options may have replaced.
  if (/^(?:python3? -m )?pytest\b/.test(command)) return [command, `${path} -k ${name} -rfE`];
  return /^python3? (?:-m unittest|manage\.py test)\b/.test(command) ? [command, `-k ${name}`] : undefined;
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
  test: Target,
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
  const [command] = narrowCommand(script, { path, name: '' }) ?? [];
  if (command !== undefined && /--test\b(?!-)/.test(command)) return create(`${command} ${path}`, true);
  if (command !== undefined) return create(`${manager} test ${manager === 'npm' ? '-- ' : ''}${path}`, false);
  const packages = listAncestors(folder).flatMap((each) => Object.keys(asObject(readManifest(each).devDependencies)));
  if (packages.includes('vitest')) return create(`npx --no -- vitest run ${path}`, true);
  return packages.includes('jest') ? create(`npx --no -- jest ${path}`, true) : undefined;
}

function toRelative(path: string, folder: string): string {
  return folder === '' ? path : path.slice(folder.length + 1);
}
