import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KINDS } from '../../../../../protocols/events/event-constants.ts';
import { SharedEventSchema } from '../../../../../protocols/orgs/border.ts';
import { createSampleEvent } from '../../../../../roles/policy/orgs/sample-event.ts';
import { toSharedEvent } from '../../../../../roles/policy/orgs/shared-event.ts';
import { SHARED_PARTS, type SharedPart } from '../../../../../roles/policy/orgs/shared-parts.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { pullRequestEvent, pushEvent } from '../../../../fakes/events.ts';

const NOW = 1_700_000_000_000;

/** Texts that each part may add, by the names of their fields. */
const TEXTS: Readonly<Record<SharedPart, RegExp>> = {
  text: /^\((body|message|summary|description)\)$/,
  details: /^\((type|action|state|status|conclusion|ref|branch|labels|tag|environment|defaultBranch)\)$/,
  files: /^\((path|added|removed|modified)\)$/,
  facts: /^\((facts|labels)\)$/,
  links: /^\(url\)$/,
  ids: /^(\((id|sha|headSha|before|after|fingerprint|repository)\)|acme\/app#1)$/,
  people: /^\((author|reviewers)\)$/,
};
const ALWAYS = /^(|\((title|name)\)|mindmesh\.shared\.\w+|event-[0-9a-f]{16}|2023-11-14T22:13:20\.000Z)$/;

function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

for (const parts of [[], ...SHARED_PARTS.map((part) => [part]), [...SHARED_PARTS]]) {
  test(`policy / orgs / shared event / with ${parts.join(', ') || 'no fields'}, nothing else leaves`, () => {
    const seen = new Set<SharedPart>();
    for (const kind of KINDS) {
      const event = createSampleEvent({ kind, repository: 'acme/app', labels: [], private: false }, NOW);
      const shared = toSharedEvent(event, parts, maskSecrets);
      assert.deepEqual(SharedEventSchema.parse(shared), shared);
      for (const text of textsIn({ ...shared, kind: '' }).filter((each) => !ALWAYS.test(each))) {
        const part = parts.find((each) => TEXTS[each].test(text));
        assert.ok(part, `${text} of ${kind} leaves`);
        seen.add(part);
      }
    }
    assert.deepEqual([...seen].sort(), [...parts].sort());
  });
}

test('policy / orgs / shared event / by default only title, kind, severity and time', () => {
  const shared = toSharedEvent(pullRequestEvent({}, { severity: 'high' }), [], maskSecrets);
  const { title, ...rest } = shared.data.pullRequest ?? {};
  assert.deepEqual([shared.kind, shared.severity, shared.time], ['pr_created', 'high', '2026-01-02T03:04:05Z']);
  assert.equal(title, 'Read the limit of a page from its configuration');
  assert.deepEqual(new Set(textsIn(rest)), new Set(['']));
  assert.deepEqual(toSharedEvent(pushEvent(), [], maskSecrets).data, {});
});

test('policy / orgs / shared event / secrets are masked, also in names and titles', () => {
  const title = 'password = hunter2hunter2';
  const event = pullRequestEvent({ title, body: title });
  const withFacts = { ...event, data: { ...event.data, facts: { apiToken: 'plain', note: title } } };
  const shared = JSON.stringify(toSharedEvent(withFacts, [...SHARED_PARTS], maskSecrets));
  assert.doesNotMatch(shared, /hunter2|plain/);
});

test('policy / orgs / shared event / no list of fields copies a diff', () => {
  const event = pullRequestEvent();
  const withDiff = { ...event, data: { ...event.data, diff: { files: [], isCut: true } } };
  assert.equal(toSharedEvent(withDiff, [...SHARED_PARTS], maskSecrets).data.diff, undefined);
});

test('policy / orgs / shared event / a hidden subject differs for each event, and is the same at a retry', () => {
  const events = [pullRequestEvent(), pullRequestEvent(), pullRequestEvent({}, { id: pushEvent().id })];
  const [first, again, other] = events.map((event) => toSharedEvent(event, [], maskSecrets).subject);
  assert.equal(first, again);
  assert.notEqual(first, other);
});
