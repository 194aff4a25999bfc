import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listOwnParagraphs } from '../../../../../roles/text/markdown/own-paragraphs.ts';

test('text / own paragraphs / a paragraph counts although its links and footnotes are defined below it', () => {
  const comment =
    'See [the spec][s] and ![alt][p].[^note]\n\n[s]: https://x.example\n[p]: a.png\n\n> Quoted.\n\n[^note]: b';
  assert.deepEqual(listOwnParagraphs(comment), ['See [the spec](https://x.example) and [image].']);
});
