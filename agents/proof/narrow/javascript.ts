import { asObject } from '#lib/json.ts';
import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { compileSearchGlob } from '#roles/text/patterns/search-glob.ts';
import { fileNameOf, isWithin, joinPath, type RepositoryFacts } from '../../repository/testing/facts.ts';
import { parseManifestFields } from '../../repository/testing/manifest-fields.ts';
import {
  buildScriptCommand,
  needsBuildOutput,
  readRunnerConfig,
  readScripts,
} from '../../repository/testing/script-command.ts';
import type { TestSuite } from '../../repository/testing/suite.ts';
import { COMPOUND, type NarrowCommand, type Narrower, toRelative, withArguments } from './narrowing.ts';
import { type ChainedRunner, listRunners, type Scripts } from './scripts/chain.ts';
import { listFileArguments, parseRunnerCall, type RunnerCall } from './scripts/runners.ts';
import { parseScript, type ShellCommand } from './scripts/shell.ts';

const SCRIPT_COMMAND =
  /^(?<builds>.* && )?(?<run>(?!bun test$)(?<manager>npm|pnpm|yarn|bun) (?:run (?=\w)|(?=test))(?<script>[\w:.-]+))$/;
/** How each package manager starts the program of an installed package, without downloading it. */
const EXEC: Readonly<Record<string, string>> = {
  npm: 'npx --no --',
  pnpm: 'pnpm exec',
  yarn: 'yarn run',
  bun: 'bun run',
};
const SYSTEM_PROGRAM = /\/|^(?:node|npm|pnpm|yarn|bun|sh|bash|make|git|export|rm|mkdir|cp|mv|ln|touch|chmod|sed|true)$/;
const BUN_CONFIG_COPY = '/tmp/bunfig.toml';
const OUTPUT_FOLDER = /^(?:\.\/)?(dist|build|lib|out)(?:\/|$)/;

export const narrowJavaScript: Narrower = (suite, test, facts) => {
  const script = SCRIPT_COMMAND.exec(suite.shown)?.groups;
  if (script !== undefined) return narrowScript(suite, test.path, script, facts);
  const [command] = (!COMPOUND.test(suite.shown) && parseScript(suite.shown)) || [];
  const call = command && parseRunnerCall(command);
  if (command === undefined || call === undefined) return undefined;
  // A configured command has no package manager that could find the runner, except its own launcher.
  const launcher = /\b(?:npx|bunx|(?:npm|pnpm|yarn) exec)(?: -\S*)*/.exec(suite.shown)?.[0];
  const args = listArguments(call, toRelative(test.path, suite.folder), suite.folder, facts);
  return withArguments(suite, format(call.command, launcher), args.join(' '));
};

function narrowScript(
  suite: TestSuite,
  testPath: string,
  { builds = '', run = '', manager = '', script = '' }: Readonly<Record<string, string | undefined>>,
  facts: RepositoryFacts,
): NarrowCommand | undefined {
  // The script at the root of a workspace runs those of its members.
  const member = listAncestors(folderOf(testPath)).find(
    (each) => isWithin(each, suite.folder) && typeof readScripts(each, facts)[script] === 'string',
  );
  const folder = member ?? suite.folder;
  const path = toRelative(testPath, folder);
  const texts = readScripts(folder, facts);
  const scripts = { texts, manager, needsCompiler: needsBuildOutput(folder, facts) };
  const runner = selectRunner(script, scripts, path) ?? (script === 'test' ? guessRunner(folder, facts) : undefined);
  if (runner === undefined) return undefined;
  const { call, before } = dropBunThreshold(runner, readRunnerConfig(folder, facts));
  const isOnlyCommand =
    call.isComplete &&
    call.command.words.join(' ') === String(texts[script]).replace(/^(?:cross-env |\w+=\S* )*/, '') &&
    [`pre${script}`, `post${script}`].every((hook) => texts[hook] === undefined);
  const args = listArguments(call, path, folder, facts);
  const isDirect = !isOnlyCommand || call.name === 'node' || call.name === 'bun';
  const commands = isDirect
    ? [...before, call.command].map((each) => format(each, EXEC[manager]))
    : [manager === 'npm' ? `${run} --` : run];
  const isMember = folder !== suite.folder;
  const ownBuilds = isMember ? (SCRIPT_COMMAND.exec(buildScriptCommand(folder, facts))?.groups?.builds ?? '') : builds;
  const shown = `${ownBuilds}${commands.join(' && ')} ${args.join(' ')}`;
  const inFolder = (command: string) => ({ ...suite, folder, argv: ['sh', '-c', command], shown: command });
  // The other members may not be installed.
  const related = isMember ? inFolder(`${ownBuilds}${run}`) : undefined;
  return { ...inFolder(shown), skipsScript: isDirect || isMember, related };
}

/** Prefers a runner whose patterns select the file, also in a script like `test:e2e` that `test` does not call. */
function selectRunner(script: string, scripts: Scripts, path: string): ChainedRunner | undefined {
  const chained = listRunners(script, scripts);
  const selects = ({ call }: ChainedRunner) => call.patterns.some((pattern) => matchesPattern(pattern, path));
  const findInOthers = () =>
    Object.keys(scripts.texts)
      .filter((name) => /^test[:-]/.test(name))
      .flatMap((name) => listRunners(name, scripts))
      .find(selects);
  const searches = ({ call }: ChainedRunner) => call.patterns.length === 0;
  // A single runner without patterns covers every file, with the options that the project uses by default.
  const isAlone = chained.length === 1;
  return (
    chained.find(selects) ??
    (isAlone && chained.some(searches) ? undefined : findInOthers()) ??
    chained.find(searches) ??
    chained[0]
  );
}

function matchesPattern(pattern: string, path: string): boolean {
  const glob = pattern
    .replace(/^\.\/|\/$/g, '')
    .replaceAll(/[+@]\(([^()]*)\)/g, (_, options: string) => `{${options.replaceAll('|', ',')}}`);
  return glob === '.' || isWithin(path, glob) || (!glob.startsWith('!') && compileSearchGlob(`./${glob}`)(path));
}

/** Bun has no option against the coverage threshold of its configuration, so it gets a copy without one. */
function dropBunThreshold({ call, before }: ChainedRunner, config: string): ChainedRunner {
  if (call.name !== 'bun' || !/^\s*coverageThreshold/m.test(config)) return { call, before };
  const copy = { env: [], words: ['sed', "'/^ *coverageThreshold/d'", 'bunfig.toml', '>', BUN_CONFIG_COPY] };
  const command = { ...call.command, words: [...call.command.words, `--config=${BUN_CONFIG_COPY}`] };
  return { call: { ...call, command }, before: [...before, copy] };
}

/** For a script that starts its runner through another program. */
function guessRunner(folder: string, facts: RepositoryFacts): ChainedRunner | undefined {
  const words = [['vitest', 'run'], ['jest']].find(([name = '']) => findVersion(name, folder, facts) !== '');
  const call = words && parseRunnerCall({ env: [], words });
  return call && { call, before: [] };
}

function findVersion(name: string, folder: string, facts: RepositoryFacts): string {
  const versions = listAncestors(folder).map(
    (each) => asObject(parseManifestFields(facts.text(joinPath(each, 'package.json'))).devDependencies)[name],
  );
  return String(versions.find((version) => version !== undefined) ?? '');
}

function listArguments(call: RunnerCall, path: string, folder: string, facts: RepositoryFacts): readonly string[] {
  const output = call.patterns.map((pattern) => OUTPUT_FOLDER.exec(pattern)?.[1]).find((each) => each !== undefined);
  const isCompiled = output !== undefined && !call.patterns.some((pattern) => matchesPattern(pattern, path));
  // The runner gets the compiler's output, whose directories are not known.
  const file =
    isCompiled && /\.[cm]?tsx?$/.test(path) ? `'${output}/**/${fileNameOf(path).replace(/tsx?$/, 'js')}'` : path;
  return [
    ...selectPool(call, folder, facts),
    ...listFileArguments(call, file, (name) => findVersion(name, folder, facts)),
  ];
}

/** Each worker thread of a recent Node reserves 512 MB of its process's memory limit, so a few threads exceed it. */
function selectPool({ name, command }: RunnerCall, folder: string, facts: RepositoryFacts): readonly string[] {
  const isChosen = command.words.some((word) => word.startsWith('--pool'));
  const usesThreads = /\bpool: *['"]threads['"]/.test(readRunnerConfig(folder, facts));
  return name === 'vitest' && usesThreads && !isChosen ? ['--pool=forks'] : [];
}

function format({ env, words }: ShellCommand, launcher: string | undefined): string {
  const needsLauncher = launcher !== undefined && !SYSTEM_PROGRAM.test(words[0] ?? '');
  return [...env, ...(needsLauncher ? [launcher] : []), ...words].join(' ');
}
