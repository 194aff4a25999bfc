import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { BaseFile } from '../../roles/ports/workspace.ts';
import { folderBytes } from '../sandbox/places.ts';
import {
  exists,
  type InstallCall,
  installOnce,
  MAX_PACKAGE_BYTES,
  readTexts,
  runInstaller,
  writeFiles,
} from './install.ts';
import type { Installed, InstallSite } from './install-site.ts';
import { PACKAGES } from './sandbox-args.ts';

const MANIFEST = /(?:^|\/)go\.(?:mod|sum|work|work\.sum)$/;
const FOREIGN = /(?:^|\/)(?:vendor|testdata|node_modules)\//;
const PROXY = 'https://proxy.golang.org';
const MODULES = 'go-modules';
const BUILDS = 'go-builds';

/**
 * Downloads the modules that the base requires. Only the module proxy is contacted, never the modules' own
 * repositories. https://go.dev/ref/mod#module-proxy
 * Also compiles the standard library, which would otherwise cost every run half a minute.
 */
export async function goModules(base: readonly BaseFile[], site: InstallSite): Promise<Installed> {
  const files = await readTexts(base.filter(({ path }) => MANIFEST.test(path) && !FOREIGN.test(path)));
  const modules = files.filter(({ path }) => path.endsWith('go.mod'));
  if (modules.length === 0) return {};
  const dir = join(site.dir, MODULES);
  const builds = join(site.shared, BUILDS);
  const lacking = await installOnce(`${dir}.json`, site.signal, async () => {
    await rm(dir, { recursive: true, force: true });
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const names = await fetched(files, modules, dir, site);
    await compileStandard(modules, { dir, builds }, site);
    return names;
  });
  const packages: string[] = [];
  for (const each of [dir, builds]) if (await exists(each)) packages.push(each);
  return { lacking, packages, env: { GOMODCACHE: `${PACKAGES}/${MODULES}`, GOCACHE: `${PACKAGES}/${BUILDS}` } };
}

type Files = Awaited<ReturnType<typeof readTexts>>;

async function fetched(files: Files, modules: Files, dir: string, site: InstallSite): Promise<readonly string[]> {
  const sources = join(site.dir, 'go-sources');
  await writeFiles(sources, files);
  const lacking = new Set<string>();
  for (const { path, text } of modules) {
    if (!/^\s*require\b/m.test(text)) continue;
    const { ok, output } = await go(['mod', 'download'], join(sources, dirname(path)), { GOMODCACHE: dir }, site);
    const names = [...output.matchAll(/^go: ([\w./~-]+)@\S+: /gm)].flatMap(([, name]) => name ?? []);
    if (!ok) for (const name of names.length > 0 ? names : ['the modules of go.mod']) lacking.add(name);
  }
  await rm(sources, { recursive: true });
  if ((await folderBytes(dir)) <= MAX_PACKAGE_BYTES) return [...lacking];
  await rm(dir, { recursive: true });
  return ['the modules of go.mod'];
}

/** Compiles the standard packages that the repository imports, by a generated test that contains none of its code. */
async function compileStandard(
  modules: Files,
  { dir, builds }: { readonly dir: string; readonly builds: string },
  site: InstallSite,
): Promise<void> {
  const names = new Set(['testing']);
  for (const { path } of modules) {
    const list = ['list', '-e', '-deps', '-test', '-f', '{{if .Standard}}{{.ImportPath}}{{end}}', './...'];
    const env = { GOMODCACHE: dir, GOPROXY: 'off', GOCACHE: builds };
    const { ok, output } = await go(list, join(site.dir, 'tree', dirname(path)), env, site);
    if (!ok) continue;
    for (const name of output.split('\n')) if (/^[a-z][\w/]*$/.test(name) && !isClosed(name)) names.add(name);
  }
  const own = join(site.dir, 'go-standard');
  const imports = [...names].map((name) => `import _ "${name}"\n`).join('');
  await writeFiles(own, [
    { path: 'go.mod', text: 'module standard\n' },
    { path: 'standard_test.go', text: `package standard\n\n${imports}` },
  ]);
  await go(['test', '.'], own, { GOCACHE: builds, GOPROXY: 'off' }, site);
  await rm(own, { recursive: true });
}

/** Returns whether only the standard library itself may import the package. */
function isClosed(name: string): boolean {
  return /^(?:unsafe|vendor|cmd)\b|(?:^|\/)internal(?:\/|$)/.test(name);
}

async function go(
  args: readonly string[],
  cwd: string,
  more: NonNullable<InstallCall['env']>,
  { dir, path, signal }: InstallSite,
) {
  const home = join(dir, 'go-home');
  // Otherwise go leaves a process behind that still writes here while the folder is removed. https://go.dev/doc/telemetry
  await writeFiles(home, [{ path: '.config/go/telemetry/mode', text: 'off' }]);
  const proxies = (process.env.GOPROXY ?? PROXY).split(/[,|]/).filter((each) => /^(?:https?|file):/.test(each));
  const env = {
    GOPROXY: proxies.join(',') || 'off',
    GONOPROXY: 'none',
    GOVCS: '*:off',
    GOFLAGS: '-modcacherw',
    GOTOOLCHAIN: 'local',
    GOWORK: 'off',
    ...more,
  };
  const passed = ['GOSUMDB', 'GONOSUMDB'];
  const end = await runInstaller('go', args, { cwd, home, path, passed, env, signal });
  await rm(home, { recursive: true, force: true });
  return end;
}
