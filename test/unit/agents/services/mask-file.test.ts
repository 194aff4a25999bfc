import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FileTexts, maskFile } from '../../../../agents/services/mask-file.ts';
import { Grammars } from '../../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../../daemon/adapters/git/retrieval/syntax.ts';
import { createRedactor } from '../../../../roles/text/secrets/redact.ts';
import { MADE_UP_SECRETS } from '../../../support/made-up-secrets.ts';
import { PRINTED_SAMPLES, PRINTED_SECRET } from '../../../support/printed-secrets.ts';
import { drawPrivateKey } from '../../../support/seeded-data.ts';

const MASK = '[an assigned password or token]';
const syntax = new GrammarSyntax({ grammars: new Grammars() });
const redact = createRedactor(['own-value-7']);
const mask = (path: string, file: FileTexts) => maskFile(path, file, redact, syntax);
const maskContent = async (path: string, content: string) => (await mask(path, { content })).content ?? '';

/** A secret is between « and ». */
const MARKED: readonly (readonly [path: string, text: string])[] = [
  ['a.py', 'token = b64encode(x)\npassword = "«hunter2hunter2»"\n'],
  ['a.py', 'def send(token: OAuth2Token | None, password=passphrase_val): ...  # password=«hunter2hunter2»'],
  ['a.py', 'from a import OAuth2Token, OAuth2Request\n__all__ = [\n    "OAuth2Token",\n    "OAuth2Request",\n]'],
  ['a.py', 'import postgres\npassword = "«postgres»"'],
  ['a.py', String.raw`SECRET_KEY = b"«\x8f\x12\xa0\x07\x91»"`],
  ['a.py', 'url = "?password=«hunter2hunter2»\\\n&user=ada"'],
  ['a.cjs', 'const secret = pbkdf2Sync(phrase, salt);\nconst password = "«hunter2hunter2»";'],
  ['a.js', 'const TOKEN = /^[A-Za-z0123456789._~+-]+=*$/u; /* password=«hunter2hunter2»*/'],
  ['a.js', 'assert.match(url, /password=«hunter2hunter2»/);'],
  ['a.tsx', 'const secret = sha256(x), a = <a password="«hunter2hunter2»">password=«hunter2hunter2»</a>;'],
  ['a.go', 'package a\nvar secret = sha256(x)\nvar password = `«hunter2hunter2»`\n'],
  ['a.rs', 'fn a() { let secret = sha256(x); let password = "«hunter2hunter2»"; } // password=«hunter2hunter2»'],
  ['a.java', 'class A { Key secret = sha256(x); String a = """\n  password=«hunter2hunter2»\n  """; }'],
  ['a.cs', 'class A { Key secret = sha256(x); string a = @"Password=«hunter2hunter2»"; }'],
  ['a.c', '#define URL "?password=«hunter2hunter2»"\nint secret = sha256(x);\n'],
  ['a.rb', 'secret = sha256(x)\na = <<~A\n  password: «hunter2hunter2»\nA\n__END__\npassword: «hunter2hunter2»\n'],
  ['a.php', "password=«hunter2hunter2»\n<?php $secret = sha256($x); $a = <<<'A'\npassword=«hunter2hunter2»\nA;\n"],
  // Outside a program, a word is a value.
  ['a.sh', 'PGPASSWORD=«hunter2hunter2» ./migrate'],
  ['.env', 'PASSWORD=«hunter2hunter2»'],
  ['a.yaml', 'password: «hunter2hunter2»'],
  ['broken.py', 'log in with password=«hunter2hunter2» ('],
];

for (const [path, marked] of MARKED) {
  test(`masked files / only secrets are masked in ${path}: ${JSON.stringify(marked.slice(0, 60))}`, async () => {
    assert.equal(await maskContent(path, marked.replaceAll(/[«»]/g, '')), marked.replaceAll(/«[^»]*»/g, MASK));
  });
}

test('masked files / a secret without quotes is masked with valid code', async () => {
  const text = 'password = 83749201\na = ghp_0123456789abcdefghijABCDEFGHIJ012345\nb = own-value-7\n';
  assert.equal(await maskContent('a.py', text), 'password = 0\na = masked\nb = masked-masked-0\n');
});

test('masked files / every known secret is masked in a string and in a comment, and the program still parses', async () => {
  const printed = PRINTED_SAMPLES.flatMap(({ samples }) => samples.map((text) => ({ text, core: PRINTED_SECRET })));
  for (const { text, core } of [...MADE_UP_SECRETS.values(), ...printed]) {
    const programs = [
      ['a.py', `secret = sha256(x)\nnote = ${JSON.stringify(text)}\n`],
      ['a.js', `secret = sha256(x);\n/*\n${text.replaceAll('*/', '')}\n*/\n`],
    ] as const;
    for (const [path, program] of programs) {
      const masked = await maskContent(path, program);
      assert.ok(!masked.includes(core.slice(0, 12)) && !masked.includes(core.slice(-12)), masked);
      assert.deepEqual(await syntax.problems(path, masked), [], masked);
      assert.equal(masked.split('\n').length, program.split('\n').length);
    }
  }
});

test('masked files / a patch shows the lines of the content, also within a key whose header it omits', async () => {
  const key = drawPrivateKey('leaked', 'rsa').trim().split('\n');
  const content = `KEY = """${key.join('\n')}"""\ntoken = b64encode(x)\n`;
  const [header, last] = [`@@ -${key.length - 2},4 +${key.length - 2},4 @@`, key.slice(-3).join('\n ')];
  const { patch } = await mask('a.py', {
    content,
    patch: `${header}\n ${last}"""\n-password = "hunter2hunter2"\n+token = b64encode(x)\n`,
  });
  assert.equal(patch, `${header}${'\n [a private key]'.repeat(3)}"""\n-password = "${MASK}"\n+token = b64encode(x)\n`);
});

test('masked files / a removed line keeps its sign before a mask', async () => {
  const patch = '@@ -1 +0,0 @@\n-q7Zk2Lw9Xv4Rt8Bn3Mc6Hd1Jf5Gs0PyAeUiOxTb';
  assert.deepEqual(await mask('token.txt', { patch }), {
    content: undefined,
    patch: '@@ -1 +0,0 @@\n-[a random token]',
  });
});
