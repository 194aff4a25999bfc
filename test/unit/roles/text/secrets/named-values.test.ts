import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createRedactor,
  detectBlockedSecrets,
  maskSecrets,
  redactJson,
} from '../../../../../roles/text/secrets/redact.ts';
import { PRINTED_SAMPLES, PRINTED_SECRET } from '../../../../support/printed-secrets.ts';

const MASK = '[an assigned password or token]';
const SECRETS = [PRINTED_SECRET, 'p4$s!w-R#d_9^z', 'hunter2hunter2', '3f9c1b7e-55aa-4c0d-9e21-7b6a0c4d8e1f'];

for (const { runtime, samples } of PRINTED_SAMPLES) {
  test(`named secrets / as ${runtime} prints them, also within a log of JSON`, () => {
    assert.ok(samples.length > 0 && samples.every((sample) => sample.includes(PRINTED_SECRET)));
    for (const secret of SECRETS) {
      const texts = samples.map((sample) => sample.replaceAll(PRINTED_SECRET, () => secret));
      for (const text of [...texts, ...texts.map((msg) => JSON.stringify({ msg }))]) {
        const masked = maskSecrets(text);
        assert.ok(!masked.includes(secret.slice(0, 4)) && !masked.includes(secret.slice(-4)), masked);
        assert.equal(masked.split('\n').length, text.split('\n').length);
        assert.equal(maskSecrets(masked), masked);
        assert.deepEqual(detectBlockedSecrets(text, maskSecrets), [], 'tests and manuals have such examples');
      }
    }
  });
}

/** The secret is between « and ». */
const MARKED = [
  '{"password":"«hunter2»","user":"ada"}',
  String.raw`{"password":"«a\"b{c<d$e\\»","user":"ada"}`,
  '{"user":"ada","password":"«truncated-lin»',
  '{"X-Api-Key":["«first-key-1»", "«second-key-2»"],"Accept":["text/html5"]}',
  '{"Name":"/shop/db_password","Type":"SecureString","Value":"«correcthorse»"}',
  'EnvVar{Name:DB_PASSWORD,Value:«correcthorse»,ValueFrom:nil,}',
  '+    - name: DB_PASSWORD\n+      value: «correcthorse»\n+    - name: DB_HOST\n+      value: db.shop.svc',
  '    DB_PASSWORD:      «correcthorse»\n    DB_HOST:          db.shop.svc',
  'password: |\n    «c0rrecthorse»\nuser: ada',
  '    [password] => «correct horse battery»\n    [user] => ada',
  '{"password"=>"«correct horse battery»"}',
  '<password>«TopSecretPassword»</password>',
  'PGPASSWORD=«top-secret» ./migrate',
  'Server=db;Password=«Summer2024Sun»;User Id=ada',
  'user=ada&password=«ab(cd3>efg»&next=home',
  `password=«${'a1'.repeat(500)}» user=ada`,
  'map[Authorization:[Bearer «abc123def456»] Host:[shop]]',
  "CREATE USER 'app'@'%' IDENTIFIED WITH caching_sha2_password BY '«it''s»';",
  "SET PASSWORD FOR 'app'@'%' = '«horse»';",
  "CREATE LOGIN app WITH PASSWORD = N'«correcthorse»';",
  'ALTER USER app IDENTIFIED BY «tiger123» ACCOUNT UNLOCK',
  '/usr/bin/mysqldump -h db \\\n  -uroot -p«root» shop',
  "[\n  'redis-cli',\n  '-a',\n  '«horse»',\n  'ping'\n]",
  'curl -sS -u ada:«horse» https://shop',
  'redis-server --requirepass «c0rrecthorse» --port 6379',
  'sqlplus scott/«tiger»@db',
  'sqlplus -s -L scott/«Zq40/xKw9vb» @report.sql',
  '["sqlplus", "-s", "scott/«tiger»@db"]',
  'expdp userid=scott/"«Zq40xKw9vb»"@db',
  "{ auth: 'app:«Zq40xKw9vb»' }",
  String.raw`{"msg":"{\"auth\":\"app:«Zq40xKw9vb»\"}"}`,
  'sent AUTH «Zq40xKw9vb» to redis',
  'AUTH default «Zq40xKw9vb»',
  '[0 10.0.0.7:5123] "AUTH" "«Zq40xKw9vb»"',
  "command: { name: 'auth', args: ['«correcthorse»'] }",
  "command: {\n  name: 'auth',\n  args: [ 'app', '«Zq40xKw9vb»' ]\n}",
  '{"command":{"name":"auth","args":["«Zq40xKw9vb»"]}}',
  'DB_PASSWORD_PROD=«correcthorse»',
  '{"api_key_staging":"«Zq40xKw9vb»"}',
  'DB_PASSWORD_EU_2=«Zq40xKw9vb» ./migrate',
  'dbPasswordProd=«correcthorse»',
  'DbPasswordProdEu: «Zq40xKw9vb»',
  '--db-password-staging=«Zq40xKw9vb»',
  'db.password.prod=«Zq40xKw9vb»',
  'dbPassword2=«Zq40xKw9vb»',
  'API_KEY_2=«Zq40xKw9vb» GITHUB_TOKEN_CI=«Zq40xKw9vb»',
  '{"apiKeyLive":"«Zq40xKw9vb»","clientSecretOld":"«Zq40xKw9vb»"}',
  'dbPasswordBilling=«Zq40xKw9vb»',
  'DB_PASSWORD_IDENTITY=«Zq40xKw9vb»',
  '{"db_password_billing": "«Zq40xKw9vb»"}',
  'password: «hunter2»',
  'password: «connection»',
  'login with password: «hunter2» failed',
  'login with password: «correcthorse» failed',
  'failed to open db with password: «correcthorse» for app',
  'failed to read secret: «Zq40xKw9vb» not found',
  'UID=app;PWD=«/correct/horse»',
  'PWD=«Zq40xKw9vb»',
];

for (const marked of MARKED) {
  test(`named secrets / only the value is masked: ${JSON.stringify(marked.slice(0, 70))}`, () => {
    assert.equal(maskSecrets(marked.replaceAll(/[«»]/g, '')), marked.replaceAll(/«[^»]*»/g, MASK));
  });
}

test('named secrets / a password in a connection string may contain @', () => {
  assert.equal(maskSecrets('postgres://app:p@ssword@db/shop'), 'postgres://[credentials in an address]@db/shop');
  assert.equal(maskSecrets('app:p@ss/word@tcp(db)/shop'), 'app:[credentials in an address]@tcp(db)/shop');
});

test('named secrets / a password in a URL may contain the signs that end a host', () => {
  const passwords = ['Zq40/xKw9vb', '/Zq40xKw9vb', 'Zq40xKw9vb/', '40/ZqxKw9+vb==', 'a/b/c', 'Zq#4/0?x', 'Zq#40?x'];
  for (const scheme of ['postgres', 'amqp'])
    for (const password of passwords)
      assert.equal(
        maskSecrets(`${scheme}://app:${password}@db:5432/shop`),
        `${scheme}://[credentials in an address]@db:5432/shop`,
      );
});

test('named secrets / a cookie is masked in a list of headers', () => {
  assert.equal(maskSecrets('{"Cookie":["sid=0123456789abcdef01"]}'), '{"Cookie":["[a cookie]"]}');
});

test('named secrets / a secret of the node is still reported within a longer value', () => {
  const redact = createRedactor(['own-value']);
  assert.deepEqual(detectBlockedSecrets('"password" => "a1 own-value"', redact), ['a secret of this node']);
});

test('named secrets / a field of JSON may name an environment too', () => {
  assert.deepEqual(redactJson({ dbPasswordProd: 'horse', passwordPolicy: 'strict' }, maskSecrets), {
    dbPasswordProd: '[a field named as a secret]',
    passwordPolicy: 'strict',
  });
});

const EVIDENCE = [
  'FATAL:  password authentication failed for user "app"',
  "Access denied for user 'app'@'10.0.0.7' (using password: YES)",
  'MountVolume.SetUp failed for volume "tls" : secret "db-creds-v2" not found',
  'failed to call GetPassword: connection refused',
  'failed to refresh token: context deadline exceeded',
  'cannot fetch token: https://login.example.org/oauth2/token',
  '{"errors":{"password":["is too short"]},"max_tokens":100000000}',
  '{"kind":"Secret","k8s-version":"v1"}',
  '{"name":"DB_PASSWORD","valueFrom":{"secretKeyRef":{"name":"db-creds-v2","key":"password"}}}',
  'Parameters: {"password"=>"[FILTERED]"}',
  'existingSecret: postgres-v2',
  'error: --password requires a value',
  'gem cert --private-key /etc/tls/key.pem',
  'mysql -uroot -p shop',
  'docker run --name mysql -p3306:3306 mysql',
  'find /var/lib/mysql -print',
  'redis-cli ping | grep -a PONG',
  "the pod is identified by 'app' and its namespace",
  'error reading secret: connection refused',
  'failed to load secret: AccessDeniedException: not allowed',
  'failed for secret: orders-db-credentials not found',
  'failed to read password: permission denied',
  '{"error":"could not fetch the db password: keychain locked"}',
  'cannot get secret: Forbidden',
  'PWD=/app/releases/current',
  '{"PWD":"/app/releases/20260301"}',
  'https://host:8080/path/@user',
  'https://host:8080/aB3xYz9Qk/ada@example.org',
  'http://registry:4873/@scope/package',
  'docker://registry:5000/shop/api@sha256:0a1b',
  'postgres://db:5432/shop?user=ada@corp',
  'file://C:/Users/Ada/node_modules/@scope/package',
  'DB_PASSWORD_FILE=/run/secrets/db2 PASSWORD_MIN_LENGTH=12 PASSWORD_HASHER=pbkdf2_sha256',
  'DB_PASSWORD_PROD_PATH=vault/db/v2',
  'dbPasswordFile=secrets/db2 passwordMinLength=12 secretName=db-creds-v2 tokenCount=123456789',
  '{"passwordChangedAt":"2026-03-01T10:00:00Z","passwordHasher":"pbkdf2_sha256"}',
  'FAIL ResetPasswordTest::test_link_expires_after_24h',
  'ERR AUTH <password> called without any password configured',
  'AUTH failed for user1234',
  '250 AUTH SCRAM-SHA-256 PLAIN',
  'INFO AUTH request_id=a1b2c3d4',
  'sqlplus / as sysdba @scripts/run.sql',
];

const CODE = [
  'password: string',
  'password => hash(password)',
  'token = read_token()',
  'const refreshToken = await oauth2.refresh(session);',
  'dbPassword: Secret<String>,',
  'cancellationToken: CancellationToken,',
  'Password   uint32',
  'secret: bytes32',
  "forgotPassword: 'Forgot your password?',",
  "resetPassword: '/reset-password',",
  "{ token: 'identifier' }",
  'const dbPasswordProd = secrets.dbPasswordProd;',
  'password2 = form.cleaned_data.get("password2")',
  'const passwordHash = sha256(password);',
  "passwordInput: '#login-form-2',",
  "'password' => 'required|min:8',",
  "'password' => env('DB_PASSWORD'),",
  "fields = ['password', 'password2']",
  "headers.set('Authorization', `Bearer ${token}`);",
  '<label for="password">Password</label>',
  '<string name="password">Password</string>',
  '<password>${env.DB_PASSWORD}</password>',
  '- name: DB_PASSWORD\n  value: "{{ .Values.password }}"',
  `run("ALTER USER app WITH PASSWORD '" + password + "'");`,
  `run("ALTER USER app WITH PASSWORD '"+password+"'");`,
  `run(f"ALTER USER app WITH PASSWORD '{password}'")`,
  'fmt.Sprintf("%s:%s@tcp(%s)/shop", user, password, host)',
  'mysql -uroot -p"$MYSQL_PASSWORD" shop',
  "spawn('redis-cli', ['-a', password, 'ping']);",
  "run(['mysql', '-p' + password, 'shop'])",
  "run(['mysql', '-p'+password, 'shop'])",
  'curl -u "ada:$TOKEN" https://shop',
  '"@octokit/auth-token": "^6.0.0",',
  'fetch(`http://localhost:${port}/users/ada@example.org`)',
  'curl http://localhost:$PORT/users/ada@example.org',
  'sqlplus $DB_USER/$DB_PASSWORD@db',
  'sqlplus scott/${PASSWORD}@db',
  'run("sqlplus scott/" + password + "@db")',
  "{ auth: 'user:password' }",
  "{ auth: 'app:' + password }",
  "{ name: 'auth', args: [password] }",
  'DB_PASSWORD_PROD = os.environ["DB_PASSWORD_PROD"]',
];

for (const text of [...EVIDENCE, ...CODE]) {
  test(`named secrets / evidence and code stay readable: ${JSON.stringify(text)}`, () => {
    assert.equal(maskSecrets(text), text);
  });
}
