import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../protocols/errors.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { Forge } from '../../roles/ports/forge/forge.ts';
import { NODES, OfficeMesh, WITHOUT_FORGE, WITHOUT_MODEL } from './month/office.ts';

const REVIEWER = 'code-review-general';
const MINUTE = 60_000;

/** Opens a pull request in a mesh whose only node with generals has this card. */
async function open(card: Partial<NodeCard>, forge?: (forge: Forge) => Forge) {
  const nodes = NODES.map((spec) => (spec.role === 'general' ? { ...spec, offers: [REVIEWER], card } : spec));
  const mesh = await OfficeMesh.open({ nodes, forge });
  await mesh.pass(5_000);
  const number = mesh.github.openPull('ada', { branch: 'work', files: { 'src/cart.ts': 'export const total = 1;\n' } });
  await mesh.pass(MINUTE / 2);
  const listResults = () =>
    mesh.records.flatMap((record) => {
      if (record.type !== 'done' || record.result.general !== REVIEWER) return [];
      return [`${record.result.read}, ${record.result.incomplete?.cause ?? 'complete'}`];
    });
  return { mesh, number, listResults };
}

function refuseDiff(forge: Forge): Forge {
  const refuse = () => Promise.reject(new MeshError('not-found', { what: 'pull request', id: '1' }));
  return Object.assign(Object.create(forge), { changedFiles: refuse });
}

const NODE_KINDS: readonly [id: string, card: Partial<NodeCard>, result: string, forge?: typeof refuseDiff][] = [
  ['a model and a credential', {}, 'model, complete'],
  ['no model', WITHOUT_MODEL, 'rules, complete'],
  ['no credential', WITHOUT_FORGE, 'nothing, diff'],
  ['neither', { ...WITHOUT_MODEL, ...WITHOUT_FORGE }, 'nothing, diff'],
  ['a model, and no access to the diff', {}, 'nothing, diff', refuseDiff],
  ['no model, and no access to the diff', WITHOUT_MODEL, 'nothing, diff', refuseDiff],
];
for (const [id, card, result, forge] of NODE_KINDS) {
  test(`unread diff / a node with ${id} records who read the lines, for an event and for a command`, async () => {
    const { mesh, number, listResults } = await open(card, forge);
    assert.deepEqual(listResults(), [result]);
    mesh.github.comment(number, 'ada', '/mindmesh review');
    await mesh.pass(MINUTE / 4);
    assert.deepEqual(listResults(), [result, result]);
  });
}

test('unread diff / a review is to be retried if another node has the credential, also after a command (W13)', async () => {
  const invited = { name: 'invited', cluster: 'us', role: 'general', offers: [REVIEWER], card: WITHOUT_FORGE } as const;
  // A node gets such a task if the orchestrator has not heard of the better one yet, so here it sees no difference.
  const readCard = (card: NodeCard): NodeCard => ({ ...card, asksGitHub: true });
  const mesh = await OfficeMesh.open({ nodes: [...NODES, invited], equip: (_, office) => ({ ...office, readCard }) });
  await mesh.pass(5_000);
  const number = mesh.github.openPull('ada', { branch: 'work', files: { 'src/cart.ts': 'export const total = 1;\n' } });
  await mesh.pass(MINUTE / 6);
  mesh.github.comment(number, 'ada', '/mindmesh review full');
  await mesh.pass(MINUTE / 6);
  const results = mesh.records.flatMap((each) => (each.type === 'done' ? [each.result] : []));
  const pending = ['diff', true, mesh.github.headsOf(number).at(-1)];
  assert.deepEqual(
    results
      .filter(({ cluster }) => cluster === 'us')
      .map(({ incomplete, review }) => [incomplete?.cause, incomplete?.retryAt !== undefined, review?.head]),
    [pending, pending],
  );
});
