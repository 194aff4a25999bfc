import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listOverrideCommands } from '../../../agents/review/overrides/override.ts';
import { createOverrideReader } from '../../../agents/review/overrides/read-facts.ts';
import { withRemarkMarker } from '../../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { parseRepositoryName } from '../../../protocols/repositories/repository-name.ts';
import { NORMALIZERS } from '../../../roles/aggregator/normalize.ts';
import { derivePolledId } from '../../../roles/aggregator/poll/act-matcher.ts';
import { findCommands } from '../../../roles/policy/commands.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { startedNode } from '../../fakes/replica-node.ts';
import { type ForgeLab, openChange } from '../../support/forge-lab.ts';
import { waitFor } from '../../support/wait-for.ts';
import { MARKER } from '../exact.suite.ts';

const SIGNAL = new AbortController().signal;

export function overridesSuite(lab: ForgeLab): void {
  const { repository, forge, threads, effects } = lab;

  /** Returns the comments with an override as a poll reports them, oldest first. */
  async function pollOverrides(number: number): Promise<MeshEvent[]> {
    const feed = await lab.openFeed(repository);
    const thread = await feed.readThread({ number, isPull: true, updatedAt: 0 }, SIGNAL);
    const options = { org: 'acme', host: parseRepositoryName(repository).host, receivedAt: Date.now() };
    const events: MeshEvent[] = [];
    for (const act of (await thread.readTimeline(thread.createdAt)).items) {
      const { name, payload } = await act.describe();
      const result = NORMALIZERS[feed.source](name, derivePolledId(feed.source, repository, act.id), payload, options);
      if (result.status === 'event' && listOverrideCommands(result.event).length > 0) events.push(result.event);
    }
    return events;
  }

  test('a node without records finds the head, the finding or the thread that a comment refers to', async () => {
    const { at, sha } = await openChange(lab, { files: { 'src/a.ts': 'one\n2\nthree\n' } });
    const copy = { path: 'src/a.ts', line: 3, body: withRemarkMarker('Mine.', MARKER, 'abcdef') };
    await lab.as('mallory').review(at.number, { event: 'COMMENT', body: 'See.', comments: [copy] });
    const remark = { path: 'src/a.ts', line: 2, text: 'Why?', remark: '1a2b3c' };
    await effects.review.write(at, MARKER, { sha, text: 'See.', comments: [remark] }, SIGNAL);
    for (const { id, line } of (await forge.reviewComments(at, SIGNAL)).items)
      await lab.as('bob').reply(at.number, Number(id), `/mindmesh override line ${line}`);
    for (const args of [`${sha.slice(0, 12)} head`, 'F-1a2b3c ours', 'F-abcdef copied'])
      await lab.as('bob').comment(at.number, `/mindmesh override ${args}`);

    const { replica: journal, disk: tables } = await startedNode('reader');
    const read = createOverrideReader({ forge, threads, journal, tables, redact: maskSecrets });
    const found: Record<string, unknown> = {};
    for (const event of await pollOverrides(at.number)) {
      const { base, head, thread, findings, commits } = (await read(event, SIGNAL)) ?? assert.fail('no facts');
      assert.deepEqual([base, head], ['main', sha]);
      found[findCommands(event, 'override')[0]?.reason ?? ''] = thread ?? commits ?? findings;
    }
    assert.deepEqual(found, {
      'line 2': { remark: '1a2b3c' },
      'line 3': { remark: undefined },
      head: { sharedDigits: 0, cut: false },
      ours: ['1a2b3c'],
      copied: [],
    });
  });

  test('a pull request names who has pushed to it, also before a later push of its author', async () => {
    const { at, head } = await openChange(lab);
    for (const login of ['bob', 'alice'] as const) {
      const sha = await lab.as(login).push({ branch: head, files: { [`${login}.txt`]: 'more\n' } });
      await waitFor('the head', async () => (await forge.pullRequest(at, SIGNAL)).head.sha === sha, 30_000);
      await waitFor('its record', async () => (await forge.pushers?.(at, SIGNAL))?.cut === false, 30_000);
    }
    assert.deepEqual(new Set((await forge.pushers?.(at, SIGNAL))?.items), new Set(['alice', 'bob']));
  });

  test('a push to a closed pull request is not attributed to the author who reopens it', async () => {
    const { at, head, number } = await openChange(lab);
    const bob = lab.as('bob');
    const set = (state: string) =>
      lab.as('alice').request('PATCH /repos/{owner}/{repo}/pulls/{pull_number}', { pull_number: number, state });
    await set('closed');
    await bob.push({ branch: head, files: { 'closed.txt': 'more\n' } });
    await set('open');
    const namesAnother = async () => {
      const { items, cut } = (await forge.pushers?.(at, SIGNAL)) ?? assert.fail('no pushers');
      const isNamed = items.some((login) => login !== 'alice');
      // GitHub records a push a moment after it.
      assert.ok(isNamed || cut, 'the list claims to be complete');
      return isNamed;
    };
    await waitFor('its record', namesAnother, 30_000);
  });

  test('a merged pull request keeps its head when its branch moves on', async () => {
    const { at, head, number, sha } = await openChange(lab, { files: { 'hotfix.txt': 'fix\n' } });
    await lab.as('bob').merge(number);
    await lab.as('alice').push({ branch: head, files: { 'later.txt': 'more\n' } });
    const thread = await (await lab.openFeed(repository)).readThread({ number, isPull: true, updatedAt: 0 }, SIGNAL);
    assert.deepEqual([(await forge.pullRequest(at, SIGNAL)).head.sha, thread.state.pull?.head], [sha, sha]);
  });

  test('a pull request has the times of its last force push and change of base, not of an added commit', async () => {
    const { at, head, number } = await openChange(lab);
    const alice = lab.as('alice');
    const readRewrites = async () => (await forge.rewrites?.(at, SIGNAL)) ?? assert.fail('no history');
    const since = Math.floor(Date.now() / 1_000) * 1_000;
    await alice.push({ branch: head, files: { 'more.txt': 'more\n' } });
    await waitFor('both commits', async () => (await forge.commits(at, SIGNAL)).items.length === 2, 30_000);
    assert.deepEqual(await readRewrites(), { baseChangedAt: undefined, forcePushedAt: undefined });

    await alice.forcePush({ branch: head, to: `${head}~1` });
    await waitFor('the force push', async () => ((await readRewrites()).forcePushedAt ?? 0) >= since, 30_000);
    const base = `${head}-base`;
    await alice.push({ branch: base, files: { 'base.txt': 'base\n' } });
    await alice.request('PATCH /repos/{owner}/{repo}/pulls/{pull_number}', { pull_number: number, base });
    await waitFor('the new base', async () => ((await readRewrites()).baseChangedAt ?? 0) >= since, 30_000);
  });
}
