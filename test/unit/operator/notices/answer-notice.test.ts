import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildMessage } from '../../../../daemon/adapters/chat/slack/message.ts';
import { buildAnswerNotices } from '../../../../operator/notices/messages/answer-notice.ts';
import type { Answer } from '../../../../protocols/work/result.ts';
import { keyNumber } from '../../../contract/converging.suite.ts';
import { resultOf } from '../../../fakes/records.ts';

function build(summary: string, fields: Partial<Answer> = {}) {
  const result = resultOf(summary);
  return buildAnswerNotices({ ...result, engine: 'model', answer: { ...result.answer, ...fields } });
}

/** Returns what a person copies from each code block in Slack. */
function copyBlocks(summary: string, fields?: Partial<Answer>): string[] {
  return build(summary, fields).flatMap((notice) => {
    const [{ elements }] = buildMessage(notice, keyNumber(1)).blocks as [
      { elements: { type: string; elements: { text: string }[] }[] },
    ];
    const blocks = elements.filter(({ type }) => type === 'rich_text_preformatted');
    return blocks.map((block) => block.elements.map(({ text }) => text).join(''));
  });
}

const SCRIPT = '    a: 1\n\n\techo `date` "$(id)" && cat <x >y # &amp; <!channel> https://x.test/a \\\n  ';
const fence = (code: string) => `\`\`\`sh\n${code}\n\`\`\``;

test('notices / answer / a block is unchanged in the summary, in a step and in a finding', () => {
  const findings = [{ severity: 'low', title: 'It', detail: `See:\n${fence(SCRIPT)}` }] as const;
  const fields = { recommendations: [fence(SCRIPT)], findings: [...findings] };
  assert.deepEqual(copyBlocks(fence(SCRIPT), fields), [SCRIPT, SCRIPT, SCRIPT]);
});

for (const [name, summary, expected] of [
  ['opens after a sentence', `Run: ${fence('ls')}\nThen: ${fence('pwd')}`, ['ls', 'pwd']],
  ['closes after its code', '```\nls\npwd```\nDone.', ['ls\npwd']],
  ['is never closed', 'Run:\n```\nls', ['ls']],
  ['is in a list', '1. Set:\n   ```\n   a:\n     b: 1\n   ```', ['a:\n  b: 1']],
  ['contains a fence', '````\ncat <<E\n```\nsay ```\nE\n````', ['cat <<E\n```\nsay ```\nE']],
  ['has tildes and Windows line ends', '~~~\r\nls\r\npwd\r\n~~~', ['ls\npwd']],
] as const) {
  test(`notices / answer / a block that ${name} has its code, and nothing else`, () => {
    assert.deepEqual(copyBlocks(summary, { recommendations: ['Wait.'] }), expected);
  });
}

test('notices / answer / a block moves whole to the next message, and a longer one is divided between lines', () => {
  const lines = (count: number) => Array.from({ length: count }, (_, i) => `  echo \`step ${i}\``).join('\n');
  assert.deepEqual(copyBlocks(`${'word '.repeat(600)}\n${fence(lines(100))}`), [lines(100)]);
  const blocks = copyBlocks(`${fence(lines(400))}\nThen:\n${fence('ls')}`);
  assert.deepEqual([blocks.length, blocks.join('\n')], [4, `${lines(400)}\nls`]);
});

test('notices / answer / a long line is not divided within a command', () => {
  const texts = build(`${'word '.repeat(698)}\`kubectl get pods -n shop\` now.`).map(({ text }) => text);
  assert.equal(texts[1], '`kubectl get pods -n shop` now.');
});

test('notices / answer / the cause comes first, then the doubt, the next step and the evidence', () => {
  const title = 'Deployment shop/orders crashes';
  const [notice] = build(`${title}. It began at noon.`, {
    confidence: 0.3,
    recommendations: ['Roll back.'],
    findings: [
      { severity: 'low', title: 'Service shop/db has no endpoints', detail: '', where: 'Service shop/db' },
      { severity: 'high', title, detail: 'Exit code 1\nLog: no such host', where: 'Deployment shop/orders' },
    ],
  });
  assert.deepEqual(notice?.text.split('\n'), [
    'Deployment shop/orders crashes. It began at noon.',
    'Unsure: the general rates its confidence at 30%. Check before you act.',
    'Next: Roll back.',
    '• high: Deployment shop/orders',
    '    Exit code 1',
    '    Log: no such host',
    '• low: Service shop/db has no endpoints',
  ]);
});
