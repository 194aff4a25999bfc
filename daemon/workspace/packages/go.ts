import { posix } from 'node:path';
import { readGoAccess } from '../registries/registries.ts';
import type { InstallSession } from '../registries/session.ts';
import { PACKAGES_DIR } from '../sandbox-args.ts';
import { type Dependency, describeFailure, type Ecosystem, folderOf, type Project } from './ecosystem.ts';

const MODULES_DIR = `${PACKAGES_DIR}/go-modules`;
const REQUIRED = /^[ \t]*(?:require[ \t]+)?([\w.~/-]+)[ \t]+(v\d\S*)[ \t]*(?:\/\/.*)?\r?$/gm;
const LIST_STANDARD = ['go', 'list', '-e', '-deps', '-test', '-f', '{{if .Standard}}{{.ImportPath}}{{end}}', './...'];

export const GO: Ecosystem = {
  name: 'Go',
  manifest: /^(?!(?:.*\/)?(?:vendor|testdata|node_modules)\/)(?:.*\/)?go\.(?:mod|sum|work|work\.sum)$/,
  lockFile: /(?:^|\/)go\.(?:mod|sum)$/,
  env: { GOMODCACHE: MODULES_DIR, GOCACHE: `${PACKAGES_DIR}/go-builds`, GOFLAGS: '-modcacherw' },
  // The installation has verified the modules.
  offlineEnv: { GOSUMDB: 'off' },
  keeps: 'cache',
  readAccess: readGoAccess,
  isUsed: (project) => listModules(project).length > 0,
  listDependencies: (project) =>
    listModules(project).flatMap(({ path, text }) =>
      parseRequired(text).map(([name, version]): Dependency => [name, `${version} ${path}`]),
    ),
  async install(session, project, changed) {
    const lacking = new Set<string>();
    const problems: string[] = [];
    const standard = new Set(['testing']);
    const envByFolder: Record<string, Record<string, string>> = {};
    for (const { path, text } of listModules(project)) {
      const folder = folderOf(path);
      // A workspace selects versions for all its modules together, and go refuses to work in one that it does not list.
      const env: Record<string, string> = isOutsideWorkspace(folder, project) ? { GOWORK: 'off' } : {};
      envByFolder[folder] = env;
      const added = (changed ?? []).filter(([, where]) => where.endsWith(` ${path}`));
      if (added.length > 0) problems.push(...(await updateSums(session, folder, added)));
      const result =
        parseRequired(text).length > 0 ? await session.run(['go', 'mod', 'download'], { folder, env }) : undefined;
      if (result?.ok === false) {
        const names = [...result.output.matchAll(/^go: ([\w./~-]+)@\S+: /gm)].flatMap(([, name]) => name ?? []);
        for (const name of names.length > 0 ? names : ['the modules of go.mod']) lacking.add(name);
        problems.push(describeFailure('go mod download', folder, result));
      }
      const { output } = await session.run(LIST_STANDARD, { folder, env });
      for (const name of output.split('\n'))
        if (/^[a-z][\w/]*$/.test(name) && !isInternalPackage(name)) standard.add(name);
    }
    await compileStandardLibrary(session, standard);
    // Once a module is unpacked, go needs only the checksum of its archive.
    await session.run(['find', `${MODULES_DIR}/cache/download`, '-name', '*.zip', '-delete']);
    return { lacking: [...lacking], problems, envByFolder };
  },
};

function listModules({ manifests }: Project) {
  return manifests.filter(({ path }) => path.endsWith('go.mod'));
}

function parseRequired(text: string): Dependency[] {
  return [...text.matchAll(REQUIRED)].map(([, name = '', version = '']) => [name, version]);
}

function isOutsideWorkspace(folder: string, project: Project): boolean {
  for (let root = folder; ; root = folderOf(root)) {
    const words = project
      .text(posix.join(root, 'go.work'))
      ?.replaceAll(/\/\/.*|=>.*/g, '')
      .match(/[^\s()"]+/g);
    if (words) return !words.some((word) => posix.join('/', root, word, '.') === posix.join('/', folder));
    if (root === '') return false;
  }
}

/** Unlike `go mod tidy`, keeps a module that no file imports yet. @returns what went wrong */
async function updateSums(session: InstallSession, folder: string, added: readonly Dependency[]): Promise<string[]> {
  const options = { folder, env: { GOWORK: 'off', GOFLAGS: '-modcacherw -mod=mod' } };
  const modules = added.map(([name, where]) => `${name}@${where.split(' ')[0]}`);
  const result = await session.run(['go', 'get', '--', ...modules], options);
  await session.run(LIST_STANDARD, options);
  return result.ok ? [] : [describeFailure('go get', folder, result)];
}

/** Compiles the standard packages that the repository imports, which would otherwise cost every run half a minute. */
async function compileStandardLibrary(session: InstallSession, names: ReadonlySet<string>): Promise<void> {
  const imports = [...names].map((name) => `import _ "${name}"\n`).join('');
  await session.write('/tmp/standard/go.mod', 'module standard\n');
  await session.write('/tmp/standard/standard_test.go', `package standard\n\n${imports}`);
  await session.run(['go', 'test', '.'], { folder: '../tmp/standard' });
}

/** Returns whether only the standard library itself may import the package. */
function isInternalPackage(name: string): boolean {
  return /^(?:unsafe|vendor|cmd)\b|(?:^|\/)internal(?:\/|$)/.test(name);
}
