import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hashAct } from '../../../../../roles/aggregator/github/act-hash.ts';
import { exampleWebhooks } from '../../../../support/github.ts';

const INSTALLATION = { id: 5, node_id: 'MDIzOkludGVncmF0aW9uSW5zdGFsbGF0aW9uNQ==' };

function hashOf(event: string, payload: object, space?: string): string {
  const body = Buffer.from(JSON.stringify(payload, null, space));
  return hashAct(event, body, JSON.parse(body.toString()));
}

test('aggregator / act hash / each event has a hash of its own, which does not depend on an App’s installation', () => {
  const hashes = new Map<string, string>();
  for (const { event, payload } of exampleWebhooks()) {
    const { installation: _, ...plain } = Object(payload);
    const own = hashOf(event, plain);
    assert.equal(hashOf(event, { ...plain, installation: INSTALLATION }), own, event);
    assert.equal(hashes.get(own) ?? JSON.stringify(plain), JSON.stringify(plain));
    hashes.set(own, JSON.stringify(plain));
  }
  assert.ok(hashes.size > 100);
});

const PAYLOAD = { action: 'opened', issue: { title: 'Übel 💥' } };
const SAME: readonly { id: string; plain: object; byApp: object; space?: string }[] = [
  { id: 'comes first', plain: PAYLOAD, byApp: { installation: INSTALLATION, ...PAYLOAD } },
  {
    id: 'is in the middle',
    plain: PAYLOAD,
    byApp: { action: 'opened', installation: INSTALLATION, issue: PAYLOAD.issue },
  },
  { id: 'has spaces around it', plain: PAYLOAD, byApp: { ...PAYLOAD, installation: INSTALLATION }, space: '  ' },
  {
    id: 'is next to another field of that name',
    plain: { ...PAYLOAD, app: { installation: 7 } },
    byApp: { ...PAYLOAD, app: { installation: 7 }, installation: INSTALLATION },
  },
  {
    id: 'is next to a field with a brace in a text',
    plain: { ...PAYLOAD, app: { installation: { name: '}' } } },
    byApp: { installation: INSTALLATION, ...PAYLOAD, app: { installation: { name: '}' } } },
  },
  {
    id: 'is next to a text with that name',
    plain: { ...PAYLOAD, body: '"installation":{}' },
    byApp: { ...PAYLOAD, body: '"installation":{}', installation: INSTALLATION },
  },
  {
    id: 'is next to a similar word',
    plain: { ...PAYLOAD, type: 'installation' },
    byApp: { ...PAYLOAD, type: 'installation', installation: INSTALLATION },
  },
];
for (const { id, plain, byApp, space } of SAME) {
  test(`aggregator / act hash / the act is the same if the installation ${id}`, () => {
    assert.equal(hashOf('issues', byApp, space), hashOf('issues', plain, space));
    assert.notEqual(hashOf('issues', { ...byApp, more: 1 }, space), hashOf('issues', plain, space));
    assert.notEqual(hashOf('issue', plain, space), hashOf('issues', plain, space));
  });
}
