import { asObject } from '#lib/json.ts';
import { listAncestors } from '#lib/repository-paths.ts';
import { resolvePath } from '#lib/resolve-path.ts';
import { parseXml, selectElements, selectTexts } from '#lib/xml.ts';
import { findCargoRoot } from '#protocols/repositories/cargo-workspace.ts';
import { findFoldersWith, joinPath, type RepositoryFacts } from './facts.ts';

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

/** Whether a crate belongs to a workspace in another directory. */
export function isCargoMember(folder: string, facts: RepositoryFacts): boolean {
  return findCargoRoot(folder, facts) !== folder;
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

/** Omits profiles that must be requested by name. */
function parseModules(pom: string | undefined): string[] {
  const { root } = parseXml(pom);
  const profiles = selectElements(root, 'profiles/profile').filter(
    (each) => selectElements(each, 'activation').length > 0,
  );
  const modules = [root, ...profiles].flatMap((each) => selectTexts(each, 'modules/module'));
  return modules.map((path) => path.replace(/[^/]*\.xml$/, ''));
}
