import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACTION_PAYLOAD_BYTES } from '../../../../../protocols/records/agent-records.ts';
import { buildActionRecord } from '../../../../../roles/general/workflow/actions.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';

const event = pullRequestEvent();
const general = { name: 'security-general', specialisations: [], concurrency: 1, capacity: 1 };
const assignment = { eventId: event.id, slot: 'security-general' as never, attempt: 1, isRepeat: false };
const context = { general, event, assignment, signal: new AbortController().signal };
const options = { at: 1.5, redact: maskSecrets };

const recorded = (payload: Record<string, unknown>, name = 'tool-1-0') =>
  buildActionRecord({ type: 'tool', name, payload }, context, options) ?? assert.fail();

test('general / actions / a record names the agent, the action and the person behind it, without secrets', () => {
  const { agentType, actionType, actor, conversationId, at, payload } = recorded({
    text: 'token ghp_0123456789abcdefghijABCDEFGHIJ012345',
    password: 'short',
  });
  assert.deepEqual(
    [agentType, actionType, actor, conversationId, at],
    ['security-general', 'tool', 'octocat', 'acme/app#7', 2],
  );
  assert.deepEqual(payload, { text: 'token [a GitHub token]', password: '[a field named as a secret]' });
});

test('general / actions / the same action has the same id, a different one has another', () => {
  assert.equal(recorded({ a: 1 }).actionId, recorded({ a: 2 }).actionId);
  assert.notEqual(recorded({}).actionId, recorded({}, 'tool-1-1').actionId);
});

for (const [what, text] of Object.entries({ text: 'x', 'text of four bytes': '🦀', 'control characters': '\u0001' })) {
  test(`general / actions / a payload of any size fits a record: ${what}`, () => {
    const payload = { long: text.repeat(200_000), list: Array.from({ length: 2_000 }, () => text.repeat(50)) };
    assert.ok(Buffer.byteLength(JSON.stringify(recorded(payload).payload)) <= ACTION_PAYLOAD_BYTES);
  });
}

test('general / actions / work outside the log leaves no record', () => {
  const { assignment: _, ...direct } = context;
  assert.equal(buildActionRecord({ type: 'tool', name: 'x', payload: {} }, direct, options), undefined);
});
