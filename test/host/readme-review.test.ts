import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startRig } from '../e2e/review-command/rig.ts';
import { readPage } from '../journeys/manual.ts';
import { blocksOf, missingLines } from './readme-text.ts';

test('host / README / mindmesh review prints what the page shows', async (t) => {
  const rig = await startRig(t);
  const withOptions = (options: string) =>
    `\n\n\n\nconst SHIPPING_CENTS = 490;\nconst agent = new Agent({ ${options} });\n\ncharge();\n`;
  rig.commit({ 'src/payments.js': withOptions('keepAlive: true') });
  rig.write({ 'src/payments.js': withOptions('keepAlive: true, rejectUnauthorized: false') });
  const [, section = ''] = readPage('docs/review-command.md').split('## Try it without a key\n');
  const [transcript = ''] = blocksOf(section).transcripts;
  assert.match(transcript, /^Fixed rules found/);
  assert.deepEqual(missingLines(transcript, (await rig.review([], { env: rig.bare })).out), []);
});
