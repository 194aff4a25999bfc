import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BaseFile } from '../../roles/ports/workspace.ts';
import { estimateTmpfsBytes } from '../sandbox/sandbox-paths.ts';
import {
  exists,
  type InstallCall,
  installOnce,
  MAX_PACKAGE_BYTES,
  readTexts,
  runInstaller,
  writeFiles,
} from './install.ts';
import type { InstallContext, InstallResult } from './install-context.ts';
import { PACKAGES_DIR } from './sandbox-args.ts';

const MANIFEST = /(?:^|\/)go\.(?:mod|sum|work|work\.sum)$/;
const IGNORED_DIRS = /(?:^|\/)(?:vendor|testdata|node_modules)\//;
const DEFAULT_PROXY = 'https://proxy.golang.org';
const MODULES_DIR = 'go-modules';
const BUILD_CACHE_DIR = 'go-builds';

/**
 * Downloads the modules that the base requires. Only the module proxy is contacted, never the modules' own
 * repositories. https://go.dev/ref/mod#module-proxy
 * Also compiles the standard library, which would otherwise cost every run half a minute.
 */
export async function installGoModules(base: readonly BaseFile[], context: InstallContext): Promise<InstallResult> {
  const files = await readTexts(base.filter(({ path }) => MANIFEST.test(path) && !IGNORED_DIRS.test(path)));
  const modules = files.filter(({ path }) => path.endsWith('go.mod'));
  if (modules.length === 0) return {};
  const dir = join(context.dir, MODULES_DIR);
  const builds = join(context.shared, BUILD_CACHE_DIR);
  const lacking = await installOnce(`${dir}.json`, context.signal, async () => {
    await rm(dir, { recursive: true, force: true });
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const names = await downloadModules(files, modules, dir, context);
    await compileStandardLibrary(modules, { dir, builds }, context);
    return names;
  });
  const packages: string[] = [];
  for (const each of [dir, builds]) if (await exists(each)) packages.push(each);
  return {
    lacking,
    packages,
    env: { GOMODCACHE: `${PACKAGES_DIR}/${MODULES_DIR}`, GOCACHE: `${PACKAGES_DIR}/${BUILD_CACHE_DIR}` },
  };
}

type ManifestTexts = Awaited<ReturnType<typeof readTexts>>;

async function downloadModules(
  files: ManifestTexts,
  modules: ManifestTexts,
  dir: string,
  context: InstallContext,
): Promise<readonly string[]> {
  const sources = join(context.dir, 'go-sources');
  await writeFiles(sources, files);
  const lacking = new Set<string>();
  for (const { path, text } of modules) {
    if (!/^\s*require\b/m.test(text)) continue;
    const { ok, output } = await runGo(['mod', 'download'], join(sources, dirname(path)), { GOMODCACHE: dir }, context);
    const names = [...output.matchAll(/^go: ([\w./~-]+)@\S+: /gm)].flatMap(([, name]) => name ?? []);
    if (!ok) for (const name of names.length > 0 ? names : ['the modules of go.mod']) lacking.add(name);
  }
  await rm(sources, { recursive: true });
  if ((await estimateTmpfsBytes(dir)) <= MAX_PACKAGE_BYTES) return [...lacking];
  await rm(dir, { recursive: true });
  return ['the modules of go.mod'];
}

/** Compiles the standard packages that the repository imports, by a generated test that contains none of its code. */
async function compileStandardLibrary(
  modules: ManifestTexts,
  { dir, builds }: { readonly dir: string; readonly builds: string },
  context: InstallContext,
): Promise<void> {
  const names = new Set(['testing']);
  for (const { path } of modules) {
    const list = ['list', '-e', '-deps', '-test', '-f', '{{if .Standard}}{{.ImportPath}}{{end}}', './...'];
    const env = { GOMODCACHE: dir, GOPROXY: 'off', GOCACHE: builds };
    const { ok, output } = await runGo(list, join(context.dir, 'tree', dirname(path)), env, context);
    if (!ok) continue;
    for (const name of output.split('\n')) if (/^[a-z][\w/]*$/.test(name) && !isInternalPackage(name)) names.add(name);
  }
  const scratchDir = join(context.dir, 'go-standard');
  const imports = [...names].map((name) => `import _ "${name}"\n`).join('');
  await writeFiles(scratchDir, [
    { path: 'go.mod', text: 'module standard\n' },
    { path: 'standard_test.go', text: `package standard\n\n${imports}` },
  ]);
  await runGo(['test', '.'], scratchDir, { GOCACHE: builds, GOPROXY: 'off' }, context);
  await rm(scratchDir, { recursive: true });
}

/** Returns whether only the standard library itself may import the package. */
function isInternalPackage(name: string): boolean {
  return /^(?:unsafe|vendor|cmd)\b|(?:^|\/)internal(?:\/|$)/.test(name);
}

async function runGo(
  args: readonly string[],
  cwd: string,
  extraEnv: NonNullable<InstallCall['env']>,
  { dir, path, signal }: InstallContext,
) {
  const home = join(dir, 'go-home');
  // Otherwise go leaves a process behind that still writes here while the folder is removed. https://go.dev/doc/telemetry
  await writeFiles(home, [{ path: '.config/go/telemetry/mode', text: 'off' }]);
  const proxies = (process.env.GOPROXY ?? DEFAULT_PROXY).split(/[,|]/).filter((each) => /^(?:https?|file):/.test(each));
  const env = {
    GOPROXY: proxies.join(',') || 'off',
    GONOPROXY: 'none',
    GOVCS: '*:off',
    GOFLAGS: '-modcacherw',
    GOTOOLCHAIN: 'local',
    GOWORK: 'off',
    ...extraEnv,
  };
  const passed = ['GOSUMDB', 'GONOSUMDB'];
  const result = await runInstaller('go', args, { cwd, home, path, passed, env, signal });
  await rm(home, { recursive: true, force: true });
  return result;
}
