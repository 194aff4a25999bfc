import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEND_DEADLINE_MS, StreamLink } from '../../../../../daemon/adapters/mesh/link.ts';
import { parsePeerId } from '../../../../../protocols/ids.ts';
import { FakeStream } from '../../../../fakes/fake-stream.ts';
import { manualRuntime, settled } from '../../../../fakes/manual-runtime.ts';

test('mesh / link / a peer that stops reading loses the link', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const peer = parsePeerId('12D3KooWAetc6V4QDNVMx1KgArBX44qA4rgpXJZ75xzhg57XsbXs');
  const stream = Object.assign(new FakeStream(peer), { writableNeedsDrain: true });
  const link = new StreamLink({ peer }, { stream: stream.asStream, log: manualRuntime().log });
  const failed = assert.rejects(link.send(Buffer.from('frame')), { code: 'peer-unreachable' });
  await settled();
  t.mock.timers.tick(SEND_DEADLINE_MS - 1);
  assert.equal(stream.status, 'open');
  t.mock.timers.tick(1);
  assert.equal(stream.status, 'closed');
  await failed;
});
