import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import type { ChangeUnderReview, FactRule, LineFinding, NewLine, NewLines } from './change.ts';

/** A manifest, its lock files, and how to find the dependencies in its new lines. */
interface Ecosystem {
  readonly manifest: RegExp;
  readonly locks: readonly string[];
  /** Other files whose changes also change a lock file. */
  readonly otherInputs?: RegExp;
  /** Dependencies that new lines of the manifest add. */
  findAdded(text: string, added: readonly NewLine[]): readonly { readonly name: string; readonly line: number }[];
}

const NamesSchema = z.record(z.string(), z.unknown()).catch({});
const PackageSchema = z.object({
  dependencies: NamesSchema,
  devDependencies: NamesSchema,
  require: NamesSchema,
  'require-dev': NamesSchema,
});

/** JSON manifests: returns the keys in new lines that are dependencies. */
function findAddedInJson(text: string, added: readonly NewLine[]) {
  const parsed = PackageSchema.safeParse(parseJson(text));
  if (!parsed.success) return [];
  const names = new Set(Object.values(parsed.data).flatMap((group) => Object.keys(group)));
  return added.flatMap(({ text: source, line }) => {
    const [, name = '', value = ''] = /^\s*"([^"]+)"\s*:\s*"([^"]*)"/.exec(source) ?? [];
    // Workspace packages and language extensions do not come from a registry.
    const isLocal = /^(?:workspace|file|link|portal|catalog):/.test(value) || /^(?:php|ext-.*)$/.test(name);
    return names.has(name) && !isLocal ? [{ name, line }] : [];
  });
}

/** TOML manifests: matches `name = …` in a table of dependencies. */
function findAddedInToml(text: string, added: readonly NewLine[]) {
  const lines = text.split('\n');
  return added.flatMap(({ text: source, line }) => {
    const table = lines.slice(0, line).findLast((each) => /^\s*\[/.test(each));
    const [, name = '', value = ''] = /^\s*([\w-]+)\s*=\s*(.+)/.exec(source) ?? [];
    const isDependency = /^\s*\[(?:workspace\.)?(?:dev-|build-)?dependencies\]/.test(table ?? '');
    return isDependency && name !== '' && !/\b(?:path|package|workspace|optional)\s*=/.test(value)
      ? [{ name, line }]
      : [];
  });
}

const ECOSYSTEMS: readonly Ecosystem[] = [
  {
    manifest: /^package\.json$/,
    locks: ['package-lock.json', 'yarn.lock', 'pnpm-lock.yaml', 'bun.lock'],
    otherInputs: /(^|\/)(?:pnpm-workspace\.yaml|\.pnpmfile\.cjs|\.npmrc|\.yarnrc(?:\.yml)?|patches\/.*)$/,
    findAdded: findAddedInJson,
  },
  { manifest: /^composer\.json$/, locks: ['composer.lock'], findAdded: findAddedInJson },
  { manifest: /^Cargo\.toml$/, locks: ['Cargo.lock'], findAdded: findAddedInToml },
  { manifest: /^pyproject\.toml$/, locks: ['poetry.lock', 'uv.lock', 'pdm.lock'], findAdded: () => [] },
];

/** Finds dependencies that are missing from the lock file, and lock files that changed without their manifest. */
export const findDependencyFacts: FactRule = (change, lines) => [
  ...change.files.flatMap((file) => findMissingFromLock(file, change, lines)),
  ...ECOSYSTEMS.flatMap((ecosystem) => findLockOnlyChanges(ecosystem, change)),
  ...change.files.flatMap((file) => findMissingFromGoSum(file, change, lines)),
];

/** Returns the lock files beside a manifest, which must be read for it. */
export function findLockFiles({ path }: Pick<ChangedFile, 'path'>, paths: readonly string[]): string[] {
  const { folder, name } = splitPath(path);
  const locks = ECOSYSTEMS.filter(({ manifest }) => manifest.test(name)).flatMap((ecosystem) => ecosystem.locks);
  const sums = name === 'go.mod' ? ['go.sum'] : [];
  return [...locks, ...sums].map((lock) => `${folder}${lock}`).filter((lock) => paths.includes(lock));
}

function findMissingFromLock(
  file: ChangedFile,
  { paths = [], texts }: ChangeUnderReview,
  lines: NewLines,
): LineFinding[] {
  const ecosystem = ECOSYSTEMS.find(({ manifest }) => manifest.test(splitPath(file.path).name));
  const text = texts.get(file.path);
  if (ecosystem === undefined || text === undefined) return [];
  const [path = '', ...others] = findLockFiles(file, paths);
  const lock = texts.get(path);
  // With two lock files, it is unclear which one counts.
  if (lock === undefined || others.length > 0) return [];
  const missing = ecosystem
    .findAdded(text, lines.of(file))
    .filter(({ name }) => !lock.toLowerCase().includes(name.toLowerCase()));
  return missing.map(({ name, line }) => ({
    severity: 'medium',
    title: `\`${name}\` is not in ${splitPath(path).name}`,
    detail:
      'Installs from the lock file, as in most CI pipelines, will fail. Run the install command and commit the lock file.',
    where: file.path,
    line,
  }));
}

const GO_REQUIRE = /^\s*(?:require\s+)?([\w.-]+\.[\w.-]+\/\S+)\s+(v\S+)\s*$/;

/** Go refuses to build with modules that are missing from go.sum: https://go.dev/ref/mod#go-sum-files */
function findMissingFromGoSum(
  file: ChangedFile,
  { texts, paths = [] }: ChangeUnderReview,
  lines: NewLines,
): LineFinding[] {
  const { folder, name } = splitPath(file.path);
  const [mod, sum] = [texts.get(file.path), texts.get(`${folder}go.sum`)];
  if (name !== 'go.mod' || mod === undefined || sum === undefined || paths.includes(`${folder}vendor/modules.txt`))
    return [];
  return lines.of(file).flatMap(({ text, line }): LineFinding[] => {
    const [, module = '', version = ''] = GO_REQUIRE.exec(text) ?? [];
    const isReplaced = mod.split('\n').some((each) => each.includes('=>') && each.includes(module));
    if (module === '' || isReplaced || sum.includes(`${module} ${version}/go.mod `)) return [];
    const detail = 'The build will fail. Run `go mod tidy` and commit go.sum.';
    return [{ severity: 'medium', title: `\`${module}\` ${version} is not in go.sum`, detail, where: file.path, line }];
  });
}

/** Titles of changes that update a lock file on purpose. */
const DEPENDENCY_UPDATE_TITLE = /updat|upgrad|bump|lock|dep(?:endenc|s\b)|audit|vulnerab|CVE/i;

function findLockOnlyChanges(
  { manifest, locks, otherInputs }: Ecosystem,
  { files, title = '' }: ChangeUnderReview,
): LineFinding[] {
  const isLock = ({ path }: ChangedFile) => locks.includes(splitPath(path).name);
  const isLockInput = ({ path }: ChangedFile) =>
    manifest.test(splitPath(path).name) || otherInputs?.test(path) === true;
  // A change that touches only lock files is intentional too.
  if (files.some(isLockInput) || files.every(isLock) || DEPENDENCY_UPDATE_TITLE.test(title)) return [];
  return files
    .filter((file) => isLock(file) && file.status === 'modified')
    .flatMap((file): LineFinding[] => {
      const line = parseDiffLines(file.patch ?? '').find((each) => each.text.startsWith('+'))?.line;
      if (line === undefined) return [];
      const detail = 'This change adds no dependency. If an install modified the lock file by accident, revert it.';
      return [
        {
          severity: 'low',
          title: `${splitPath(file.path).name} changed without its manifest`,
          detail,
          where: file.path,
          line,
        },
      ];
    });
}

function splitPath(path: string): { readonly folder: string; readonly name: string } {
  const at = path.lastIndexOf('/') + 1;
  return { folder: path.slice(0, at), name: path.slice(at) };
}
