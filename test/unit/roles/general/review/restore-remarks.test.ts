import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectAllRemarks } from '../../../../../roles/general/review/restore-remarks.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { ManualClock } from '../../../../fakes/manual-runtime.ts';
import { asks, PullWorld, reviewNode, type Said, says } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../../fakes/reviews.ts';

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
  assert.match(before, /^### 15 remarks, 2 serious/);
  assert.equal(after, before.replace('Commit `1111111`', 'Commit `2222222`'));
  assert.deepEqual([world.texts('review').length, world.dismissed.items], [1, []]);
});

test('review / restored / they can still be settled, which resolves their threads and lifts the block', async () => {
  const { world, after } = await afterRetention((settled) => ({ settled: [...settled] }));
  assert.match(after, /^### 13 remarks\n.*2 earlier remarks are settled/s);
  assert.deepEqual([world.resolved.items.length, world.dismissed.items.length], [1, 1]);
});

const RELEASED = `### 3 remarks, 2 serious

**Security**
- **high** Compares with ==: It takes as long as it matches. (\`src/login.ts:2\`) · also Code review
- **critical** Nobody checks who calls: The route has no login.

**Deployment**
- **medium** \`unit\` failed: 2 of 9 tests

<sub>Commit \`1111111\`. Comment \`/mindmesh review\` for another review.</sub>`;

test('review / restored / the summary of a released build is read too, without failed checks and without doubling', () => {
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
