import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { NameResolver } from '../../../../operator/names/name-resolver.ts';
import type { NamingFields } from '../../../../protocols/api/naming-fields.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { distributionRecord, eventRecord } from '../../../fakes/records.ts';
import { openTemporaryReplica } from '../../../support/temporary-replica.ts';

const TEA = 'git.example.com';
const SHOP = `${TEA}/acme/shop`;

/** Each has an event about `#1`, or about the given subject. */
const REPOSITORIES: readonly (readonly [
  repository: string,
  source: string,
  id?: number | undefined,
  subject?: string,
])[] = [
  [`${TEA}/Acme/Shop`, `https://${TEA}/Acme/Shop`, 1],
  ['acme/app', 'https://github.com/acme/app', 2],
  [`${TEA}/acme/app`, `https://${TEA}/acme/app`, 3],
  [`${TEA}/acme/web`, `https://${TEA}/acme/web`, 4],
  ['tea.local/acme/web', 'http://tea:3000/git/acme/web', 5],
  ['corp/tool', 'https://ghe.example.com:8443/corp/tool', 6],
  [`${TEA}/acme/old`, `https://${TEA}/acme/old`, 7],
  [`${TEA}/new/old`, `https://${TEA}/new/old`, 7, `${TEA}/acme/old#2`],
  [`${TEA}/acme/cron`, `https://${TEA}/acme/cron`, 8],
  ['acme/cron', 'script', undefined, 'acme/cron@main'],
  [`${TEA}/jo.doe/issues`, `https://${TEA}/jo.doe/issues`, 9],
];

async function open(t: TestContext): Promise<NameResolver> {
  const { append, tables } = await openTemporaryReplica(t);
  for (const [i, [repository, source, repositoryId, subject = `${repository}#1`]] of REPOSITORIES.entries()) {
    await append(
      eventRecord(i, {}, { repository, source, subject, data: { ...(repositoryId && { repositoryId }) } }),
      distributionRecord(i, [peerNamed('child')], { subject }),
    );
  }
  return new NameResolver(tables);
}

async function expectAll(t: TestContext, field: keyof NamingFields, cases: Readonly<Record<string, string>>) {
  const names = await open(t);
  for (const [typed, expected] of Object.entries(cases))
    assert.deepEqual(await names.resolve({ [field]: typed }), { [field]: expected }, typed);
}

test('names / a subject may be typed as its forge shows it, or pasted', (t) =>
  expectAll(t, 'subject', {
    'acme/shop#1': `${SHOP}#1`,
    ' ACME/shop#1 ': `${SHOP}#1`,
    'shop#2': `${SHOP}#2`,
    'acme/shop@feature/x': `${SHOP}@feature/x`,
    [`https://${SHOP}/pulls/1`]: `${SHOP}#1`,
    [`https://${SHOP}/issues/1#issuecomment-77`]: `${SHOP}#1`,
    'HTTPS://Git.Example.com/ACME/Shop/pulls/1/files?style=split#diff-1f0cR3': `${SHOP}#1`,
    [`https://${SHOP}/pulls/1.diff`]: `${SHOP}#1`,
    [`${SHOP}/pulls/1/commits/`]: `${SHOP}#1`,
    [`${TEA}:443/acme/shop#1`]: `${SHOP}#1`,
    'http://tea:3000/git/acme/web/pulls/1': 'tea.local/acme/web#1',
    'https://github.com/acme/app/pull/1/files': 'acme/app#1',
    'www.github.com/acme/app/issues/1': 'acme/app#1',
    [`https://${TEA}/acme/app/pulls/1`]: `${TEA}/acme/app#1`,
    'https://ghe.example.com:8443/corp/tool/pull/1': 'corp/tool#1',
    'jo.doe/issues#1': `${TEA}/jo.doe/issues#1`,
    [`https://${TEA}/jo.doe/issues/issues/1`]: `${TEA}/jo.doe/issues#1`,
    'old#2': `${TEA}/new/old#2`,
  }));

test('names / a repository may be typed short, or as the URL of any of its pages', (t) =>
  expectAll(t, 'repository', {
    'acme/shop': SHOP,
    Shop: SHOP,
    'acme/shop#1': SHOP,
    [`https://${SHOP}.git`]: SHOP,
    [`https://${SHOP}/?tab=readme`]: SHOP,
    [`https://${SHOP}/src/branch/main/acme/app`]: SHOP,
    [`https://${SHOP}/pulls/1/files`]: SHOP,
    'http://tea:3000/git/acme/web': 'tea.local/acme/web',
    'https://github.com/acme/app': 'acme/app',
  }));

test('names / what the mesh has under exactly that name keeps its meaning, and so does any other text', async (t) => {
  const same = (...texts: string[]) => Object.fromEntries(texts.map((text) => [text, text]));
  await expectAll(t, 'repository', same('acme/app', 'acme/cron', 'acme/none', 'cme/shop', 'http://', '%', ''));
  await expectAll(t, 'subject', same('acme/app#1', 'acme/app#9', 'acme/cron@main', `${SHOP}/DiskFull`, 'alert:x'));
});

test('names / the URL of an unknown repository never stands for a known one', (t) =>
  expectAll(t, 'subject', {
    'https://other.example.com/acme/shop/pulls/1': 'other.example.com/acme/shop#1',
    'https://other.example.com/sub/acme/app/pulls/1': 'other.example.com/acme/app#1',
    'https://github.com/other/repo/pull/3': 'other/repo#3',
    'https://github.com/other/repo/tree/acme/app': 'other/repo',
  }));

test('names / where several repositories fit, the error names them', async (t) => {
  const names = await open(t);
  const ambiguous = (name: string, candidates: string) => ({
    code: 'repository-ambiguous',
    facts: { name, candidates },
  });
  const both = ambiguous('acme/web', `${TEA}/acme/web#1, tea.local/acme/web#1`);
  await assert.rejects(names.resolve({ subject: 'acme/web#1' }), both);
  await assert.rejects(names.resolve({ search: 'leak acme/web#1' }), both);
  await assert.rejects(names.resolve({ repository: 'app' }), ambiguous('app', `acme/app, ${TEA}/acme/app`));
  assert.ok((await names.suggestFix('acme/app#9'))?.includes(`${TEA}/acme/app#9`));
  assert.ok((await names.suggestFix(SHOP))?.includes(`--repository ${SHOP}`));
  assert.equal(await names.suggestFix(`${SHOP}#9`), undefined);
});

test('names / in a search, a known subject or URL becomes a filter, and other words stay', async (t) => {
  const names = await open(t);
  const cases: readonly (readonly [string, NamingFields?])[] = [
    ['acme/shop#1', { subject: `${SHOP}#1`, search: '' }],
    [`leak https://${SHOP}/pulls/1/files token`, { subject: `${SHOP}#1`, search: 'leak token' }],
    [`https://${SHOP} leak`, { repository: SHOP, search: 'leak' }],
    ['acme/shop#99'],
    ['acme/shop web #1'],
    ['src/app/main.ts'],
    [`https://${SHOP}/commit/1f0c9a2`],
    ['https://nodejs.org/api/fs.html'],
  ];
  for (const [search, expected = { search }] of cases) assert.deepEqual(await names.resolve({ search }), expected);
});
