import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseHttpUrl, parseMarkdown } from '../../../../../daemon/web/dashboard/page/parts/parse-markdown.ts';

test('dashboard / markdown / a text that is too long, deep or wide is not parsed', () => {
  const table = (columns: number) => `${'|a'.repeat(columns)}\n${'|:-:'.repeat(columns)}`;
  assert.equal(parseMarkdown(table(20))?.[0]?.type, 'table');
  assert.equal(parseMarkdown(`${'> - '.repeat(4)}a`)?.[0]?.type, 'blockquote');
  for (const text of ['a'.repeat(12_001), `${'> - '.repeat(5)}a`, table(21)])
    assert.equal(parseMarkdown(text), undefined);
});

test('dashboard / markdown / only a web address whose host is evident becomes a link', () => {
  assert.equal(parseHttpUrl('HTTPS://\u0430cme.example/\u202e'), 'https://xn--cme-5cd.example/%E2%80%AE');
  for (const href of [
    'javascript:alert(1)',
    '//a.example',
    '/v1/tokens',
    'https://acme.example@a.example',
    'http://',
  ]) {
    assert.equal(parseHttpUrl(href), undefined, href);
  }
});
