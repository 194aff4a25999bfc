import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { serveEditors } from '../../../../../daemon/adapters/mesh/editors.ts';
import { encodeEditorFrame } from '../../../../../protocols/wire/editor.ts';
import type { Link, LinkHandler } from '../../../../../roles/ports/mesh/links.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { runNamed } from '../../../../fakes/runs.ts';
import { waitFor } from '../../../../support/wait-for.ts';

test('mesh / editors / closes an editor that opens after the requesting node has left', async () => {
  const peer = peerNamed('asker');
  const editor = new PassThrough();
  let accept: ((link: Link) => LinkHandler) | undefined;
  const serve = (_protocol: string, accepted: typeof accept) => {
    accept = accepted;
  };
  serveEditors({ mesh: { serve }, log: manualRuntime().log }, async () => ({ password: 'sesame', stream: editor }));
  const send = () => Promise.reject(new Error('the link closed'));
  const handler = accept?.({ peer, send, close: () => undefined });
  await handler?.frame(encodeEditorFrame({ type: 'open', run: runNamed('edited'), attempt: 1 }));
  await waitFor('the editor to be closed', () => editor.destroyed);
});
