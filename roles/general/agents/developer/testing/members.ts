import { asObject } from '../../../../../lib/json.ts';
import { resolvePath } from '../../../../../lib/resolve-path.ts';
import { findFoldersWith, isWithin, joinPath, listAncestors, type RepositoryFacts } from './facts.ts';

// Which projects the test command of a workspace covers. In doubt a project is not covered, and gets its own command.

const MAX_SCRIPT_CHARS = 1_000;
const EVERY_MEMBER =
  /--workspaces\b| -ws\b|\bworkspaces (?:foreach|run)\b|\bpnpm (?:[\w:-]+ )*(?:-r|--recursive)\b|\b(?:turbo|lerna|nx run-many)\b/;
const TEST_TASK = /[ =,]test(?::[\w:-]+)?(?:[ ,]|$)/;
const MEMBER_FILTER = / (?:-F|--(?:filter|scope|workspace|projects?|include|exclude|ignore|from|since|affected))\b/;
/** A runner with only such options as do not narrow its search. */
const WHOLE_SEARCH =
  /(?:^| )(?:jest|vitest(?: run)?|node --test)(?: --(?:run|ci|silent|verbose|coverage|passWithNoTests|runInBand|forceExit|maxWorkers|watch|(?:test-)?reporter|experimental)[\w.=%-]*)*$/;

/** Whether the test script of a workspace root, or one like `test:unit` that it names, runs the tests of all members. */
export function isRecursiveScript(scripts: unknown): boolean {
  const all = asObject(scripts);
  const read = (name: string) => (typeof all[name] === 'string' ? all[name].slice(0, MAX_SCRIPT_CHARS) : '');
  const named = read('test').match(/\btest[\w:-]+/g) ?? [];
  // Commands after a `cd` run in another directory.
  const commands = ['test', ...named].flatMap((name) =>
    read(name)
      .replace(/\bcd .*/s, '')
      .split(/[&|;]+/),
  );
  return commands.some(
    (command) =>
      WHOLE_SEARCH.test(command.trim()) ||
      (EVERY_MEMBER.test(command) && TEST_TASK.test(command) && !MEMBER_FILTER.test(command)),
  );
}

/** Returns the `[workspace]` table of a directory's Cargo.toml; undefined if it has none. */
export function readCargoWorkspace(folder: string, facts: RepositoryFacts): string | undefined {
  const tables = facts
    .text(joinPath(folder, 'Cargo.toml'))
    ?.replaceAll(/#.*/g, '')
    .split(/^(?=\[)/m);
  return tables?.find((table) => table.startsWith('[workspace]'));
}

/** Whether a crate belongs to a workspace above it. */
export function isCargoMember(folder: string, facts: RepositoryFacts): boolean {
  if (readCargoWorkspace(folder, facts) !== undefined) return false;
  return listAncestors(folder).some((root) => {
    const table = readCargoWorkspace(root, facts);
    if (table === undefined) return false;
    const isListed = (key: string) => {
      const list = new RegExp(`^[ \\t]*${key} *= *\\[([^\\]]*)`, 'm').exec(table)?.[1] ?? '';
      return [...list.matchAll(/["']([^"']+)["']/g)]
        .flatMap(([, path = '']) => resolvePath(root, path) ?? [])
        .some((path) => isWithin(`${folder}/`, path));
    };
    return isListed('members') || !isListed('exclude');
  });
}

/** Returns the directories of the Maven projects that no other one builds as a module. */
export function listMavenRoots(facts: RepositoryFacts): string[] {
  const folders = [...findFoldersWith(facts, /^pom\.xml$/).keys()];
  const read = (folder: string) => facts.text(joinPath(folder, 'pom.xml'));
  const modules = new Set(
    folders.flatMap((folder) => parseModules(read(folder)).map((path) => resolvePath(folder, path))),
  );
  // Projects below `src` are test input. Of a very large repository, not all manifests are read.
  const covered = new Set(folders.map((folder) => (read(folder) === undefined ? folder : joinPath(folder, 'src'))));
  return folders.filter(
    (folder) =>
      !modules.has(folder) &&
      !listAncestors(folder)
        .slice(1)
        .some((each) => covered.has(each)),
  );
}

/** Omits comments, and profiles that must be requested by name. */
function parseModules(pom = ''): string[] {
  const active = pom
    .replaceAll(/<!--.*?(?:-->|$)/gs, '')
    .replaceAll(/<profile>.*?(?:<\/profile>|$)/gs, (profile) => (profile.includes('<activation>') ? profile : ''));
  // Plugins such as ModiTect have a <module> with child elements.
  const modules = [...active.matchAll(/<module>([^<]+)<\/module>/g)];
  return modules.map(([, path = '']) => path.trim().replace(/[^/]*\.xml$/, ''));
}
