import assert from 'node:assert/strict';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import type { Environment } from '../../../../../../daemon/adapters/network/settings.ts';
import { parsePom } from '../../../../../../daemon/adapters/sandbox/workspace/packages/java/maven.ts';
import { readJavaAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/java.ts';
import { readNpmAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/npm.ts';
import { readPythonAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/access/python.ts';
import type { RegistryAccess } from '../../../../../../daemon/adapters/sandbox/workspace/registries/registry.ts';
import { parseXml } from '../../../../../../lib/xml.ts';
import { findCargoRoot } from '../../../../../../protocols/repositories/cargo-workspace.ts';
import {
  CARGO_CASES,
  NPM_CASES,
  OWN,
  PIP_CASES,
  PIP_CONF,
  withFiles,
} from '../../../../../support/package-settings.ts';

const createReader = (path: string, read: (env: Environment) => RegistryAccess) => (content: string | Buffer) =>
  withFiles({ [path]: content }, (HOME) => read({ HOME }));
const readPip = createReader(PIP_CONF, readPythonAccess);
const readNpm = createReader('.npmrc', readNpmAccess);
const readMaven = createReader('.m2/settings.xml', readJavaAccess);
/** Returns the URL that replaces the public registry. */
const sourceOf = ({ registries }: RegistryAccess) => registries[0]?.sources[0]?.href;
const toMirror = (of: string, url: string) => `<mirror><id>a</id><mirrorOf>${of}</mirrorOf><url>${url}</url></mirror>`;
const toSettings = (mirrors: string, rest = '') => `<settings><mirrors>${mirrors}</mirrors>${rest}</settings>`;

suite('package settings', () => {
  for (const [title, text, expected] of PIP_CASES)
    test(`pip.conf with ${title}`, () => assert.equal(sourceOf(readPip(text)), expected));
  for (const [title, text, expected] of NPM_CASES)
    test(`.npmrc with ${title}`, () => assert.equal(sourceOf(readNpm(text)), expected));
  for (const [title, files, expected] of CARGO_CASES)
    test(`Cargo.toml with ${title}`, () =>
      assert.equal(findCargoRoot('x/a', { text: (path) => files[path] }), expected));

  test('an index may be a directory', () => {
    assert.equal(sourceOf(readPip('[global]\nindex-url = /srv/simple')), 'file:///srv/simple/');
  });

  test("an existing PIP_CONFIG_FILE replaces the user's files", () => {
    withFiles({ [PIP_CONF]: `[install]\nindex-url = ${OWN}user`, own: `[global]\nindex-url = ${OWN}` }, (HOME) => {
      const read = (name: string) => sourceOf(readPythonAccess({ HOME, PIP_CONFIG_FILE: join(HOME, name) }));
      assert.deepEqual([read('own'), read('missing')], [OWN, `${OWN}user/`]);
    });
  });

  test('a comment is not part of a token', () => {
    const { logins } = readNpm(`registry=${OWN}\n//127.0.0.1:1/:_authToken=abc ; until June`);
    assert.equal(logins[0]?.authorization, 'Bearer abc');
  });

  test('the file of a certificate authority may be below ~', () => {
    for (const { registries } of [readNpm('cafile=~/ca.pem'), readPip('[global]\ncert = ~/ca.pem')])
      assert.match(registries[0]?.caFile ?? '', /^\/.*\/ca\.pem$/);
  });

  test('a byte order mark selects the encoding', () => {
    const text = `\uFEFF[global]\nindex-url = ${OWN}`;
    for (const bytes of [Buffer.from(text), Buffer.from(text, 'utf16le'), Buffer.from(text, 'utf16le').swap16()])
      assert.equal(sourceOf(readPip(bytes)), OWN);
  });

  test('settings.xml may have attributes, references and CDATA, and an exact mirror wins', () => {
    const mirrors = toMirror('*', `${OWN}all`) + toMirror('central', OWN).replace('<mirror>', '<mirror\n xmlns="">');
    const server =
      '<server><id>a</id><username>&#117;</username><password>&lt;<![CDATA[<!--&-->]]></password></server>';
    const access = readMaven(toSettings(mirrors, `<servers>${server}</servers>`));
    assert.deepEqual([sourceOf(access), access.logins[0]?.authorization], [OWN, `Basic ${btoa('u:<<!--&-->')}`]);
  });

  test('an invalid setting allows no registry, and the hint names it without its value', () => {
    for (const [{ registries, hints }, hint] of [
      [readPip('[global]\n\nsecret'), /^line 3 of the node's pip\.conf/],
      [readPip('[global]\nindex-url = secret.test/simple'), /^pip's index-url/],
      [readPip('[global]\nextra-index-url = secret.test/simple'), /^pip's extra-index-url/],
      [readNpm('registry=secret.test'), /^registry in/],
      [readNpm('@acme:registry=secret.test'), /^@acme:registry in/],
      [readMaven('<settings>\n<password>a&secret</password></settings>'), /^line 2 of the node's ~\/\.m2/],
      [readMaven(toSettings(toMirror('*', 'secret.test'))), /^the <url> of the mirror/],
    ] as const) {
      assert.deepEqual(registries, []);
      assert.match(hints.allow, hint);
      assert.doesNotMatch(hints.allow, /secret/);
    }
    assert.equal(sourceOf(readMaven(toSettings(toMirror('other', 'a.test')))), sourceOf(readMaven('')));
  });

  test("a pom's dependencies have only their own fields, and comments have none", () => {
    const pom = `<project><name>&oslash;</name><!-- <dependency><artifactId>old</artifactId></dependency> -->
      <build><plugins><plugin><artifactId>p</artifactId><dependencies><dependency >
        <exclusions><exclusion><groupId>x</groupId></exclusion></exclusions>
        <groupId>g</groupId><artifactId>a</artifactId><version>1</version>
      </dependency></dependencies></plugin></plugins></build></project>`;
    assert.deepEqual(parsePom(pom), [
      ['org.apache.maven.plugins:p', ''],
      ['g:a', '1'],
    ]);
  });

  test('XML expands no declared entity, and is limited in size and depth', () => {
    const dtd = '<!DOCTYPE a [<!ENTITY b "long"><!ENTITY c SYSTEM "other.xml">]>';
    assert.equal(parseXml(`${dtd}<a>&b;&c;</a>`).root?.text, '&b;&c;');
    for (const text of [`<a>${' '.repeat(2 ** 21)}</a>`, '<a>'.repeat(100_000) + '</a>'.repeat(100_000)])
      assert.deepEqual(parseXml(text), { invalidLine: 1 });
  });
});
