import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readContent } from '../../../../../daemon/adapters/chat/slack/content.ts';

const text = (value: string) => ({ type: 'text', text: value });
const richText = (...elements: readonly object[]) => ({
  type: 'rich_text',
  elements: [{ type: 'rich_text_section', elements }],
});

test('slack / content / equal fields and cells keep their values', () => {
  const fields = ['service', 'namespace'].map((title) => ({ title, value: 'cart' }));
  const rows = [
    [richText(text('web-a')), { type: 'raw_text', text: '7' }, { type: 'raw_number', value: 7 }],
    [richText(text('web-b')), { type: 'raw_text', text: '' }, { type: 'raw_number', value: 0 }],
  ];
  const attachments = [{ fields }, { fallback: '[no preview available]', blocks: [{ type: 'table', rows }] }];
  assert.deepEqual(readContent({ text: 'See:', blocks: [richText(text('See:'))], attachments }), {
    text: 'See:',
    attached: 'service: cart\nnamespace: cart\nweb-a | 7 | 7\nweb-b |  | 0',
    relayed: '',
    unread: [],
  });
});

test('slack / content / a sentence of an app stays one line, and its buttons show no hidden value', () => {
  const blocks = [
    richText(text('Run '), text('a <b> &amp;'), text(' for '), { type: 'link', url: 'https://x.example/7', text: '7' }),
    { type: 'actions', elements: [{ type: 'button', text: { type: 'plain_text', text: 'Ack' }, value: 'hidden' }] },
  ];
  assert.equal(
    readContent({ bot_id: 'B1', text: 'For notifications', blocks }).text,
    'Run a <b> &amp; for 7 (https://x.example/7)\nAck',
  );
});

test('slack / content / a link keeps its URL unless the label is that URL', () => {
  const markup = '<https://git.example/pulls/412|412> <http://orders.shop|orders.shop> <https://x.example>';
  assert.equal(readContent({ text: markup }).text, '412 (https://git.example/pulls/412) orders.shop https://x.example');
});

test('slack / content / a forwarded message is read once, and files and pictures are named', () => {
  const forwarded = {
    is_share: true,
    author_name: 'Grafana',
    text: 'Disk full',
    message_blocks: [{ message: { blocks: [richText(text('Disk full'))] } }],
    image_url: 'https://x.example/panel.png',
    files: [{ name: 'df.txt' }],
  };
  assert.deepEqual(readContent({ text: 'Ours?', attachments: [forwarded], files: [{ name: 'crash.log' }, {}] }), {
    text: 'Ours?',
    attached: 'Grafana\nDisk full',
    relayed: 'Grafana\nDisk full',
    unread: ['df.txt', 'a picture', 'crash.log', 'a file'],
  });
});
