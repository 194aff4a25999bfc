import assert from 'node:assert/strict';
import { test } from 'node:test';
import MarkdownIt from 'markdown-it';
import { renderInline } from '../../../../agents/context/markdown/outgoing.ts';
import { withDetails } from '../../../../operator/notices/messages/details.ts';
import { effectKey } from '../../../../protocols/effects/effects.ts';
import { buildEventId } from '../../../../protocols/ids.ts';
import { withMasking } from '../../../../roles/effects/masking-adapters.ts';
import type { EffectAdapters } from '../../../../roles/ports/effects.ts';
import { createRedactor, maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { eventId, SLOT } from '../../../fakes/records.ts';

const OWN = 'the-value-of-a-key';
const SHA = '0123456789'.repeat(4);

test('effects / masking adapters / texts are masked, but names and the code of a commit are not', async () => {
  const written: unknown[] = [];
  const keep = (body: unknown) => {
    written.push(body);
    return { id: '1' };
  };
  const comment = {
    class: 'converging',
    list: async () => [],
    remove: async () => {},
    write: async (_target: unknown, _marker: unknown, body: unknown) => keep(body),
    rewrite: async (_target: unknown, _id: string, _marker: unknown, body: unknown) => void keep(body),
  } as const;
  const branch = {
    class: 'exact',
    create: async (_target: unknown, _marker: unknown, spec: unknown) =>
      ({ outcome: 'created', ref: keep(spec) }) as const,
  } as const;
  const adapters: EffectAdapters = withMasking({ comment, branch, notice: comment }, createRedactor([OWN]));
  const marker = { hops: 1, key: effectKey(eventId(1), SLOT) };
  const { signal } = new AbortController();
  await adapters.comment?.write({}, marker, `It is ${OWN}`, signal);
  await adapters.comment?.rewrite?.({}, '1', marker, `Now ${OWN}`, signal);
  await adapters.notice?.write({}, marker, { title: OWN, url: `https://x.example/${OWN}`, colour: 7 }, signal);
  const files = [{ path: 'a.env', text: `KEY=${OWN}` }];
  await adapters.branch?.create({}, marker, { expected: SHA, commit: { parent: SHA, message: OWN, files } }, signal);
  const hidden = '[a secret of this node]';
  assert.deepEqual(written, [
    `It is ${hidden}`,
    `Now ${hidden}`,
    { title: hidden, colour: 7 },
    { expected: SHA, commit: { parent: SHA, message: hidden, files } },
  ]);
});

test('effects / masking adapters / a secret that only the composed text shows makes no link and unpairs no backticks', async () => {
  let written = '';
  const write = async (_target: unknown, _marker: unknown, body: unknown) => {
    written = String(body);
    return { id: '1' };
  };
  const comment = { class: 'converging', list: async () => [], remove: async () => {}, write } as const;
  const marker = { hops: 1, key: effectKey(eventId(1), SLOT) };
  const adapters = withMasking({ comment }, createRedactor([]));
  for (const text of [
    '`password: "`\nand more" `<img src=x>`',
    `Bearer\n\n\n\n${'a1'.repeat(12)}(https://x.example)`,
  ]) {
    await adapters.comment?.write({}, marker, renderInline(text, maskSecrets), new AbortController().signal);
    assert.notEqual(written, renderInline(text, maskSecrets));
    assert.doesNotMatch(new MarkdownIt({ html: true }).render(written), /<img|<a /);
  }
});

test('effects / masking adapters / the details of a notice lead to an event whose id looks like a key', async () => {
  const written: unknown[] = [];
  const write = async (_target: unknown, _marker: unknown, body: unknown) => ({ id: String(written.push(body)) });
  const { notice } = withMasking(
    { notice: { class: 'converging', list: async () => [], remove: async () => {}, write } },
    createRedactor([OWN]),
  );
  const id = buildEventId('schedule', 'shop-sk-nightly-1799456400000');
  const marker = { hops: 1, key: effectKey(id, SLOT) };
  for (const url of [undefined, 'https://mesh.example'])
    await notice?.write(
      {},
      marker,
      withDetails({ title: 'Report', text: OWN, colour: 7 }, id, url),
      AbortSignal.any([]),
    );
  assert.partialDeepStrictEqual(written, [
    { text: `[a secret of this node]\nDetails: \`mindmesh explain ${id}\`` },
    { text: '[a secret of this node]', links: [{ url: `https://mesh.example/ui/events/${encodeURIComponent(id)}` }] },
  ]);
});
