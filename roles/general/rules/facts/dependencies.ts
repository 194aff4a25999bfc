import * as z from 'zod';
import type { ChangedFile } from '../../../ports/forge.ts';
import { diffLines } from '../../diff/lines.ts';
import type { Change, Fact, NewLine, Rule } from './change.ts';

/** A manifest, its lock files, and how to find the dependencies in its new lines. */
interface Ecosystem {
  readonly manifest: RegExp;
  readonly locks: readonly string[];
  /** Other files whose changes also change a lock file. */
  readonly alsoAsks?: RegExp;
  /** Dependencies that new lines of the manifest add. */
  asked(text: string, added: readonly NewLine[]): readonly { readonly name: string; readonly line: number }[];
}

const Names = z.record(z.string(), z.unknown()).catch({});
const PackageSchema = z.object({ dependencies: Names, devDependencies: Names, require: Names, 'require-dev': Names });

/** JSON manifests: returns the keys in new lines that are dependencies. */
function askedInJson(text: string, added: readonly NewLine[]) {
  const parsed = PackageSchema.safeParse(jsonOf(text));
  if (!parsed.success) return [];
  const names = new Set(Object.values(parsed.data).flatMap((group) => Object.keys(group)));
  return added.flatMap(({ text: written, line }) => {
    const [, name = '', value = ''] = /^\s*"([^"]+)"\s*:\s*"([^"]*)"/.exec(written) ?? [];
    // Dependencies in the repository itself or in the language are in no registry.
    const isElsewhere = /^(?:workspace|file|link|portal|catalog):/.test(value) || /^(?:php|ext-.*)$/.test(name);
    return names.has(name) && !isElsewhere ? [{ name, line }] : [];
  });
}

/** TOML manifests: matches `name = …` in a table of dependencies. */
function askedInToml(text: string, added: readonly NewLine[]) {
  const lines = text.split('\n');
  return added.flatMap(({ text: written, line }) => {
    const table = lines.slice(0, line).findLast((each) => /^\s*\[/.test(each));
    const [, name = '', value = ''] = /^\s*([\w-]+)\s*=\s*(.+)/.exec(written) ?? [];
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
    alsoAsks: /(^|\/)(?:pnpm-workspace\.yaml|\.pnpmfile\.cjs|\.npmrc|\.yarnrc(?:\.yml)?|patches\/.*)$/,
    asked: askedInJson,
  },
  { manifest: /^composer\.json$/, locks: ['composer.lock'], asked: askedInJson },
  { manifest: /^Cargo\.toml$/, locks: ['Cargo.lock'], asked: askedInToml },
  { manifest: /^pyproject\.toml$/, locks: ['poetry.lock', 'uv.lock', 'pdm.lock'], asked: () => [] },
];

/** Finds dependencies that are missing from the lock file, and lock files that changed without their manifest. */
export const dependencyFacts: Rule = (change, lines) => [
  ...change.files.flatMap((file) => unlocked(file, change, lines.of(file))),
  ...ECOSYSTEMS.flatMap((ecosystem) => changedAlone(ecosystem, change)),
  ...change.files.flatMap((file) => unsummed(file, change, lines.of(file))),
];

/** Returns the lock files beside a manifest, which must be read for it. */
export function lockFilesBeside({ path }: Pick<ChangedFile, 'path'>, paths: readonly string[]): string[] {
  const { folder, name } = partsOf(path);
  const locks = ECOSYSTEMS.filter(({ manifest }) => manifest.test(name)).flatMap((ecosystem) => ecosystem.locks);
  const sums = name === 'go.mod' ? ['go.sum'] : [];
  return [...locks, ...sums].map((lock) => `${folder}${lock}`).filter((lock) => paths.includes(lock));
}

function unlocked(file: ChangedFile, { paths = [], texts }: Change, added: readonly NewLine[]): Fact[] {
  const ecosystem = ECOSYSTEMS.find(({ manifest }) => manifest.test(partsOf(file.path).name));
  const text = texts.get(file.path);
  const [path = '', ...others] = lockFilesBeside(file, paths);
  const lock = texts.get(path);
  // With two lock files, it is unclear which one counts.
  if (ecosystem === undefined || text === undefined || lock === undefined || others.length > 0) return [];
  const missing = ecosystem.asked(text, added).filter(({ name }) => !lock.toLowerCase().includes(name.toLowerCase()));
  return missing.map(({ name, line }) => ({
    severity: 'medium',
    title: `\`${name}\` is not in ${partsOf(path).name}`,
    detail:
      'Installations that use the lock file, as in most pipelines, will fail. Run the install command once and commit the lock file.',
    where: file.path,
    line,
  }));
}

const REQUIRED = /^\s*(?:require\s+)?([\w.-]+\.[\w.-]+\/\S+)\s+(v\S+)\s*$/;

/** Go refuses to build with modules that are missing from go.sum: https://go.dev/ref/mod#go-sum-files */
function unsummed(file: ChangedFile, { texts, paths = [] }: Change, added: readonly NewLine[]): Fact[] {
  const { folder, name } = partsOf(file.path);
  const [mod, sum] = [texts.get(file.path), texts.get(`${folder}go.sum`)];
  if (name !== 'go.mod' || mod === undefined || sum === undefined || paths.includes(`${folder}vendor/modules.txt`))
    return [];
  return added.flatMap(({ text, line }): Fact[] => {
    const [, module = '', version = ''] = REQUIRED.exec(text) ?? [];
    const isReplaced = mod.split('\n').some((each) => each.includes('=>') && each.includes(module));
    if (module === '' || isReplaced || sum.includes(`${module} ${version}/go.mod `)) return [];
    const detail = 'Go refuses to build with it. Run `go mod tidy` and commit go.sum.';
    return [{ severity: 'medium', title: `\`${module}\` ${version} is not in go.sum`, detail, where: file.path, line }];
  });
}

/** Titles of changes that update a lock file on purpose. */
const MEANT = /updat|upgrad|bump|lock|dep(?:endenc|s\b)|audit|vulnerab|CVE/i;

function changedAlone({ manifest, locks, alsoAsks }: Ecosystem, { files, title = '' }: Change): Fact[] {
  const isLock = ({ path }: ChangedFile) => locks.includes(partsOf(path).name);
  const isAsking = ({ path }: ChangedFile) => manifest.test(partsOf(path).name) || alsoAsks?.test(path) === true;
  // A change of nothing but lock files is on purpose too.
  if (files.some(isAsking) || files.every(isLock) || MEANT.test(title)) return [];
  return files
    .filter((file) => isLock(file) && file.status === 'modified')
    .flatMap((file): Fact[] => {
      const line = diffLines(file.patch ?? '').find((each) => each.text.startsWith('+'))?.line;
      if (line === undefined) return [];
      const detail = 'This change adds no dependency. If an installation changed the file by accident, leave it out.';
      return [
        {
          severity: 'low',
          title: `${partsOf(file.path).name} changed without its manifest`,
          detail,
          where: file.path,
          line,
        },
      ];
    });
}

function partsOf(path: string): { readonly folder: string; readonly name: string } {
  const at = path.lastIndexOf('/') + 1;
  return { folder: path.slice(0, at), name: path.slice(at) };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
