import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestRepositoryName } from '../../../../roles/policy/repository-digest.ts';
import { listConnectedRepositories } from '../../../../roles/replica/queries/connected-repositories.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { SimMesh } from '../../../fakes/sim-mesh.ts';

test('connected repositories / are those heard of, polled or hooked, unless archived or deleted', async () => {
  const mesh = new SimMesh();
  const polls = ['acme/polled', 'acme/unreported'].map(digestRepositoryName);
  const { card: self, disk: tables, boot } = await mesh.add('agg', { roles: ['aggregator'], polls });
  const histories = {
    heard: ['edited'],
    deleted: ['deleted'],
    old: ['archived', 'edited'],
    back: ['archived', 'unarchived'],
    frozen: ['edited'],
  };
  for (const [i, [name, actions]] of Object.entries(histories).entries()) {
    for (const action of actions) {
      const fields = { id: `github:${name}-${action}`, type: `com.github.repository.${action}` };
      await mesh.emit(meshEvent({ ...fields, repository: `acme/${name}`, data: { repositoryId: i + 1 } }));
      await mesh.advance(10);
    }
  }
  const health = { boot: '', concerns: [], polls: [{ repository: 'acme/polled' }] };
  const members = boot.roster.members().map((each) => ({ ...each, presence: { ...each.presence, health } }));
  const parts = {
    self,
    tables,
    roster: { members: () => members },
    listReadable: async () =>
      ['frozen', 'hooked', 'readable', 'unreported'].map((name) => ({
        name: `acme/${name}`,
        isArchived: name === 'frozen',
      })),
    sendsEvents: async (name: string) => name === 'acme/hooked',
    isMissing: async () => false,
  };
  assert.deepEqual(await listConnectedRepositories(['*'], parts), {
    names: ['acme/back', 'acme/heard', 'acme/hooked', 'acme/polled', 'acme/unreported'],
    caveat: 'Omitted, because they are not polled and have sent no event: acme/readable.',
  });
  assert.equal((await listConnectedRepositories(['*', '!acme/readable'], parts)).caveat, undefined);
  const isMissing = async (name: string) => name === 'acme/heard';
  assert.deepEqual(await listConnectedRepositories(['acme/h*', 'acme/back'], { ...parts, isMissing }), {
    names: ['acme/back', 'acme/hooked'],
    caveat: 'Omitted, because they were deleted or agg may not read them: acme/heard.',
  });
  const hidden = await listConnectedRepositories(['*'], { ...parts, sendsEvents: async () => undefined });
  assert.match(hidden.caveat ?? '', /no event: acme\/hooked/);
  const listReadable = () => Promise.reject(new Error('down'));
  const { names, caveat = '' } = await listConnectedRepositories(['acme/*', '!acme/back'], { ...parts, listReadable });
  assert.deepEqual(names, ['acme/frozen', 'acme/heard', 'acme/polled']);
  assert.match(caveat, /may be missing: cannot list acme\/\*/);
});
