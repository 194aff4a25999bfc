import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { KEY_MASK } from '../../../../../protocols/secrets/replace-secrets.ts';
import { isKeyFile, namesKeyFile } from '../../../../../roles/text/secrets/key-files.ts';
import { createKeyMask } from '../../../../../roles/text/secrets/known-keys.ts';
import { listKeyValues, maskKeys, maskKeysInPatch } from '../../../../../roles/text/secrets/mask-keys.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

test('key files / files that usually hold secrets are known by their names', () => {
  const paths = `.env .env.prod api/.ENV.Production.local .env_old prod.env .envrc .dev.vars id_ed25519 tls/server.key ca.pem
    .npmrc .netrc prod.tfvars terraform.tfstate.backup secrets.yaml config/secrets.prod.yml client_secret_12.json
    credentials.json kubeconfig service-account-ci.json .aws/credentials .ssh/config secrets/db-password`;
  assert.deepEqual(
    paths.split(/\s+/).filter((path) => !isKeyFile(path)),
    [],
  );
});

test('key files / code about secrets, and examples, are no such files', () => {
  const paths = `.env.example .env.prod.sample secrets.example.yaml src/env.ts .env.d.ts src/secrets.ts secrets/rotate.go
    credentials.py docs/secrets.md id_ed25519.pub keyboard.ts secretary.json environment.yml package.json
    chart/templates/secrets.yaml .github/workflows/secret-scan.yml scripts/rotate-secrets`;
  assert.deepEqual(paths.split(/\s+/).filter(isKeyFile), []);
});

test('key files / only a pattern that spells out its name has a file read', () => {
  const names = (pattern: string) => namesKeyFile([pattern], 'ci/test.env');
  assert.deepEqual(['test.env', 'ci/test.env', '**/{test,dev}.env'].map(names), [true, true, true]);
  assert.deepEqual(['**', 'ci', 'ci/**', '*.env', '!test.env', 'app/test.env'].filter(names), []);
});

/** The parts between « and » are masked. */
const FILES: Record<string, string> = {
  '.env': `APP_KEY=«base64:abc/def=»\r\nexport MAIL="«two words»" «# old: hunter2»\n# OLD_KEY=«retired»\n«# ask Ada for hunter3»
DEBUG=true\nPORT=8080\nPIN=«1234»\nDB_PASSWORD=«test»\nEMPTY=\nURL=\${BASE}\nPEM=«"first»\n«c2VjcmV0IGtleQ==»\n«Zm9vYmE=»\n`,
  'config/master.key': '«0123abcd»\n',
  'tls.pem': '-----BEGIN PRIVATE KEY-----\n«MIIEvQ»\n«AB=»\n-----END PRIVATE KEY-----\n',
  '.pgpass': '«db.example.com:5432:shop:app:hunter2»\n',
  '.npmrc': '//registry.example.com/:_authToken=«abc»\nsave-exact=true\n',
  'web/.npmrc':
    'registry=https://registry.example.com/npm/\n@a:registry=«https://npm.example.com/x7Kq2mPz9Lw4/acme/»\n',
  '.aws/credentials': '[default]\naws_access_key_id = «abc»\n',
  'prod.tfvars': 'db = "«abc»"\nreplicas = 3\nusers = ["«ada»", "«bob»"]\ntags = {\n  team = "«shop»"\n}\n',
  'credentials.json': '{"id":"«abc»","nested":{"on":true,"list":["«x»"]}}\n',
  'secrets.yaml': 'db:\n  user: «app»\n  hosts:\n    - «one»\n  cert: |\n    «abc def»\n',
  'k8s/app.yaml': `kind: ConfigMap\ndata:\n  mode: fast\n---\ndata:\n  a: «YWJj»\n\n  b: «ZGVm»\nkind: Secret\nmetadata:\n  name: db\n---
kind: List\nitems:\n- kind: Secret\n  stringData:\n    c: «plain»\n- data:\n    d: shown\n  kind: ConfigMap\n`,
  'k8s/secret.yaml': 'kind: Secret\nmetadata:\n  name: db\nstringData: { a: «abc» }\ntype: Opaque\n',
  'k8s/db.json': '{\n  "data": {\n    "a": "«YWJj»"\n  },\n  "kind": "Secret"\n}\n',
  'chart/templates/secret.yaml':
    'kind: Secret\ndata:\n{{- if .Values.a }}\n  a: {{ .Values.a | b64enc | quote }}\n  b: "{{ .Values.b }}"\n{{- end }}\n',
  '.env.sample': 'APP_KEY=change-me\n',
  'src/secrets.ts': 'const name = "value";\n',
};

for (const [path, marked] of Object.entries(FILES)) {
  test(`key files / ${path} shows names and plain values, also in a patch`, () => {
    const [text, masked] = [marked.replace(/[«»]/g, ''), marked.replace(/«.*?»/g, KEY_MASK)];
    assert.equal(maskKeys(path, text), masked);
    if (path !== 'tls.pem') assert.equal(maskSecrets(masked), masked);
    for (const sign of '+- ') {
      const toPatch = (each: string) => `@@ -1 +1 @@\n${each.trimEnd().replace(/(^|\n)/g, `$1${sign}`)}`;
      assert.equal(maskKeysInPatch(path, toPatch(text)), toPatch(masked));
    }
  });
}

test('key files / a patch hides its heading, and data whose kind it does not show', () => {
  assert.equal(
    maskKeysInPatch('.env', '@@ -5 +5 @@ A=one\n-B=two\n+B=three'),
    `@@ -5 +5 @@ A=${KEY_MASK}\n-B=${KEY_MASK}\n+B=${KEY_MASK}`,
  );
  const patch = '@@ -3 +3 @@ data:\n-  a: one\n+  a: two';
  const of = (kind: string) => ({
    before: `kind: ${kind}\ndata:\n  a: one\n`,
    after: `kind: ${kind}\ndata:\n  a: two\n`,
  });
  const masked = patch.replace(/one|two/g, KEY_MASK);
  assert.equal(maskKeysInPatch('app.yaml', patch), masked);
  assert.equal(maskKeysInPatch('app.yaml', patch, of('Secret')), masked);
  assert.equal(maskKeysInPatch('app.yaml', patch, of('ConfigMap')), patch);
});

test('key files / their values are masked in any text, and short ones only in their line', () => {
  assert.deepEqual(listKeyValues('.env', 'A=one\nPORT=80\nDB=pg://app:hunter2@db\n'), [
    'one',
    'pg://app:hunter2@db',
    'hunter2',
  ]);
  const mask = createKeyMask([
    ['.env', 'SHORT=one\nLONG="first-value"\nDEBUG=true\n'],
    ['.pgpass', 'db:5432:shop:app:second-value\n'],
    ['db.yaml', `kind: Secret\ndata:\n  a: ${btoa('third-value')}\n`],
  ]);
  assert.equal(
    mask('.env:1:SHORT=one\none first-value second-value third-value true'),
    `.env:1:SHORT=${KEY_MASK}\none ${KEY_MASK} ${KEY_MASK} ${KEY_MASK} true`,
  );
});

test('key files / a masked file stays the same when it is masked again', () => {
  const masked = maskKeys('prod.tfvars', 'a = one\nb = "two"\nc = ["three"]\n');
  assert.equal(maskKeys('prod.tfvars', masked), masked);
});

test('key files / the lines of a large bundle are masked in any text', () => {
  const lines = Array.from({ length: 5_000 }, (_, index) => createHash('sha256').update(`${index}`).digest('hex'));
  assert.equal(createKeyMask([['ca.pem', lines.join('\n')]])(`at ${lines.at(-1)}.`), `at ${KEY_MASK}.`);
});
