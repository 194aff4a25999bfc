import { asObject, type JsonObject } from '#lib/json.ts';
import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { findScriptManager } from '#protocols/repositories/package-managers.ts';
import type { InstallSession } from '../../registries/session.ts';
import { type InstallOutcome, limitFolders, type Project } from '../ecosystem.ts';
import { installFolder } from './managers.ts';
import { toPathEnv } from './npm.ts';
import { findRuntimePin } from './runtime-pins.ts';
import { type Runtime, Runtimes } from './runtimes.ts';
import { findInstallFolders, listPackages, readManifest, readSelection } from './selection.ts';

type Variables = Readonly<Record<string, string>>;

/** Bun would send crash reports, and fill the small home directory with its cache. */
const BUN_ENV = { DO_NOT_TRACK: '1', BUN_RUNTIME_TRANSPILER_CACHE_PATH: '0' };

/** Whether a package requires Bun or a certain Node, even if it has no dependencies. */
export function needsRuntime(project: Project): boolean {
  return listPackages(project).some(
    (folder) => findRuntimePin(project, 'node', folder) !== undefined || usesBun(project, folder),
  );
}

/** Fetches the runtimes of each package, and installs the dependencies with them. */
export async function installProjects(
  session: InstallSession,
  project: Project,
  updatesLocks: boolean,
): Promise<InstallOutcome> {
  const runtimes = new Runtimes(session);
  const { kept, problems } = limitFolders(findInstallFolders(project));
  const packages = listPackages(project).toSorted();
  const outcomes: InstallOutcome[] = [];
  const managerEnvs: Record<string, Variables> = {};
  const envByFolder: Record<string, Variables> = {};
  for (const folder of packages) {
    const isTested = folder === packages[0] || readScripts(project, folder).test !== undefined;
    if (!isTested && !kept.includes(folder)) continue;
    const findPin = (name: 'node' | 'bun') =>
      findRuntimePin(project, name, readSelection(project)?.pinFolder ?? folder);
    const node = await runtimes.provideNode(findPin('node'));
    const bun: Runtime = usesBun(project, folder) ? await runtimes.provideBun(findPin('bun')) : {};
    const bins = [node.bin, bun.bin].filter((bin) => bin !== undefined);
    outcomes.push(node, bun);
    if (kept.includes(folder)) {
      const outcome = await installFolder({ session, project, folder, updatesLocks, bins });
      outcomes.push(explainConflicts(outcome, project, folder));
      managerEnvs[folder] = outcome.envByFolder?.[folder] ?? {};
    }
    // A member of a workspace has the package manager of its root, but may pin other runtimes.
    const root = listAncestors(folder).find((each) => Object.hasOwn(managerEnvs, each));
    const env = root === undefined ? {} : managerEnvs[root];
    envByFolder[folder] = { ...env, ...(bun.bin && BUN_ENV), ...toPathEnv([...bins, env?.PATH]) };
  }
  const collect = (kind: 'lacking' | 'problems' | 'notes') => [
    ...new Set(outcomes.flatMap((each) => each[kind] ?? [])),
  ];
  return {
    lacking: collect('lacking'),
    problems: [...collect('problems'), ...problems],
    notes: collect('notes'),
    envByFolder,
  };
}

/** Package managers answer an unresolved merge with their usage text, or with an error of their parser. */
function explainConflicts(outcome: InstallOutcome, { manifests }: Project, folder: string): InstallOutcome {
  if ((outcome.problems ?? []).length === 0) return outcome;
  const problems = manifests
    .filter(({ path, text }) => folderOf(path) === folder && /^<{7}(?: |$)/m.test(text))
    .map(({ path }) => `${path} has unresolved merge conflicts`);
  return problems.length === 0 ? outcome : { ...outcome, problems };
}

/** Whether Bun is the package manager, or the scripts for testing and building call it. */
function usesBun(project: Project, folder: string): boolean {
  if (findScriptManager(folder, project).name === 'bun') return true;
  const scripts = readScripts(project, folder);
  const reached = new Set(['pretest', 'test', 'build']);
  for (const name of reached) {
    const words = String(scripts[name] ?? '').match(/[\w:./-]+/g) ?? [];
    if (words.some((word) => word === 'bun' || word === 'bunx')) return true;
    for (const word of words) if (Object.hasOwn(scripts, word)) reached.add(word);
  }
  return false;
}

function readScripts(project: Project, folder: string): JsonObject {
  return asObject(readManifest(project, folder).scripts);
}
