import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { request } from 'playwright-core';
import type { StatusView } from '../../protocols/api/operator.ts';
import type { OutcomesView } from '../../protocols/api/outcomes.ts';
import { parseRemarkId } from '../../protocols/effects/marker.ts';
import type { Running } from '../journeys/terminal.ts';
import { FINDING, PATH } from './journeys/scripted-model.ts';
import { API, type Entry, REPOSITORY, Shop } from './journeys/shop.ts';
import { needTool } from './need.ts';

const PULL = 1;
/** Below the severity that is proved without a request. */
const INVENTED = {
  severity: 'low',
  title: 'An empty basket has no price',
  detail: '`discount([])` returns `NaN`.',
  where: PATH,
  line: 1,
} as const;
const FAILING = buildTest('cents', 'assert.equal(discount([999]), 899)');
const PASSING = buildTest('empty', 'assert.equal(discount([]), 0)');

needTool('bwrap');
const shop = await Shop.open('admin');
const { terminal, model, alice } = shop;
/** Gitea's API can neither reply in a thread nor list the edits of a comment. */
const web = await request.newContext({ baseURL: shop.giteaUrl, failOnStatusCode: true });
after(() => web.dispose());
let node: Running;

test('journey / proof / a repository asks for proofs, and init allows all effects', async () => {
  const content = btoa('reviews:\n  prove: medium\n');
  await alice.request(`POST ${API}/contents/.mindmesh.yaml`, { content, message: 'Prove findings' });
  await web.post('/user/login', { form: { user_name: alice.login, password: alice.password } });
  model.find(FINDING, INVENTED);
  model.prove(FINDING, FAILING);
  model.prove(INVENTED, PASSING);
  model.fix();
  await shop.init(`--effects all --webhook-url ${shop.webhookUrl}`);
  node = await terminal.run();
});

test('journey / proof / the review does not wait for the proof, during which the node is killed', async () => {
  const proof = model.pauseAt('prove');
  await shop.openPull('Add a discount');
  await terminal.until('the proof to start', () => proof.isReached);
  await shop.awaitComment(PULL, FINDING.title);
  assert.doesNotMatch((await awaitRemark(FINDING)).body, /reproduced|observed/i);
  assert.doesNotMatch(await terminal.type('mindmesh outcomes'), /proof|reproduced/i);
  await node.kill('SIGKILL');
  proof.resume();
  await terminal.run();
});

test('journey / proof / the remark is updated once, with the test, its command and its output', async () => {
  // The pull request adds the file, so the base cannot confirm the finding.
  const remark = await awaitRemark(FINDING, /Behaviour observed/);
  // Only a real run of the test prints these numbers.
  for (const text of ['discount([999]), 899', 'node --test', '899.1 !== 899'])
    assert.ok(remark.body.includes(text), `${text} in ${remark.body}`);
  await shop.awaitEvents();
  assert.deepEqual([await countEdits(remark), await countEdits(await awaitRemark(INVENTED))], [1, 0]);
  assert.equal((await shop.listLineComments(PULL)).length, 2);
});

test('journey / proof / `/mindmesh prove` does not reproduce an invented finding', async () => {
  await reply(await awaitRemark(INVENTED), '/mindmesh prove');
  const remark = await awaitRemark(INVENTED, /Not reproduced/);
  await shop.awaitEvents();
  assert.deepEqual([await countEdits(remark), await countEdits(await awaitRemark(FINDING))], [1, 1]);
});

test('journey / proof / explain shows both proofs', async () => {
  const text = await terminal.type(`mindmesh explain '${REPOSITORY}#${PULL}'`);
  assert.match(text, /Proof at \w{7}: behaviour observed\. A new test fails, and passes with\s+the\s+suggestion,/);
  assert.match(text, /Proof at \w{7}: not reproduced\. \w/);
  assert.match(
    text,
    new RegExp(`proofs requested.*\\n +developer-general done.*\n +Behaviour observed.*${FINDING.title}`),
  );
});

test('journey / proof / `/mindmesh fix` commits the test with the fix', async () => {
  const remark = await awaitRemark(FINDING);
  model.settle(parseRemarkId(remark.body) ?? assert.fail('the remark has no id'));
  await reply(remark, '/mindmesh fix');
  await awaitRemark(FINDING, /Resolved/);
  await shop.awaitEvents();
  const commits = await read<{ sha: string; files: { filename: string }[] }[]>(`pulls/${PULL}/commits`);
  const head = await readHead();
  const changed = commits.find(({ sha }) => sha === head)?.files.map(({ filename }) => filename);
  assert.deepEqual([commits.length, changed?.sort()], [2, [PATH, FAILING.path]]);
  assert.equal(await read<string>(`raw/${FAILING.path}?ref=${head}`), FAILING.code);
  assert.ok((await read<string>(`raw/${PATH}?ref=${head}`)).includes(FINDING.replacement));
});

test('journey / proof / outcomes counts each remark once', async () => {
  const total = await terminal.until('the fix to be counted', async () => {
    const view = await terminal.json<OutcomesView>('mindmesh outcomes');
    return view.total.fixed > 0 ? view.total : undefined;
  });
  assert.deepEqual(
    [total.posted, total.fixed, total.observed, total.proofs],
    [2, 1, 1, { reproduced: 0, 'not-reproduced': 2, 'not-run': 0 }],
  );
  assert.match(
    await terminal.type('mindmesh outcomes'),
    /REPRODUCED +OBSERVED +NOT REPRODUCED +COULD NOT BE RUN\ncode-review-general +0 +1 +1 +0\n/,
  );
  assert.deepEqual((await terminal.json<StatusView>('mindmesh status')).concerns, []);
});

function buildTest(name: string, assertion: string) {
  const code = `import assert from 'node:assert/strict';
import { test } from 'node:test';
import { discount } from '../src/discount.js';

test('${name}', () => ${assertion});
`;
  return { path: `test/${name}.test.js`, name, code };
}

function read<T>(path: string): Promise<T> {
  return alice.request<T>(`GET ${API}/${path}`);
}

async function readHead(): Promise<string> {
  return (await read<{ head: { sha: string } }>(`pulls/${PULL}`)).head.sha;
}

function awaitRemark({ title }: { readonly title: string }, text = /./): Promise<Entry> {
  return terminal.until(`the remark "${title}" to match ${text}`, async () => {
    const remark = (await shop.listLineComments(PULL)).find(({ body }) => body.includes(title));
    return remark !== undefined && text.test(remark.body) ? remark : undefined;
  });
}

async function reply({ position = 0, pull_request_review_id: review = 0 }: Entry, content: string): Promise<void> {
  const _csrf = (await web.storageState()).cookies.find(({ name }) => name === '_csrf')?.value ?? '';
  const place = { origin: 'diff', side: 'proposed', path: PATH, line: position, latest_commit_id: await readHead() };
  const form = { ...place, _csrf, single_review: true, reply: review, content };
  await web.post(`/acme/shop/pulls/${PULL}/files/reviews/comments`, { form });
}

/** The history of an edited comment starts with its original text. */
async function countEdits({ id }: Entry): Promise<number> {
  const history = await web.get(`/acme/shop/issues/${PULL}/content-history/list?comment_id=${id}`);
  const { results }: { results: unknown[] | null } = await history.json();
  return Math.max(0, (results?.length ?? 0) - 1);
}
