import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { finding, startRig } from '../e2e/review-command/rig.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import type { Asked, Mind } from '../support/model-servers/model-server.ts';

const TOTAL = 'export function total(prices) {\n  return prices.reduce((sum, each) => sum + each, 0);\n}\n';
const BROKEN_TOTAL = TOTAL.replace('prices.reduce', 'prices.slice(1).reduce');
const testOf = (name: string, check: string) =>
  `import assert from 'node:assert/strict';\nimport { test } from 'node:test';\nimport { total } from './total.js';\n\ntest('${name}', () => assert.equal(${check}));\n`;
const FILES = {
  'package.json': '{"type": "module", "scripts": {"test": "node --test"}}\n',
  'total.js': TOTAL,
  'total.test.js': testOf('an empty cart is free', 'total([]), 0'),
};
const REAL = {
  severity: 'medium',
  title: 'The first price is skipped',
  detail: 'slice(1) drops it.',
  where: 'total.js',
  line: 2,
  endLine: 2,
  replacement: '  return prices.reduce((sum, each) => sum + each, 0);',
};
const INVENTED = { severity: 'high', title: 'Empty carts crash', detail: 'It throws.', where: 'total.js', line: 1 };

const isProof = ({ text }: Asked) => text.includes('You check one finding of a code review');

const writeTest: Mind = ({ text }) => {
  if (!text.includes(REAL.title)) return { value: { verdict: 'wrong', reason: 'It returns 0.', test: null, fix: [] } };
  const name = 'the first price counts';
  const written = { path: 'first-price.test.js', name, code: testOf(name, 'total([1, 2]), 3') };
  return { value: { verdict: 'test', reason: 'Every price is added.', test: written, fix: [] } };
};

function startProvingRig(t: TestContext, prove: Mind = writeTest) {
  return startRig(t, (asked) => (isProof(asked) ? prove(asked) : finding(REAL, INVENTED)(asked)));
}

test('review --prove / reproduces a staged defect with the base’s settings, and leaves the checkout alone', async (t) => {
  const rig = await startProvingRig(t);
  rig.commit(FILES);
  rig.write({ 'total.js': BROKEN_TOTAL, '.mindmesh.yaml': 'setup: ["exit 1"]\n' });
  rig.git('add', '-A');
  rig.write({ 'total.js': TOTAL });
  const describeCheckout = () => [rig.git('status', '--porcelain', '--ignored'), rig.git('count-objects', '-v')];
  const before = describeCheckout();
  const workspaces = join(rig.home, '.cache/mindmesh/workspaces');
  for (const name of ['killed', 'active']) mkdirSync(join(workspaces, `mindmesh-review-${name}`), { recursive: true });
  utimesSync(join(workspaces, 'mindmesh-review-killed'), 0, 0);

  const { code, findings, usage, proofUsage } = await rig.json(['--staged', '--prove']);
  assert.deepEqual(
    findings.map(({ title, proof }) => [title, proof?.result, proof?.passedWith?.kind]),
    [
      [REAL.title, 'reproduced', 'suggestion'],
      [INVENTED.title, 'not-reproduced', undefined],
    ],
    JSON.stringify(findings),
  );
  assert.match(findings[0]?.proof?.test?.output ?? '', /2 !== 3/);
  assert.deepEqual([code, usage.calls, proofUsage?.calls], [0, rig.asked.length, 2]);
  assert.deepEqual(describeCheckout(), before);
  const kept = readdirSync(workspaces).filter((name) => name !== 'cache');
  assert.deepEqual([kept, rig.leftovers()], [['mindmesh-review-active'], []]);
});

/** Opens a pull request with the defect. */
async function openPull(t: TestContext, rig: Awaited<ReturnType<typeof startRig>>) {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: FILES }] });
  t.after(() => lab.stop());
  rig.write({ 'mindmesh.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` }, rig.home);
  const alice = lab.as('alice');
  await alice.push({ branch: 'faster', files: { 'total.js': BROKEN_TOTAL } });
  const number = await alice.openPull({ head: 'faster' });
  const env = { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml', GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token };
  return { lab, alice, number, url: `${lab.url}/acme/app/pull/${number}`, options: { cwd: rig.home, env } };
}

test('review --prove / Ctrl-C shows the review with the proofs that are finished, and says what was posted', async (t) => {
  const asked = Promise.withResolvers<void>();
  const rig = await startProvingRig(t, (question) => {
    if (!question.text.includes(REAL.title)) return writeTest(question);
    asked.resolve();
    return new Promise(() => {});
  });
  const { lab, url, options } = await openPull(t, rig);
  const { child, ended } = rig.start([url, '--prove', '--post'], options);
  await Promise.race([asked.promise, ended]);
  child.kill('SIGINT');
  const { code, out, err } = await ended;
  assert.equal(code, 130, out + err);
  assert.match(out, /Empty carts crash[\s\S]*Not reproduced: [\s\S]*first price is skipped[\s\S]*were interrupted/);
  assert.match(out, /posted without its proofs[\s\S]*is up to date/);
  assert.deepEqual([lab.reviews.reviews.length, rig.leftovers()], [1, []]);
});

test('review --prove / --post posts the review first, and then adds the proof to the remark', async (t) => {
  const reviewsAtProof: number[] = [];
  const rig = await startProvingRig(t, (asked) => {
    reviewsAtProof.push(lab.reviews.reviews.length);
    return writeTest(asked);
  });
  const { lab, alice, number, url, options } = await openPull(t, rig);

  const { code, out, err } = await rig.review([url, '--prove', '--post'], options);
  assert.equal(code, 0, out + err);
  assert.match(out, /^Found 2 defects: 1 high, 1 medium; 1 reproduced\./);
  assert.match(
    out,
    /Reproduced: The test fails, and passes with the fix above[\s\S]*Test:[\s\S]*Command:[\s\S]*2 !== 3/,
  );
  assert.match(
    err,
    /Proof 1 of 2: checking the environment at the base with .*Proof 2 of 2: running the test with .*2: reproduced\n/s,
  );
  assert.deepEqual([reviewsAtProof, lab.reviews.reviews.length], [[1, 1], 1]);
  const remarks = await alice.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', { pull_number: number });
  const remark = remarks.map(({ body }) => String(body)).find((text) => text.includes(REAL.title));
  assert.match(remark ?? '', /reproduced[\s\S]*the first price counts/i);
});

test('review --prove / --results-dir reuses the proofs, but not a review that was made without them', async (t) => {
  const rig = await startProvingRig(t);
  const { alice, url, options } = await openPull(t, rig);
  const review = (...args: string[]) => rig.json([url, '--post', '--results-dir=results', ...args], options);
  await review();
  const first = await review('--prove');
  assert.deepEqual([first.reused, first.proofUsage?.calls], [undefined, 2]);
  await alice.emptyCommit('faster');
  rig.asked.length = 0;
  const { findings, verdict, posted } = await review('--prove');
  assert.deepEqual([rig.asked, verdict, posted], [[], first.verdict, true]);
  assert.deepEqual([findings[0]?.proof?.test, findings[0]?.proof?.usage], [first.findings[0]?.proof?.test, undefined]);
});
