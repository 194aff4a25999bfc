import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderAbilities } from '../../../../daemon/cli/commands/org/abilities-view.ts';
import { PLAIN } from '../../../../daemon/cli/output/paint.ts';
import { assessConfig } from '../../../../daemon/node/capabilities.ts';
import { configOf } from '../config/loading.ts';

const MODEL = { model: { baseUrl: 'http://127.0.0.1:1/v1' } };
const GITEA = { gitea: { url: 'http://127.0.0.1:1', token: { env: 'TOKEN' } } };
const DISPLAY = { paint: PLAIN, width: 80, wide: false, now: 0 };

async function assess(settings: object) {
  const { config } = await configOf({ yaml: JSON.stringify(settings), env: { TOKEN: 'a-token' } });
  return assessConfig(config);
}

const NODES: readonly [id: string, settings: object, work: string[], missing: string[]][] = [
  ['a bare node', {}, [], ['forge', 'model', 'comments', 'sandbox', 'tools']],
  [
    'a node with a model and a Gitea token',
    { ...MODEL, ...GITEA },
    ['review', 'answer'],
    ['comments', 'sandbox', 'tools'],
  ],
  ['a reviewer, which needs no more,', { ...MODEL, ...GITEA, generals: ['security'] }, ['review'], []],
  [
    'an investigator without a credential',
    { ...MODEL, generals: ['triage'], tools: { kubernetes: { enabled: true } } },
    ['investigation'],
    ['forge', 'comments'],
  ],
];
for (const [id, settings, work, missing] of NODES) {
  test(`capabilities / ${id} is missing ${missing.join(', ') || 'nothing'}`, async () => {
    const assessment = await assess(settings);
    assert.deepEqual([assessment.work, assessment.gaps.map(({ need }) => need)], [work, missing]);
  });
}

test('capabilities / join names what a node can take, and each gap with its fix, within the window', async () => {
  const text = renderAbilities({ generals: await assess({ ...MODEL, ...GITEA }), receivesEvents: false }, DISPLAY);
  assert.match(text, /missing a webhook secret.*\n {2}fix: Set ingest\.github\.secrets/);
  assert.match(text, /can take reviews and alerts:\n.*\n {2}forges +127\.0\.0\.1:read\n/);
  assert.equal(text.match(/^ {2}fix: /gm)?.length, 4);
  assert.ok(
    text.split('\n').every((line) => line.length <= DISPLAY.width),
    text,
  );
});
