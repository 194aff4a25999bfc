import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

// How package managers read their files. The unit tests run these cases with our readers, a host test with the programs.

type Files = Readonly<Record<string, string | Buffer>>;
type Case<T> = readonly [title: string, input: T, expected: string | undefined];

export const OWN = 'http://127.0.0.1:1/own/';
const OTHER = 'http://127.0.0.1:1/other/';
export const PIP_CONF = '.config/pip/pip.conf';

export function withFiles<T>(files: Files, use: (dir: string) => T): T {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-files-'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir.path, path)), { recursive: true });
    writeFileSync(join(dir.path, path), content);
  }
  return use(dir.path);
}

/** With the index that pip uses; undefined if it rejects the file. */
export const PIP_CASES: readonly Case<string>[] = [
  ['an underscore', `[global]\nindex_url = ${OWN}`, OWN],
  ['a colon', `[global]\nindex-url: ${OWN}`, OWN],
  ['capitals and dashes', `[global]\n--Index-URL=${OWN}`, OWN],
  ['a comment within a value', `[global]\r\nindex-url =\r\n# ${OTHER}\r\n\r\n  ; old\r\n  ${OWN}\r\n`, OWN],
  ['indented lines', `  [global] ; all\n    timeout: 9\n    index-url: ${OWN}`, OWN],
  ['a command before [global]', `[install]\nindex-url = ${OWN}\n[global]\nindex-url = ${OTHER}`, OWN],
  ['an empty value', `[global]\nindex-url = ${OWN}\n[install]\nindex-url =\n[list]\nindex-url = ${OTHER}`, OWN],
  ['[DEFAULT]', `[install]\n[DEFAULT]\nindex-url = ${OWN}`, OWN],
  ['no section', `index-url = ${OWN}`, undefined],
  ['a list without indentation', `[global]\nindex-url = ${OWN}\ntrusted-host =\na.test`, undefined],
];

/** With the registry that npm uses. */
export const NPM_CASES: readonly Case<string>[] = [
  ['a comment without a space', `registry=${OWN};old`, OWN],
  ['quotes and spaces', ` "registry" = '${OWN}'\r\n`, OWN],
  ['an escape', `registry=${OWN}a\\;b/`, `${OWN}a;b/`],
  ['an optional variable', `registry=${OWN}\${UNSET?}`, OWN],
  ['a section', `registry=${OTHER}\nregistry=${OWN}\n[old] \nregistry=${OTHER}`, OWN],
];

const toCrate = (name: string, rest = '') => `[package]\nname = "${name}"\n${rest}\n[lib]\npath = "lib.rs"`;
const toFiles = (root: string, own = '') => ({ 'Cargo.toml': root, 'x/a/Cargo.toml': toCrate('a', own) });

/** With the root of the crate `x/a`. */
export const CARGO_CASES: readonly Case<Readonly<Record<string, string>>>[] = [
  ['a dotted key', toFiles('workspace.members = ["x/*"]'), ''],
  ['an excluded parent', toFiles('[workspace]\nexclude = ["./x/"]'), 'x/a'],
  ['an excluded match of a glob', toFiles('[workspace]\nmembers = ["x/*"]\nexclude = ["x/a"]'), 'x/a'],
  ['an excluded member', toFiles('[workspace]\nmembers = ["x/a"]\nexclude = ["x"]'), ''],
  ['an excluded glob', toFiles('[workspace]\nmembers = ["x/*"]\nexclude = ["x/*"]'), ''],
  ['a workspace of its own', toFiles('[workspace]', '[workspace]'), 'x/a'],
  ['no workspace', toFiles(toCrate('app', 'description = """\n[workspace]\n"""')), 'x/a'],
  [
    'a named workspace',
    { 'w/Cargo.toml': '[workspace]\nmembers = ["../x/a"]', 'x/a/Cargo.toml': toCrate('a', 'workspace = "../../w"') },
    'w',
  ],
];
