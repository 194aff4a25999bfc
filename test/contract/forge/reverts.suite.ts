import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type OpenedRevert,
  type RevertOutcome,
  type RevertRequest,
  revertChange,
} from '../../../agents/runtime/outputs/release/revert-change.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { assembleEffects } from '../../../roles/effects/assemble.ts';
import type { EffectAdapters } from '../../../roles/ports/effects.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { meshEvent } from '../../fakes/events.ts';
import { offerOf } from '../../fakes/general-node.ts';
import { countingMeter, manualRuntime, seeded } from '../../fakes/manual-runtime.ts';
import { startedNode } from '../../fakes/replica-node.ts';
import { type ForgeLab, type ForgeNode, nameBranch, openChange } from '../../support/forge-lab.ts';
import type { Files } from '../../support/github-lab/bare-repository.ts';
import { SEED } from '../../support/seeded-data.ts';
import { drawHistory, revertWithGit } from './random-history.ts';

const SIGNAL = new AbortController().signal;
const MINUTE_MS = 60_000;

export interface RevertDialect {
  readonly methods: readonly string[];
  deleteBranch(branch: string): Promise<unknown>;
  /** Adds a rule that rejects new branches of reverts. @returns a function that removes it */
  forbidBranches(): Promise<() => unknown>;
  /** Merges the base into a pull request. Absent if the forge cannot fast-forward. */
  updateBranch?(number: number): Promise<unknown>;
}

export function revertsSuite(
  lab: ForgeLab,
  { methods, deleteBranch, forbidBranches, updateBranch }: RevertDialect,
): void {
  const { repository, forge } = lab;
  const [alice, bob] = [lab.as('alice'), lab.as('bob')];
  const push = (files: Files, message?: string) => bob.push({ branch: 'main', files, ...(message && { message }) });
  const merge = (number: number, method = 'merge') => bob.merge(number, { merge_method: method as 'merge' });
  const readPull = (number: number) => forge.pullRequest({ repository, number }, SIGNAL);
  const tipOf = (branch: string) => forge.tip({ repository, branch }, SIGNAL);
  const diff = async (from: string, to: string) => (await lab.bare()).text(['diff', '--name-only', from, to]);

  /** Each call is a node without any record of the others. */
  async function revert(
    change: number | string,
    request: Partial<RevertRequest> = {},
    { node = lab, adapters = node.effects }: { node?: ForgeNode; adapters?: EffectAdapters } = {},
  ): Promise<RevertOutcome> {
    const { replica: journal, disk: tables } = await startedNode('reverter');
    const parts = { adapters, journal, tables, runtime: manualRuntime(), meter: countingMeter() };
    const { service: effects } = assembleEffects({ self: peerNamed('reverter'), tries: 1 }, parts);
    const origin = { eventId: meshEvent().id, slot: offerOf().slot, hops: 1 };
    const named = typeof change === 'number' ? { pullRequest: change } : { commit: change };
    return revertChange(
      { repository, change: named, reason: 'It breaks checkout.', at: new Date().toISOString(), ...request },
      { forge: node.forge, effects, origin, redact: maskSecrets, signal: SIGNAL },
    );
  }

  async function mergeChange(files?: Files): Promise<number> {
    const { number } = await openChange(lab, { files });
    await merge(number);
    return number;
  }

  async function assertRefused(change: number | string, expected: RegExp): Promise<void> {
    const outcome = await revert(change);
    assert.match('refusal' in outcome ? outcome.refusal : JSON.stringify(outcome), expected);
    assert.equal(await tipOf(`revert/${String(change).slice(0, 12)}`), undefined);
  }

  for (const method of methods)
    test(`reverts / ${method}: all commits are undone, and the work before and after stays`, async () => {
      const head = nameBranch();
      for (const n of [1, 2, 3])
        await alice.push({ branch: head, files: { [`${head}/${n}`]: `${n}\n` }, message: 'wip' });
      const number = await alice.openPull({ head });
      if (method !== 'fast-forward-only') await push({ [`${head}.earlier`]: 'x\n' }, 'wip');
      const before = (await tipOf('main')) ?? '';
      await merge(number, method);
      await push({ [`${head}.later`]: 'y\n' });
      const opened = openedOf(await revert(number));
      assert.equal(await diff(before, `revert/${number}`), `${head}.later`);
      const { url, state, base } = await readPull(opened.number);
      assert.deepEqual(
        [opened, state, base.ref],
        [{ url, number: opened.number, isNew: true, warnings: [] }, 'open', 'main'],
      );
    });

  test('reverts / random histories give the tree of `git revert`, and only a conflict or a pick is refused', {
    timeout: 600_000,
  }, async (t) => {
    const random = seeded(SEED);
    // A pick matters only where no merge commit marks the start of the change.
    const picked = ['last', 'earlier'].flatMap((pick) => ['squash', 'rebase'].map((method) => ({ pick, method })));
    const rounds = [...picked, ...[...methods, ...methods].map((method) => ({ pick: undefined, method }))];
    let opened = 0;
    for (const { pick, method } of rounds) {
      const head = nameBranch();
      const { start, commits, later } = drawHistory(head, random);
      const about = `SEED=${SEED}, ${method}, pick: ${pick}, ${JSON.stringify([...commits, later].map(Object.keys))}`;
      await push(start);
      const shas: string[] = [];
      for (const files of commits)
        shas.push(await alice.push({ branch: head, files, message: 'wip', at: Date.now() - 10 * MINUTE_MS }));
      const number = await alice.openPull({ head });
      if (pick !== undefined) {
        const copy = { branch: 'main', files: commits[0] ?? {}, message: 'wip', picks: shas[0] };
        await (random() < 0.5 ? alice : bob).push({ ...copy, at: Date.now() - MINUTE_MS });
      }
      if (pick === 'earlier' || (pick === undefined && method !== 'fast-forward-only' && random() < 0.5))
        await push({ [`${head}.earlier`]: 'x\n' });
      const before = (await tipOf('main')) ?? '';
      const commit = await merge(number, method);
      if (random() < 0.8) await push(later);

      const expected = await revertWithGit(await lab.bare(), before, commit);
      const outcome = await revert(number);
      if ('opened' in outcome) {
        assert.equal(await (await lab.bare()).text(['rev-parse', `revert/${number}^{tree}`]), expected, about);
        opened++;
      } else if (pick !== 'last' || method !== 'rebase') {
        assert.equal(expected, undefined, `${about}: ${outcome.refusal}`);
        assert.match(outcome.refusal, /it conflicts with a later commit/, about);
      }
    }
    t.diagnostic(`${opened} of ${rounds.length} changes were reverted`);
    assert.ok(opened > rounds.length / 2, `SEED=${SEED}: only ${opened} of ${rounds.length} changes were reverted`);
  });

  test('reverts / no branch if a deleted file would return to a directory that has moved', async () => {
    await push({ 'from/guard': 'guard\n', 'from/kept': 'kept\n' });
    const number = await mergeChange({ 'from/guard': null });
    await push({ 'from/kept': null, 'to/kept': 'kept\n' });
    await assertRefused(number, /conflicts with a later commit in to\/guard\./);
  });

  test('reverts / no branch for a file whose name is not UTF-8', async () => {
    // Git unquotes the name.
    const commit = await push({ '"caf\\351.js"': 'x\n' });
    await assertRefused(commit, /the name of caf\uFFFD\.js is not UTF-8\. Revert it manually\.$/);
    await push({ '"caf\\351.js"': null });
  });

  test('reverts / a failure of git is a refusal with its fix, and an outage is left to the task', async () => {
    const number = await mergeChange();
    const failWith = (problem: string) => {
      const create = () => Promise.reject(new MeshError('git-failed', { what: 'fetch', problem }));
      return revert(number, {}, { adapters: { ...lab.effects, branch: { class: 'exact', create } } });
    };
    assert.match(JSON.stringify(await failWith('spawn git ENOENT')), /"refusal".*ENOENT\. Check that git is installed/);
    await assert.rejects(failWith('Connection refused'), { code: 'git-failed' });
  });

  test('reverts / the pull request below a stacked one stays', async () => {
    const [lower, head] = [await openChange(lab), nameBranch()];
    await alice.push({ branch: head, from: lower.head, files: { [`${head}.txt`]: 'x\n' } });
    const number = await alice.openPull({ head });
    await push({ [`${head}.earlier`]: 'x\n' });
    const before = await merge(lower.number, 'rebase');
    await merge(number, 'squash');
    openedOf(await revert(number));
    assert.equal(await diff(before, `revert/${number}`), '');
  });

  if (updateBranch !== undefined)
    test('reverts / a fast-forward after the base was merged into the pull request keeps the work of the base', async () => {
      const { number, head } = await openChange(lab);
      const before = await push({ [`${head}.earlier`]: 'x\n' });
      await updateBranch(number);
      await merge(number, 'fast-forward-only');
      openedOf(await revert(number));
      assert.equal(await diff(before, `revert/${number}`), '');
    });

  test('reverts / a pushed commit with a rename, a mode, a link, binary data and a file that became a directory', async () => {
    const before = await push({ old: 'moved\n', tool: 'x\n', image: Buffer.from([0, 255, 1]), place: 'file\n' });
    const moved = { old: null, new: 'moved\n', place: null, 'place/inner': 'inner\n', link: { linksTo: 'tool' } };
    const commit = await push({ ...moved, tool: { executable: 'x\n' }, image: Buffer.from([0, 254]) });
    openedOf(await revert(commit.slice(0, 7)));
    assert.equal(await diff(before, `revert/${commit.slice(0, 12)}`), '');
  });

  test('reverts / a merge commit stands for its pull request, and a migration is a warning', async () => {
    const { number } = await openChange(lab, { files: { 'db/migrations/7_drop.sql': 'DROP TABLE a;\n' } });
    const opened = openedOf(await revert(await merge(number)));
    const { head, body } = await readPull(opened.number);
    assert.equal(head.ref, `revert/${number}`);
    assert.match(opened.warnings.join(), /^The change added the migration `db\/migrations\/7_drop\.sql`\./);
    assert.ok(body.includes(`**Warning:** ${opened.warnings[0]}`));
  });

  for (const [id, later, expected] of [
    ['changed', { edited: 'later\n' }, /conflicts with a later commit in changed\/edited\. Revert it manually\.$/],
    ['moved', { added: null, moved: 'added\n' }, /conflicts with a later commit in moved\/moved\./],
    ['replaced', { 'removed/inner': 'x\n' }, /conflicts with a later commit in replaced\/removed\./],
    ['undone', { edited: 'before\n', added: null, removed: 'removed\n' }, /it is already reverted/],
  ] as const)
    test(`reverts / no branch for a change whose files were ${id} since`, async () => {
      const below = (files: Files) =>
        Object.fromEntries(Object.entries(files).map(([path, file]) => [`${id}/${path}`, file]));
      await push(below({ edited: 'before\n', removed: 'removed\n' }));
      const number = await mergeChange(below({ edited: 'after\n', added: 'added\n', removed: null }));
      await push(below(later));
      await assertRefused(number, expected);
    });

  /** The change sets `image`, and later commits set `replicas`. */
  const values = (image: string, replicas: number, rest = 'last: é') =>
    `\uFEFFimage: ${image}\r\nname: shop\nport: 80\r\nreplicas: ${replicas}\r\n${rest}`;

  test('reverts / later edits of other lines stay byte for byte, also in a moved file, and a repeat is the same commit', async () => {
    const rest = 'key: a line that makes git recognize the file after its move\n'.repeat(5);
    await push({ 'lines/values': values('v1', 1), 'lines/old': values('v1', 1, rest) });
    const number = await mergeChange({
      'lines/values': values('v2', 1),
      'lines/old': values('v2', 1, rest),
      'lines/added': 'x\n',
    });
    await push({
      'lines/values': { executable: values('v2', 3) },
      'lines/old': null,
      'lines/new': values('v2', 3, rest),
    });
    const [branch, at] = [`revert/${number}`, '2026-11-21T10:00:00Z'];
    const crash = { class: 'exact', create: () => Promise.reject(new Error('crash')) } as const;
    await assert.rejects(revert(number, { at }, { adapters: { ...lab.effects, 'pull-request': crash } }), /crash/);
    const first = await tipOf(branch);
    await deleteBranch(branch);
    openedOf(await revert(number, { at }, { node: lab.peer }));
    assert.equal(await tipOf(branch), first);
    const bare = await lab.bare();
    assert.equal(await diff('main', branch), 'lines/added\nlines/new\nlines/values');
    assert.equal(await bare.textOf(branch, 'lines/values'), values('v1', 3));
    assert.equal(await bare.textOf(branch, 'lines/new'), values('v1', 3, rest));
    assert.match(await bare.text(['ls-tree', branch, 'lines/values']), /^100755 /);
  });

  for (const [id, rest, later, expected] of [
    ['already reverted', Buffer.from('x'), 'v1', /it is already reverted/],
    ['not UTF-8', Buffer.from('é', 'latin1'), 'v2', /which is not UTF-8\. Revert it manually\.$/],
    ['too large', Buffer.alloc(4 * 2 ** 20, 'x'), 'v2', /exceed 4194304 bytes\. Revert it manually\.$/],
  ] as const)
    test(`reverts / no branch if a file with later edits of other lines is ${id}`, async () => {
      const path = nameBranch();
      const write = (image: string, replicas: number) =>
        push({ [path]: Buffer.concat([Buffer.from(values(image, replicas)), rest]) });
      await write('v1', 1);
      const commit = await write('v2', 1);
      await write(later, 3);
      await assertRefused(commit, expected);
    });

  test('reverts / no branch if the forge forbids it, and the refusal names the branch', async (t) => {
    const number = await mergeChange();
    t.after(await forbidBranches());
    await assertRefused(number, new RegExp(`revert/${number}\\b.*(bypass list|branch protection rules)\\.$`));
  });

  test('reverts / no branch for a change that is not merged, or whose branch no longer exists', async () => {
    const { number, sha, head: base } = await openChange(lab);
    await assertRefused(number, /^#\d+ is not merged/);
    await assertRefused(sha, /is not on the default branch/);
    await assertRefused(99_999, /^Cannot revert the change: /);
    const head = nameBranch();
    await alice.push({ branch: head, from: base, files: { [`${head}.txt`]: 'x\n' } });
    const inner = await alice.openPull({ head, base });
    await merge(inner);
    await alice.editPull(number, { state: 'closed' });
    await deleteBranch(base);
    await assertRefused(inner, /which no longer exists/);
  });

  test('reverts / the refusal names the setting that is disabled', async () => {
    const outcome = await revert(1, {}, { adapters: {} });
    assert.match('refusal' in outcome ? outcome.refusal : '', /`effects\.pullRequests: on`/);
  });

  test('reverts / two nodes at once open one pull request, and both return it (E1)', async () => {
    const number = await mergeChange();
    const both = await Promise.all([
      revert(number, { at: '2026-11-21T10:00:00Z' }),
      revert(number, {}, { node: lab.peer }),
    ]);
    const [first, second] = both.map(openedOf);
    assert.equal(first?.url, second?.url);
    assert.deepEqual(openedOf(await revert(number)), { ...first, isNew: false });
    const own = (await forge.ownIssues?.({ repository }, SIGNAL)) ?? [];
    assert.equal(
      own.filter(({ title, state }) => title.startsWith(`Revert #${number}:`) && state === 'open').length,
      1,
    );
  });

  test('reverts / a repeat after a crash uses the branch, although the base has moved (E1)', async () => {
    const number = await mergeChange();
    const crash = { class: 'exact', create: () => Promise.reject(new Error('crash')) } as const;
    await assert.rejects(revert(number, {}, { adapters: { ...lab.effects, 'pull-request': crash } }), /crash/);
    const tip = await tipOf(`revert/${number}`);
    await push({ [`after-${number}`]: 'x\n' });
    const opened = openedOf(await revert(number, {}, { node: lab.peer }));
    assert.equal((await readPull(opened.number)).head.sha, tip);
  });

  test('reverts / a revert that was closed or merged is not opened again', async () => {
    for (const isMerged of [false, true]) {
      const number = await mergeChange();
      const opened = openedOf(await revert(number));
      await (isMerged ? merge(opened.number) : alice.editPull(opened.number, { state: 'closed' }));
      await deleteBranch(`revert/${number}`);
      await assertRefused(number, new RegExp(`${isMerged ? 'is already reverted by' : 'reopen'} ${opened.url}\\.$`));
    }
  });

  test('reverts / the reason reaches only a private repository, defused and masked (T7, T10)', async () => {
    const token = `ghp_${'a1B2'.repeat(9)}`;
    const request = { reason: `Pod web-1 has ${token}, @alice. Fixes #1 [skip ci]`, link: 'https://chat.example/t/1' };
    const publish = async () => {
      const { title, body, head } = await readPull(openedOf(await revert(await mergeChange(), request)).number);
      return [title, body, await (await lab.bare()).text(['log', '-1', '--format=%B', head.ref])].join('\n');
    };
    assert.doesNotMatch(await publish(), /web-1|chat\.example/);
    await alice.request('PATCH /repos/{owner}/{repo}', { private: true });
    const text = await publish();
    assert.match(text, /Pod web-1 .*https:\/\/chat\.example\/t\/1/s);
    assert.doesNotMatch(text, new RegExp(`${token}|@alice|Fixes #1|\\[skip ci`));
  });

  test('reverts / a change of 1 200 files is undone whole', async () => {
    const write = (text: string) =>
      Object.fromEntries(Array.from({ length: 1_200 }, (_, i) => [`many/${i}`, `${text} ${i}\n`]));
    const before = await push(write('before'));
    const commit = await push(write('after'));
    openedOf(await revert(commit));
    assert.equal(await diff(before, `revert/${commit.slice(0, 12)}`), '');
  });
}

function openedOf(outcome: RevertOutcome): OpenedRevert {
  return 'opened' in outcome ? outcome.opened : assert.fail(outcome.refusal);
}
