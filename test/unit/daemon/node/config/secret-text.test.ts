import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSecretText, type SecretForm } from '../../../../../daemon/node/config/secret-text.ts';
import { decodeText } from '../../../../../protocols/settings/text.ts';
import { drawPrivateKey } from '../../../../support/seeded-data.ts';
import { configOf, faultOf } from './loading.ts';

const KEY = 'q8ZtR2-wLp0_xV5n';
const PEM = drawPrivateKey('app', 'rsa');

const utf16 = (text: string) => Buffer.from(text, 'utf16le');
/** The same key, as editors, shells and spreadsheets save it. */
const SAVED: Readonly<Record<string, Buffer>> = {
  'with nothing around it': Buffer.from(KEY),
  'with a newline': Buffer.from(`${KEY}\n`),
  'with a carriage return': Buffer.from(`${KEY}\r\n`),
  'with a byte order mark': Buffer.from(`\uFEFF${KEY}\n`),
  'with blank lines around it': Buffer.from(`\n${KEY}\n\n`),
  'with spaces around it': Buffer.from(` ${KEY} \t\n`),
  'with an unbreakable space behind it': Buffer.from(`${KEY}\u00A0`),
  'in UTF-16': utf16(`\uFEFF${KEY}\r\n`),
  'in UTF-16, the high byte first': utf16(`\uFEFF${KEY}\n`).swap16(),
};
for (const [how, content] of Object.entries(SAVED)) {
  test(`config / secret / a file ${how} holds the secret alone`, async () => {
    const yaml = 'ingest: { github: { secrets: [{ file: s }] } }\nmodel: { apiKey: { file: s } }\n';
    const { config } = await configOf({ yaml, texts: { '/etc/mm/s': content } });
    assert.equal(config.ingest.github.secrets[0]?.reveal(), KEY);
    assert.equal(config.model.apiKey?.reveal(), KEY);
  });
}

test('config / secret / what surrounds the secret in a variable is no part of it', async () => {
  const { config } = await configOf({ env: { OPENAI_API_KEY: ` ${KEY}\r`, GITHUB_WEBHOOK_SECRET: `\uFEFF${KEY}\n` } });
  assert.equal(config.model.apiKey?.reveal(), KEY);
  assert.equal(config.ingest.github.secrets[0]?.reveal(), KEY);
});

/** What is taken as it stands: passwords may hold anything visible. */
const TAKEN: readonly (readonly [text: string, form: SecretForm])[] = [
  ['correct horse battery staple', 'text'],
  ['schlüssel-für-alle', 'text'],
  ['aGVsbG8gd29ybGQ_a2V5==', 'token'],
  ['p=ss"w0rd\'#1', 'text'],
  ['#tag', 'text'],
  ['no key', 'token'],
  [PEM.trim(), 'text'],
  [PEM.trim(), 'private-key'],
];
for (const [text, form] of TAKEN) {
  test(`config / secret / ${JSON.stringify(text.slice(0, 30))} is a ${form}`, () => {
    assert.deepEqual(readSecretText(`${text}\n`, form), { value: text });
  });
}

test('config / secret / the lines of a PEM key may be joined, and other text stand around it', () => {
  const lines = PEM.trim().split('\n');
  for (const text of [lines.join('\\n'), lines.join(' '), lines.join('\r\n'), `"${PEM}"`, `Bag Attributes\n${PEM}`]) {
    assert.deepEqual(readSecretText(text, 'private-key'), { value: lines.join('\n') });
  }
});

const ODD: readonly { readonly text: string; readonly form?: SecretForm; readonly says: RegExp }[] = [
  { text: `HOST=10.1.2.3\n${KEY}`, says: /2 lines(?!.*(\.env|comment))/ },
  { text: `LLM_HOST=10.1.2.3\n${KEY}`, says: /has 2 lines, like an \.env file/ },
  { text: `# for the mesh\n${KEY}`, says: /has 2 lines, including a comment/ },
  { text: `${KEY}\r${KEY}`, says: /has 2 lines/ },
  { text: `OPENAI_API_KEY=${KEY}`, says: /NAME=VALUE/ },
  { text: `export token=${KEY}`, says: /NAME=VALUE/ },
  { text: `apiKey: ${KEY}`, says: /NAME=VALUE/ },
  { text: `"${KEY}"`, says: /in quotes; remove them/ },
  { text: `“${KEY}”`, says: /in quotes/ },
  { text: '# the key comes here', says: /is a comment/ },
  { text: `\${OPENAI_API_KEY}`, says: /variable/ },
  { text: `${KEY}\u0007${KEY}`, says: /character 17 is invisible/ },
  { text: utf16(`${KEY}\r\n`).toString(), says: /UTF-16 without a byte order mark/ },
  { text: utf16(PEM).toString(), form: 'private-key', says: /UTF-16 without a byte order mark/ },
  { text: `${KEY}\u200B`, says: /character 17 is invisible/ },
  { text: `\uFFFD${KEY}`, says: /neither UTF-8 nor UTF-16/ },
  { text: `Bearer ${KEY}`, form: 'token', says: /scheme/ },
  { text: `${KEY}é`, form: 'token', says: /character 17 is not ASCII/ },
  { text: PEM, form: 'token', says: /PEM.*token/ },
  { text: KEY, form: 'private-key', says: /contains no PEM key/ },
  { text: PEM.replace(/\n.{20}/, '\n'), form: 'private-key', says: /PEM key is unusable/ },
  { text: ' \n', says: /is empty/ },
];
for (const { text, form, says } of ODD) {
  test(`config / secret / named, and not repeated: ${says.source}, ${JSON.stringify(text.slice(0, 24))}`, () => {
    const read = readSecretText(text, form);
    assert.ok('problem' in read);
    assert.match(read.problem, says);
    for (const part of text.match(/[\w-]{12,}/g) ?? []) assert.ok(!read.problem.includes(part), read.problem);
  });
}

test('config / secret / an odd one ends the start, and is named by its key and place', async () => {
  const yaml = 'model: { apiKey: { file: key } }\n';
  const fault = await faultOf({ yaml, texts: { '/etc/mm/key': `LLM_HOST=10.1.2.3\n${KEY}\n` } });
  assert.equal(fault.code, 'secret-unreadable');
  assert.deepEqual([fault.facts.name, fault.facts.file], ['model.apiKey', '/etc/mm/key']);
  assert.match(String(fault.facts.problem), /2 lines/);
  const { message, facts } = await faultOf({ env: { GITHUB_TOKEN: `'${KEY}'` } });
  assert.deepEqual([facts.name, facts.file], ['github.token', '$GITHUB_TOKEN']);
  assert.match(String(facts.problem), /quotes/);
  assert.ok(!(fault.message + message).includes(KEY));
});

test('config / text / what is no text of its encoding is marked, and not guessed', () => {
  assert.equal(decodeText(Buffer.from([0x67, 0xfc, 0x6e])), 'g\uFFFDn');
  assert.equal(decodeText(Buffer.alloc(0)), '');
});
