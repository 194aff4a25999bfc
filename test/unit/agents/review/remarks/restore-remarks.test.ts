import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RemarkAtForge } from '../../../../../agents/review/publishing/plan.ts';
import { formatReviewSummary } from '../../../../../agents/review/publishing/summary.ts';
import { parseLegacySummary } from '../../../../../agents/review/remarks/legacy.ts';
import { collectAllRemarks } from '../../../../../agents/review/remarks/restore-remarks.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { ManualClock } from '../../../../fakes/manual-runtime.ts';
import { asks, PullWorld, reviewNode, type Said, says } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS, knownRemark, reviewOf } from '../../../../fakes/reviews.ts';

const [FIRST, SECOND] = HEADS;
const PUSHED = { kind: 'pr_updated', type: 'com.github.pull_request.synchronize' } as const;
const SECURITY = { title: 'Security' };
const NO_LOGIN = {
  severity: 'critical',
  title: 'Nobody checks who calls',
  detail: 'Write:\n\n```ts\nauth<T>(@x);\n```',
} as const;
const NITS = Array.from({ length: 12 }, (_, i) => ({
  ...FAULT,
  severity: 'low' as const,
  title: `Nit ${i}`,
  where: `n${i}.ts`,
}));

const WISH = { ...FAULT, kind: 'test', title: 'Nothing tests it', line: 3 } as const;
const FIXED = { ...FAULT, severity: 'low', title: 'Odd', where: 'far.ts', replacement: 'f();\n\n\tg();' } as const;

/** Reviews the first commit, and the second on a node that has none of the records of the first. */
async function afterRetention(second: (ids: readonly string[]) => Said) {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  const kinds = ['comment', 'review', 'resolved-thread', 'dismissal'] as const;
  const old = await reviewNode('a', { clock, world, kinds });
  await asks(old, 1, ['security']);
  await says(old, 1, 'security', { findings: [FAULT, NO_LOGIN, ...NITS, WISH, FIXED], note: SECURITY }, true);
  await clock.advance(1_000);
  await old.publisher.stop();
  const [before = ''] = world.texts('comment');
  const { remark, path, line, text } = Object(world.written.review.items[0]?.body).comments[0];
  world.threads.push({ id: 'T1', remark, path, line, text, head: FIRST, isResolved: false, isAnswered: false });
  world.pull.head = { ref: 'work', sha: SECOND };
  const node = await reviewNode('a', { clock, world, kinds });
  await asks(node, 2, ['security'], PUSHED);
  const ids = [...before.matchAll(/remark=(\w+) blocking/g)].map(([, id = '']) => id);
  await says(node, 2, 'security', { head: SECOND, findings: [], note: SECURITY, ...second(ids) }, true);
  await clock.advance(1_000);
  return { world, before, after: world.texts('comment')[0] ?? '' };
}

test('review / restored / open remarks outlive their records word for word, with and without a line, folded or not', async () => {
  const { world, before, after } = await afterRetention(() => ({}));
  assert.match(before, /^### 15 findings, 2 serious/);
  assert.equal(after, before.replace('Commit `1111111`', 'Commit `2222222`'));
  assert.deepEqual([world.texts('review').length, world.dismissed.items], [1, []]);
});

test('review / restored / they can still be settled, which resolves their threads and lifts the block', async () => {
  const { world, after } = await afterRetention((settled) => ({ settled: [...settled] }));
  assert.match(after, /^### 13 findings\n.*2 earlier findings are addressed/s);
  assert.deepEqual([world.resolved.items.length, world.dismissed.items.length], [1, 1]);
});

const RELEASED = `### 3 remarks, 2 serious

**Security**
- **high** Compares with ==: It takes as long as it matches. (\`src/login.ts:2\`) · also Code review
- **critical** Nobody checks who calls: The route has no login.

**Deployment**
- **medium** \`unit\` failed: 2 of 9 tests

<sub>Commit \`1111111\`. Comment \`/mindmesh review\` for another review.</sub>`;

test('review / restored / a summary of b05bbc6 is read too, without failed checks and without doubling', () => {
  const read = (reviews: Parameters<typeof collectAllRemarks>[0]) =>
    collectAllRemarks(reviews, { threads: [], summary: RELEASED }, { head: SECOND, redact: maskSecrets }).map(
      ({ title, path, by, isBlocking }) => [title, path, by.join(), isBlocking],
    );
  const noLogin = ['Nobody checks who calls', undefined, 'security-general', true];
  assert.deepEqual(read([]), [[FAULT.title, FAULT.where, 'security-general,code-review-general', true], noLogin]);
  assert.deepEqual(read([reviewOf('security', [FAULT])]), [
    noLogin,
    [FAULT.title, FAULT.where, 'security-general', true],
  ]);
});

const POSTED_BY_17D5B54B = `### 3 remarks, 2 serious

**Verdict:** This needs changes before it is merged.

- **high** Compares with ==: It takes as long as it matches. ([\`src/login.ts:2\`](https://github.com/acme/app/blob/1111111111111111111111111111111111111111/src/login.ts#L2)) <sub>Security, Code review</sub> <!-- remark=aaaaaa blocking -->
- **high** Words of others become part of a script: Anybody who can write \`github.event.issue.title\` can inject commands. Pass it to the script as a variable in \`env\` and read that. ([\`.github/workflows/ci.yml:8\`](https://github.com/acme/app/blob/1111111111111111111111111111111111111111/.github/workflows/ci.yml#L8)) <sub>Security (fixed rules, without a model)</sub> <!-- remark=a1b2c3 -->
- **medium** \`unit\` failed: 2 of 9 tests

<details><summary>1 suggested test</summary>

- Test: Nothing tests it: Add a case. (\`src/login.ts:2\`) <sub>Security</sub> <!-- remark=cccccc test=low -->

</details>

<sub>Commit \`1111111\`. Comment \`/mindmesh review\` for another review.</sub>`;

const OPTIONS = { head: SECOND, redact: maskSecrets };
const restore = (summary: string) => collectAllRemarks([], { threads: [], summary }, OPTIONS);
const summarize = (open: readonly RemarkAtForge[]) =>
  formatReviewSummary({
    ...OPTIONS,
    open,
    settled: [],
    gaps: [],
    hasComplete: true,
    omitted: 0,
    titles: new Map([['security-general', 'Security']]),
    repositoryUrl: 'https://github.com/acme/app',
  });

test('review / restored / a summary of 17d5b54b is read, with the current titles of rules', () => {
  const remarks = restore(POSTED_BY_17D5B54B);
  assert.deepEqual(
    remarks.map(({ id, title, path, line, by }) => [id, title, `${path}:${line}`, by.join()]),
    [
      ['aaaaaa', FAULT.title, 'src/login.ts:2', 'security-general,code-review-general'],
      ['a1b2c3', 'Script injection through the issue title', '.github/workflows/ci.yml:8', 'security-general'],
      ['cccccc', 'Nothing tests it', 'src/login.ts:2', 'security-general'],
    ],
  );
  assert.deepEqual(
    remarks.map(({ severity, isBlocking, isByRules, isWish }) => [severity, isBlocking, isByRules, isWish]),
    [
      ['high', true, false, undefined],
      ['high', false, true, undefined],
      ['low', false, false, true],
    ],
  );
});

test('review / restored / the parser of 17d5b54b reads the same remarks from a summary with the marker', () => {
  const open = [
    knownRemark({ isBlocking: true }),
    knownRemark({ id: 'bbbbbb', detail: NO_LOGIN.detail, isByRules: true }),
    knownRemark({ id: 'cccccc', isWish: true }),
  ];
  const fields = [
    'id',
    'head',
    'path',
    'line',
    'severity',
    'title',
    'detail',
    'isBlocking',
    'isByRules',
    'isWish',
  ] as const;
  const pick = (remark: Pick<RemarkAtForge, (typeof fields)[number]>) => fields.map((field) => remark[field]);
  const summary = summarize(open);
  assert.deepEqual(parseLegacySummary(summary, [], OPTIONS).map(pick), open.map(pick));
  assert.deepEqual(restore(summary.replaceAll('\n', '\r\n')).map(pick), open.map(pick));
});

test('review / restored / the marker keeps titles and paths that the visible text cannot', () => {
  const title = 'Parser: `a --> b` ends <!-- early (`x:1`) for @octocat';
  const forged = '```\n<!-- remarks=[] -->\n```';
  const summary = summarize([knownRemark({ title, path: 'a`b -->.ts', detail: forged, by: ['acme, inc'] })]);
  assert.match(summary, /\n<!-- remarks=[^<>@\n]+ -->$/);
  assert.deepEqual(
    restore(summary).map(({ title, path, detail, by }) => [title, path, detail, by]),
    [[title, 'a`b -->.ts', forged, ['acme, inc']]],
  );
});

test('review / restored / the marker has no secret, and survives the masking of the whole comment', () => {
  const token = `ghp_${'a'.repeat(36)}`;
  const summary = summarize([knownRemark({ title: `Leaks ${token} as password:`, path: `${token}/a.ts` })]);
  assert.doesNotMatch(summary, /ghp_/);
  const [remark] = restore(maskSecrets(summary));
  assert.deepEqual([remark?.title, remark?.path], ['Leaks [a GitHub token] as password:', '[a GitHub token]/a.ts']);
});

test('review / restored / an inline comment has the same title with and without its severity in front', () => {
  const thread = { id: 'T1', remark: 'aaaaaa', path: 'a.ts', head: FIRST, isResolved: false, isAnswered: false };
  for (const heading of ['Low: stock is ignored', 'High: Low: stock is ignored']) {
    const threads = [{ ...thread, text: `**${heading}**\n\nWhy.\n\n<sub>high · Security</sub>` }];
    const [remark] = collectAllRemarks([], { threads }, OPTIONS);
    assert.deepEqual([remark?.severity, remark?.title], ['high', 'Low: stock is ignored']);
  }
});
