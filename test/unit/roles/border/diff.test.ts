import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { LIMITS } from '../../../../protocols/names.ts';
import { SHARED_DIFF_LIMITS, SharedDiffSchema } from '../../../../protocols/orgs/shared-diff.ts';
import { packDiff } from '../../../../roles/border/diff/pack-diff.ts';
import { jsonByteLength } from '../../../../roles/policy/fit-answer.ts';
import { findRecordProblem } from '../../../../roles/policy/record-rights.ts';
import type { ChangedFile } from '../../../../roles/ports/forge/forge.ts';
import type { ShareableChange } from '../../../../roles/ports/forge/shareable-change.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { OWNER, recordsOn, until } from '../../../fakes/general-node.ts';
import { drawPrivateKey } from '../../../support/seeded-data.ts';
import { borrower, borrowingOffer, eventToShare, type Rules, recordsOf, sharedOf, twoOrgs } from './two-orgs.ts';

function added(path: string, lines: readonly string[]): ChangedFile {
  const patch = [`@@ -0,0 +1,${lines.length} @@`, ...lines.map((line) => `+${line}`)].join('\n');
  return { path, status: 'added', additions: lines.length, deletions: 0, patch };
}

function large(path: string, lines: number): ChangedFile {
  return added(path, Array(lines).fill('say("größer als gedacht");'));
}

suite('border / shared diff', () => {
  test('is masked, and lists generated and binary files without their lines', () => {
    const pem = drawPrivateKey('leaked', 'ed25519').trim().split('\n');
    const logo = { path: 'logo.png', status: 'added', additions: 0, deletions: 0, isBinary: true } as const;
    const items = [added('a.ts', pem), added('package-lock.json', ['locked']), logo];
    const { diff, gap } = packDiff({ items, cut: false }, SHARED_DIFF_LIMITS.bytes, maskSecrets);
    assert.equal(gap, undefined);
    assert.deepEqual(
      diff.files.flatMap(({ path, patch }) => (patch === undefined ? [] : [path])),
      ['a.ts'],
    );
    assert.equal(diff.files.length, 3);
    assert.ok(!JSON.stringify(diff).includes(pem[1] ?? ''));
  });

  test('keeps the most relevant files within its limit, and names the others', () => {
    const items = [large('docs/guide.md', 2_500), large('src/auth.ts', 2_500), added('README.md', ['Hello'])];
    const { diff, gap } = packDiff({ items, cut: false }, SHARED_DIFF_LIMITS.bytes, maskSecrets);
    assert.ok(jsonByteLength(diff) <= SHARED_DIFF_LIMITS.bytes);
    assert.deepEqual(
      diff.files.flatMap(({ path, isOmitted }) => (isOmitted ? [path] : [])),
      ['docs/guide.md'],
    );
    const unread = { files: 1, of: 3, paths: ['docs/guide.md'] };
    assert.deepEqual(gap, { state: 'partial', cause: 'shared-size', unread });
  });

  test('thousands of files, and one that is larger than the limit, are told as gaps', () => {
    const items = Array.from({ length: 3_000 }, (_, i) => added(`src/${i}.ts`, ['a']));
    const many = packDiff({ items, cut: false }, SHARED_DIFF_LIMITS.bytes, maskSecrets);
    assert.equal(SharedDiffSchema.parse(many.diff).isCut, true);
    assert.equal(many.gap?.unread?.files, 3_000 - many.diff.files.length);
    const one = packDiff({ items: [large('a.ts', 9_000)], cut: false }, SHARED_DIFF_LIMITS.bytes, maskSecrets);
    assert.equal(one.gap?.state, 'not-done');
  });
});

suite('border / review of a shared diff', () => {
  const FILE = added('src/quince.ts', ['eval(quince4711);']);

  function withDiff(items: readonly ChangedFile[], more: Partial<Rules> = {}): Rules {
    return {
      share: (_org, _general, event) => ({ allowed: true, rule: 'pulls', event: sharedOf(event), diff: true }),
      loadChange: async (current) => ({ head: 'a'.repeat(40), files: { items, cut: false }, current }),
      ...more,
    };
  }

  async function finish({ acme, globex }: Pick<Awaited<ReturnType<typeof twoOrgs>>, 'acme' | 'globex'>) {
    await until('acme has the answer', async () => {
      await Promise.all([acme.runtime.advance(500), globex.runtime.advance(500)]);
      return (await recordsOf(acme, 'done')).length > 0;
    });
    return (await recordsOn(acme.disk)).find((record) => record.type === 'done') ?? assert.fail();
  }

  async function review(rules: Rules, event = eventToShare()) {
    const world = await twoOrgs(rules);
    await world.acme.general.start();
    await world.acme.general.offer(OWNER, borrowingOffer(event));
    const done = await finish(world);
    return { ...world, done, result: done.result, prompts: JSON.stringify(world.globex.model.requests) };
  }

  test('the model of the partner reads it once, without ciphertext, and no record there shows it', async () => {
    const { result, prompts, globex } = await review(withDiff([FILE, large('docs/quince.md', 9_000)]));
    assert.equal(prompts.split('eval(quince4711)').length, 2);
    assert.match(prompts, /Not shown: docs\/quince\.md/);
    assert.doesNotMatch(prompts, /lentTo|sealed/);
    assert.doesNotMatch(JSON.stringify(await recordsOn(globex.disk)), /quince/);
    const unread = { files: 1, of: 2, paths: ['docs/quince.md'] };
    assert.deepEqual(result.incomplete, { state: 'partial', cause: 'shared-size', unread });
  });

  test('a rule without `diff` reads nothing from the forge', async () => {
    const { result } = await review({ loadChange: () => assert.fail('the change is read') });
    assert.equal(result.incomplete, undefined);
  });

  test('the largest diff beside a long text fits into a record of the partner', async () => {
    const items = Array.from({ length: 100 }, (_, i) => large(`src/${i}.ts`, 60));
    const event = pullRequestEvent({ body: 'wörd '.repeat(13_000) }, { id: eventToShare().id });
    const { result, globex } = await review(withDiff(items), event);
    const size = jsonByteLength((await recordsOf(globex, 'event'))[0]);
    assert.ok(size > 200_000 && size < LIMITS.recordBytes, `${size} bytes`);
    assert.equal(result.incomplete?.state, 'partial');
  });

  test('nothing of it leaves while the exclusions are unknown', async () => {
    const change: ShareableChange = { cause: 'settings', problem: 'line 3 is no YAML' };
    const { result } = await review(withDiff([], { loadChange: async () => change }));
    assert.deepEqual(result.incomplete, { state: 'not-done', ...change });
  });

  test('the partner is not asked about a pull request that the repository excludes', async () => {
    const change: ShareableChange = { leftOut: 'reviews.drafts', because: 'it is a draft' };
    const { done, result, borders } = await review(withDiff([], { loadChange: async () => change }));
    assert.deepEqual([result.leftOut, borders.asked], ['reviews.drafts', []]);
    const forwarder = { roles: ['orchestrator'], generals: [] };
    assert.equal(findRecordProblem(done, forwarder), undefined);
    const finding = { severity: 'high', title: 'Made up', detail: '' } as const;
    const madeUp = { ...done, result: { ...result, answer: { ...result.answer, findings: [finding] } } };
    assert.notEqual(findRecordProblem(madeUp, forwarder), undefined);
  });

  test('after a kill the same task goes on, and still knows what was cut', async () => {
    const world = await twoOrgs(withDiff([FILE, large('docs/guide.md', 9_000)]));
    const answered = Promise.withResolvers<void>();
    world.globex.model.after(answered.promise);
    await world.acme.general.start();
    await world.acme.general.offer(OWNER, borrowingOffer());
    await until('acme waits for the result', () => world.borders.asked.includes('acme→globex result'));
    const acme = await borrower(world.borders, world.rules, { disk: world.acme.kill() });
    await acme.general.start();
    answered.resolve();
    const { result } = await finish({ ...world, acme });
    assert.deepEqual([result.incomplete?.cause, world.globex.model.requests.length], ['shared-size', 1]);
  });
});
