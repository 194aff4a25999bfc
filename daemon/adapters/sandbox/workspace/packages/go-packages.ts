import { posix } from 'node:path';
import type { InstallSession, StepOptions, StepResult } from '../registries/session.ts';

/** A package that tests import, directly or not. */
export interface GoPackage {
  readonly path: string;
  /** own: its source is in the repository · broken: it cannot be loaded */
  readonly kind: 'standard' | 'dependency' | 'own' | 'broken';
  readonly imports: readonly string[];
}

const IS_OWN = '{{if .Main}}own{{else}}{{with .Replace}}{{if not .Version}}own{{end}}{{end}}{{end}}';
const KIND = `{{if .Error}}broken{{else if .Standard}}standard{{else}}{{with .Module}}${IS_OWN}{{end}}{{end}}`;
const FORMAT = `package|{{.ImportPath}}|${KIND}|{{join .Imports ","}}{{with .Error}}\ngo: {{.Err}}{{end}}`;
const PACKAGE_LINE = /^package\|(.*)\|(standard|own|broken|)\|(.*)\n?/gm;
const WARM_UP_PACKAGE = 'mindmesh-dependencies';

/**
 * Lists what the tests of some packages import, dependencies first, and downloads the modules for that.
 * @param args patterns of packages, and build flags
 * @returns also the errors, as `output`
 */
export async function loadPackages(
  session: InstallSession,
  args: readonly string[],
  options: StepOptions,
): Promise<StepResult & { readonly packages: readonly GoPackage[] }> {
  const result = await session.run(['go', 'list', '-e', '-deps', '-test', '-f', FORMAT, ...args], options);
  const packages = [...result.output.matchAll(PACKAGE_LINE)].map(([, path = '', kind, imports = '']) => ({
    path,
    kind: (kind || 'dependency') as GoPackage['kind'],
    imports: imports.split(','),
  }));
  return { ...result, output: result.output.replaceAll(PACKAGE_LINE, ''), packages };
}

/** Returns the packages that can be compiled without any code of the repository. */
export function listIndependent(packages: readonly GoPackage[]): string[] {
  const excluded = new Set<string>();
  for (const { path, kind, imports } of packages)
    if (kind === 'own' || kind === 'broken' || imports.some((each) => excluded.has(each))) excluded.add(path);
  return packages.map(({ path }) => path).filter((path) => !excluded.has(path) && isImportable(path));
}

/**
 * Fills the build cache by testing a package that only imports these. Unlike `go build`, that also stores what
 * `go vet` needs in each run.
 */
export async function compilePackages(
  session: InstallSession,
  paths: Iterable<string>,
  options: StepOptions,
): Promise<void> {
  const imports = [...new Set(paths)].map((path) => `import _ "${path}"\n`).join('');
  const file = posix.join(options.folder ?? '', WARM_UP_PACKAGE, 'imports_test.go');
  await session.write(file, `package imports\n\n${imports}`);
  await session.run(['go', 'test', `./${WARM_UP_PACKAGE}`], options);
}

/** Internal packages are compiled for those that import them. */
function isImportable(path: string): boolean {
  return /^\w[\w.~+/-]*$/.test(path) && !/^(?:unsafe|vendor|cmd)(?:\/|$)|(?:^|\/)internal(?:\/|$)/.test(path);
}
