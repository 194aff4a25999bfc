import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replicateArtifacts } from '../../../../../agents/runs/controller/replicate-artifacts.ts';
import type { BlobName } from '../../../../../protocols/blob.ts';
import { computeBlobName } from '../../../../../protocols/blob-name.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import type { CommittedRecord } from '../../../../../roles/ports/store/journal.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { ulidOf } from '../../../../fakes/manual-runtime.ts';
import { runEndedRecord, runRequestedRecord } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';
import { waitFor } from '../../../../support/wait-for.ts';

test('runs / artifacts / artifacts from other nodes of the cluster are copied, even if some are missing', async () => {
  const [gone, output, patch] = ['gone', 'output', 'patch'].map((text) => computeBlobName(Buffer.from(text)));
  const { replica, disk: tables, runtime } = await startedNode('me');
  for (const seq of [1, 2, 3]) await replica.append(runRequestedRecord(seq, { cluster: 'here' }));
  await replica.append(runRequestedRecord(4, { cluster: 'elsewhere' }));
  const asked: BlobName[] = [];
  let tell: (entries: readonly CommittedRecord[]) => void = () => {};
  const journal = {
    read: async () => undefined,
    onCommit: (listener: typeof tell) => {
      tell = listener;
    },
  };
  const blobs = {
    get: async (blob: BlobName) => {
      asked.push(blob);
      if (blob === gone) throw new MeshError('blob-missing', { blob });
      return Buffer.alloc(0);
    },
  };
  replicateArtifacts('here', { journal, tables, blobs, runtime });
  const entry = (seq: number, fields: object, own = false): CommittedRecord => ({
    own,
    position: { origin: peerNamed('other'), epoch: ulidOf(0, () => 0), seq },
    decoded: { ok: true, record: runEndedRecord(seq, fields) },
  });
  tell([entry(1, { output: gone }), entry(2, { patch }, true), entry(4, { patch }), entry(3, { output, patch })]);
  await waitFor('all to be asked for', () => asked.length === 3);
  assert.deepEqual(asked, [gone, output, patch]);
});

test('runs / artifacts / artifacts are copied even if the end arrives before the request', async () => {
  const output = computeBlobName(Buffer.from('output'));
  const { replica, disk: tables, runtime } = await startedNode('me');
  const asked: BlobName[] = [];
  const get = async (blob: BlobName) => {
    asked.push(blob);
    return Buffer.alloc(0);
  };
  replicateArtifacts('here', { journal: replica, tables, blobs: { get }, runtime });
  for (const [seq, cluster] of [
    [1, 'elsewhere'],
    [2, 'here'],
  ] as const) {
    await replica.append(runEndedRecord(seq, { output }));
    await replica.append(runRequestedRecord(seq, { cluster }));
  }
  await waitFor('it to be asked for', () => asked.length > 0);
  assert.deepEqual(asked, [output]);
});
