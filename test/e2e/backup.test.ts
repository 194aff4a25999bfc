import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import type { ExplainView, StatusView } from '../../protocols/api/operator.ts';
import { postWebhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const SETTLE_MS = 60_000;

const worker = await OrgNode.create({ after }, 'worker');
const aggregator = await OrgNode.create({ after }, 'aggregator', {
  node: { roles: ['aggregator'] },
  mesh: { join: [`127.0.0.1:${worker.ports.mesh}`] },
});
const pathOf = (name: string) => join(aggregator.dir, name);

async function json<T>(node: OrgNode, ...args: string[]): Promise<T> {
  const { code, text } = await node.cli(...args, '-o', 'json');
  assert.equal(code, 0, text);
  return JSON.parse(text);
}

/** Posts an issue, and returns its event id and payload once the worker has finished it. */
async function openIssue(number: number, body = ''): Promise<{ id: string; sent: string }> {
  const issue = { number, title: 'Broken', body, user: { login: 'ann' } };
  const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
  const [url, secret] = [`http://127.0.0.1:${aggregator.ports.hooks}`, readFileSync(pathOf('hook-secret'), 'utf8')];
  const { status, delivery } = await postWebhook(url, secret, { event: 'issues', payload });
  assert.equal(status, 202);
  await awaitDone(worker, `github:${delivery}`);
  return { id: `github:${delivery}`, sent: JSON.stringify(payload) };
}

async function awaitDone(node: OrgNode, id: string): Promise<void> {
  const probe = async () => (await json<ExplainView>(node, 'explain', id)).settled;
  assert.equal((await waitFor(`${id} to end`, probe, SETTLE_MS)).outcome, 'done');
}

describe('backup and restore of a node with a peer', () => {
  /** Its body is too large for its record. */
  let long = { id: '', sent: '' };

  before(async () => {
    await worker.configure({
      node: { roles: ['orchestrator', 'general'] },
      mesh: { join: [`127.0.0.1:${aggregator.ports.mesh}`] },
    });
    await worker.start();
    await aggregator.start();
    long = await openIssue(1, 'b'.repeat(70_000));
  });

  it('e2e / events body / any node shows the original body of a shortened event, byte for byte', async () => {
    assert.deepEqual((await json<ExplainView>(worker, 'explain', long.id)).truncated, ['issue.body']);
    const { text } = await waitFor('the worker to pull it', async () => {
      const shown = await worker.cli('events', 'body', long.id);
      return shown.code === 0 ? shown : undefined;
    });
    assert.equal(text, long.sent);
    assert.equal((await aggregator.cli('events', 'body', (await openIssue(2)).id)).code, 3);
  });

  it('e2e / backup / reports its node and size, and leaves no partial file', async () => {
    const view = await json<{ peer: string; bytes: number }>(aggregator, 'backup', 'whole.gz', '--with-keys');
    const { peer } = await json<StatusView>(aggregator, 'status');
    assert.deepEqual([view.peer, view.bytes], [peer, statSync(pathOf('whole.gz')).size]);
    assert.ok(!readdirSync(aggregator.dir).some((name) => name.endsWith('.part')));
  });

  it('e2e / restore / a truncated or changed file is refused, and no directory is created', async () => {
    const whole = readFileSync(pathOf('whole.gz'));
    const middle = Math.floor(whole.length / 2);
    for (const bytes of [whole.subarray(0, middle), corrupt(whole, middle), Buffer.alloc(0)]) {
      writeFileSync(pathOf('damaged.gz'), bytes);
      const { code, text } = await aggregator.cli('restore', 'damaged.gz', '--data-dir', pathOf('nowhere'));
      assert.deepEqual([code, existsSync(pathOf('nowhere'))], [1, false]);
      assert.match(text, /is damaged/);
    }
  });

  it('e2e / restore / a directory that is not empty is refused', async () => {
    const { code, text } = await aggregator.cli('restore', 'whole.gz', '--data-dir', join(worker.dir, 'data'));
    assert.equal(code, 1);
    assert.match(text, /is not empty/);
  });

  it('e2e / restore / says that without the key the node would be a new peer', async () => {
    await json(aggregator, 'backup', 'plain.gz');
    assert.match(await aggregator.text('restore', 'plain.gz', '--data-dir', pathOf('stranger')), /new peer/);
    assert.ok(!existsSync(pathOf('stranger/node.key')));
    await json(aggregator, 'check', '--data-dir', pathOf('stranger'));
  });

  it('e2e / restore / the node regains from its peer what it acknowledged after the backup', async () => {
    const later = await openIssue(3);
    await aggregator.stop();
    rmSync(pathOf('data'), { recursive: true });
    await json(aggregator, 'restore', 'whole.gz');
    await aggregator.start();
    for (const { id } of [long, later]) await awaitDone(aggregator, id);
    assert.equal(await aggregator.text('events', 'body', long.id), long.sent);
    await openIssue(4);
    // The worker learns from a presence that the aggregator is back, which may arrive after its events.
    for (const node of [aggregator, worker]) {
      await waitFor('a status without errors', async () => {
        const { concerns } = await json<StatusView>(node, 'status');
        assert.deepEqual(
          concerns.filter(({ level }) => level === 'error'),
          [],
        );
        return true;
      });
    }
  });

  it('e2e / check / --rebuild rebuilds the tables of a stopped node, and is refused while it runs', async () => {
    assert.match(await worker.text('check', '--rebuild'), /in use/);
    await worker.stop();
    const report = await json<Record<string, unknown>>(worker, 'check', '--rebuild');
    assert.deepEqual([report.rebuilt, report.problems, report.behind], [report.records, [], []]);
    await worker.start();
    await awaitDone(worker, long.id);
  });
});

/** Flips a bit at `offset` or later. Some flips only point a back-reference at equal bytes, and change no content. */
function corrupt(gzipped: Buffer, offset: number): Buffer {
  const changed = Buffer.from(gzipped);
  changed.writeUInt8(changed.readUInt8(offset) ^ 1, offset);
  try {
    gunzipSync(changed);
  } catch {
    return changed;
  }
  return corrupt(gzipped, offset + 1);
}
