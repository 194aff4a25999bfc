import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Forge } from '../../../../../roles/ports/forge/forge.ts';
import { ScriptedModel } from '../../../../fakes/scripted-model.ts';
import { SplitWorld, works } from './split-world.ts';

const READING = { text: '', calls: [{ id: '1', name: 'read_file', arguments: '{"path":"VERSION"}' }] };
const CLEAR = { value: { needs_clarification: false, questions: [], refined_description: 'Show the version.' } };

for (const [baseBranch, expected] of [
  ['develop', 'next version'],
  ['missing', 'released version'],
]) {
  test(`product owner / code / with the base branch "${baseBranch}", the model reads the ${expected}`, async () => {
    const world = new SplitWorld();
    const forge = Object.assign(world.forge(), {
      tip: async ({ branch }) => (branch === 'missing' ? undefined : 'b'.repeat(40)),
      file: async ({ path, ref }) => {
        if (path === 'VERSION') return { text: ref === 'develop' ? 'next version' : 'released version', cut: false };
        return path === '.mindmesh.yaml' ? { text: `baseBranch: ${baseBranch}`, cut: false } : undefined;
      },
    } satisfies Partial<Forge>);
    const model = new ScriptedModel(READING, CLEAR);
    await works(await world.boot({ model, forge }), world.opened());
    assert.match(
      model.requests[1]?.messages.find(({ role }) => role === 'tool')?.text ?? '',
      new RegExp(`${expected}`),
    );
  });
}
