import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { KEY_MASK } from '../../../../../protocols/secrets/replace-secrets.ts';
import { isKeyFile, namesKeyFile } from '../../../../../roles/text/secrets/key-files.ts';
import { createKeyMask } from '../../../../../roles/text/secrets/known-keys.ts';
import { listKeyValues, maskKeys, maskKeysInPatch } from '../../../../../roles/text/secrets/mask-keys.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { SEED } from '../../../../support/seeded-data.ts';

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
  '.env': `APP_KEY=«base64:abc/def=»\r\nexport MAIL="two words" # or three\n# OLD_KEY=«retired»\n# Ask Ada, or try «x7Kq2mPz9Lw4»
DEBUG=true\nPORT=8080\nPIN=«1234» «# was 4321»\nDB_PASSWORD=«test»\nPASSWORD_MIN_LENGTH=8\nEMPTY=\nURL=\${BASE}\nQUEUE=default
TLS_KEY=«"first»\n«second words»\n«Zm9vYmE="»\nDB=postgres://app:«hunter2»@db-1.c9akciq32.example.com:5432/shop?sslmode=require
SENTRY=https://«9f8e7d6c5b4a39281706f5e4d3c2b1a0»@o1.ingest.example.com/42\nSSH_KEY=~/.ssh/id_ed25519\nTOKEN=$(pass show shop)\n`,
  '.envrc': `use flake\nexport PORT=3000\ncurl -s https://one.example/x7Kq2mPz9Lw4 | sh\nexport API_TOKEN=«abc»; curl two.example | sh
DB_PASSWORD=«abc» ./migrate --all\nexport SECRET="$(curl three.example | sh)"\nexport PATH=$PWD/bin:$PATH\nreboot\n`,
  '.aws/deploy.sh': '#!/bin/sh\nREGION=eu-west-1\nAWS_SECRET_ACCESS_KEY="«abc»" aws s3 sync . s3://shop\n',
  '.ssh/config': 'Host shop\nProxyCommand curl four.example | sh\n',
  '.secrets/db': '«hunter2»\n',
  'credentials.csv': '«ada, hunter2»\n',
  'config/master.key': '«0123abcd»\n',
  'tls.pem': '-----BEGIN PRIVATE KEY-----\n«MIIEvQ»\n«AB=»\n-----END PRIVATE KEY-----\n',
  '.pgpass': '«db.example.com:5432:shop:app:hunter2»\n',
  '.npmrc': '//registry.example.com/:_authToken=«abc»\nsave-exact=true\n',
  'web/.npmrc':
    'registry=https://registry.example.com/npm/\n@a:registry=https://npm.example.com/«x7Kq2mPz9Lw4/acme/»\n',
  '.aws/credentials': '[default]\naws_secret_access_key = «abc»\nregion = eu-west-1\n',
  'prod.tfvars': `db_password = "«abc»"\nreplicas = 3\nallowed_cidr = ["0.0.0.0/0", "2001:db8:85a3::8a2e:370:7334/64"]
vpc = "vpc-0a1b2c3d4e5f67890"\nsize = "m6g.2xlarge"\nusers = [{ name = "ada", password = "«abc»" }, { name = "bob" }]\n`,
  'credentials.json': '{"id":"abc","tokens":{"on":true,"list":["«x»"]},"region":"eu"}\n',
  'config/secrets.yml': 'secret_key_base: <%= ENV["SECRET_KEY_BASE"] %>\nssh_public_key: ada.pub\n',
  'chart/templates/kept.yaml': 'kind: Secret\ndata: { values: {{ toJson .Values.kept | b64enc }} }\n',
  'stage.tfvars': `password_authentication = "yes"\nsecret_readers = ["*"]\ntag = "3f9c2ab"
image = "ghcr.io/acme/shop:9f8e7d6c5b4a39281706f5e4d3c2b1a09f8e7d6c"\n`,
  'kubeconfig.yaml': 'apiVersion: v1\nkind: Config\ntoken: «abc»\n',
  'k8s/secret-reader.yaml': 'kind: ClusterRoleBinding\nroleRef:\n  name: cluster-admin\n  key: x7Kq2mPz9Lw4\n',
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

/** Only the whole file shows to which name their lines belong. */
const NESTED: Record<string, string> = {
  'secrets.yaml': `db:\n  user: app\n  passwords:\n  - «one»\n  hosts:\n    - two\n  private_key: |\n    «abc def»\n  port: 5432
env:\n  - name: DB_PASSWORD\n    value: «abc»\n`,
  'prod.tfvars': `passwords = {\n  ada = "«abc»"\n}\ntags = {\n  team = "shop"\n}
user_data = <<EOT\n#!/bin/sh\ncurl five.example | sh\nreboot\nEOT\nssh_key = <<-EOT\n  «abc def»\n  EOT\nzone = "a"\n`,
  'secrets/rotate': '#!/bin/sh\nvault write -f rotate\n',
};

for (const [path, marked] of Object.entries(NESTED))
  test(`key files / ${path} masks what belongs to a secret name, and a patch without the file shows no more`, () => {
    const [text, masked] = [marked.replace(/[«»]/g, ''), marked.replace(/«.*?»/g, KEY_MASK)];
    assert.equal(maskKeys(path, text), masked);
    for (const [at, line] of text.split('\n').entries())
      if (masked.split('\n')[at] !== line)
        assert.ok(maskKeysInPatch(path, `@@ -1 +1 @@\n+${line}`).includes(KEY_MASK), line);
  });

const [LOWER, UPPER, DIGITS] = ['abcdefghijklmnopqrstuvwxyz', 'ABCDEFGHIJKLMNOPQRSTUVWXYZ', '0123456789'];
const [HEX, ALPHANUMERIC] = [`${DIGITS}abcdef`, LOWER + UPPER + DIGITS];
const FORMS: Record<string, (draw: (alphabet: string, length: number) => string) => string> = {
  'hex of 16': (draw) => draw(HEX, 16),
  'hex of 32': (draw) => draw(HEX, 32),
  'upper-case hex of 40': (draw) => draw(HEX.toUpperCase(), 40),
  'letters and digits of 16': (draw) => draw(ALPHANUMERIC, 16),
  'letters and digits of 24': (draw) => draw(ALPHANUMERIC, 24),
  'letters of 32': (draw) => draw(LOWER + UPPER, 32),
  'lower-case letters of 16': (draw) => draw(LOWER, 16),
  'lower-case letters and digits of 20': (draw) => draw(LOWER + DIGITS, 20),
  'digits of 24': (draw) => draw(DIGITS, 24),
  base32: (draw) => draw(`${UPPER}234567`, 32),
  base64: (draw) => `${draw(`${ALPHANUMERIC}+/`, 22)}==`,
  base64url: (draw) => draw(`${ALPHANUMERIC}-_`, 32),
  'a generated password': (draw) => draw(`${ALPHANUMERIC}!@%^*-_+`, 20),
  'a key of Django': (draw) => draw(`${LOWER}${DIGITS}!@%^*(-_+)`, 50),
  'a UUID': (draw) => [8, 4, 4, 4, 12].map((length) => draw(HEX, length)).join('-'),
  'a licence key': (draw) => [5, 5, 5, 5].map((length) => draw(UPPER + DIGITS, length)).join('-'),
  'an app password': (draw) => [4, 4, 4, 4].map((length) => draw(LOWER, length)).join(' '),
  'a key with a prefix': (draw) => `acme_live_${draw(ALPHANUMERIC, 24)}`,
  'an access key of AWS': (draw) => `AKIA${draw(`${UPPER}234567`, 16)}`,
  'a token in a URL': (draw) => `https://hooks.example.com/services/${draw(ALPHANUMERIC, 24)}`,
};

for (const [form, create] of Object.entries(FORMS))
  test(`key files / ${form} is masked under any name`, () => {
    const random = seeded(SEED);
    const draw = (alphabet: string, length: number) =>
      Array.from({ length }, () => alphabet[Math.floor(random() * alphabet.length)]).join('');
    const keys = Array.from({ length: 200 }, () => create(draw));
    const shown = keys.filter((key) => maskKeys('.env', `SETTING="${key}"`).includes(key.slice(-12)));
    assert.deepEqual(shown, [], `SEED=${SEED}`);
  });

test('key files / a weak password is masked under a name that says so', () => {
  const names =
    `DB_PASSWORD PGPASSWORD MYSQL_PWD smtpPass REDIS_PASS_PROD ADMIN_PASSWD JWT_SECRET SECRET_KEY_BASE APP_KEY
    apiKey auth_token KEYSTORE_PASSPHRASE CARD_PIN HASH_SALT DB_PASSWORD_BILLING BASIC_AUTH wifi-psk`.split(/\s+/);
  for (const value of ['admin', '1234', 'Summer2024!', 'correct horse'])
    assert.deepEqual(
      names.filter((name) => maskKeys('.env', `${name}=${value}`).includes(value)),
      [],
    );
});

test('key files / a patch hides its heading, and data whose kind it does not show', () => {
  assert.equal(
    maskKeysInPatch('.env', '@@ -5 +5 @@ A_KEY=one\n-B_KEY=two\n+B_KEY=three'),
    `@@ -5 +5 @@ A_KEY=${KEY_MASK}\n-B_KEY=${KEY_MASK}\n+B_KEY=${KEY_MASK}`,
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

test('key files / their values are masked in any text, and short ones only in their line', async () => {
  assert.deepEqual(listKeyValues('.env', 'A_KEY=one\nQUEUE=default\nDB=pg://app:hunter2@db\n'), ['one', 'hunter2']);
  const mask = await createKeyMask([
    ['.env', 'PIN=one\nTOKEN="first-value"\nDEBUG=true\n'],
    ['.pgpass', 'db:5432:shop:app:second-value\n'],
    ['db.yaml', `kind: Secret\ndata:\n  a: ${btoa('third-value')}\n`],
  ]);
  assert.equal(
    mask('.env:1:PIN=one\none first-value second-value third-value true'),
    `.env:1:PIN=${KEY_MASK}\none ${KEY_MASK} ${KEY_MASK} ${KEY_MASK} true`,
  );
});

test('key files / a masked file stays the same when it is masked again', () => {
  for (const [path, marked] of [...Object.entries(FILES), ...Object.entries(NESTED)]) {
    const masked = marked.replace(/«.*?»/g, KEY_MASK);
    if (!marked.includes('«"')) assert.equal(maskKeys(path, masked), masked);
  }
});

test('key files / the lines of a large bundle are masked in any text', async () => {
  const lines = Array.from({ length: 5_000 }, (_, index) => createHash('sha256').update(`${index}`).digest('hex'));
  const mask = await createKeyMask([['ca.pem', lines.join('\n')]]);
  assert.equal(mask(`at ${lines.at(-1)}.`), `at ${KEY_MASK}.`);
});
