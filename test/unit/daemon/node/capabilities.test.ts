import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { renderAbilities } from '../../../../daemon/commands/cli/commands/org/abilities-view.ts';
import { PLAIN } from '../../../../daemon/commands/cli/output/paint.ts';
import { assessConfig, inspectEquipment } from '../../../../daemon/node/capabilities.ts';
import { configOf } from './config/loading.ts';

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

async function inspect(settings: object) {
  const { config } = await configOf({ yaml: JSON.stringify(settings) });
  return (await inspectEquipment(config, { warn: () => {} })).equipment;
}

test('capabilities / the Markdown generals of node.generalsDir are offered without an entry in generals', async () => {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-generals-'));
  const files = {
    'billing.md': '---\nwhen: pull_request\n---\nCents.',
    'pods.md': '---\nwhen: alert\nwhere: [eu]\n---\nLook.',
    'elsewhere.md': '---\nwhen: alert\nwhere: [us]\n---\nLook.',
    'security.md': 'Keys are in Vault.',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir.path, name), text);
  const { generals } = await inspect({
    node: { cluster: 'eu', generalsDir: dir.path },
    generals: ['security', 'metrics', { name: 'pods', specialisations: ['pods'], capacity: 3 }],
  });
  assert.deepEqual(
    generals.map(({ name, source, capacity, reviews, usesTools }) => [name, source, capacity, reviews, usesTools]),
    [
      ['security-general', 'local', 10, undefined, undefined],
      ['metrics-general', undefined, 10, undefined, undefined],
      ['pods', 'local', 3, undefined, true],
      ['billing', 'local', 10, true, undefined],
    ],
  );
});

test('capabilities / a node that runs only applied generals announces its model', async () => {
  const settings = { ...MODEL, generals: [] };
  assert.equal((await inspect(settings)).models?.length, 0);
  assert.notEqual((await inspect({ ...settings, definitions: { from: ['orchestrators'] } })).models?.length, 0);
});
