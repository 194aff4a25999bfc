import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watchPolledRepositories, withPolls } from '../../../../../roles/aggregator/poll/polled-repositories.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { memberOf } from '../../../../fakes/members.ts';

const polling = (name: string, fields = {}) =>
  withPolls(cardOf(name, { roles: ['aggregator'], ...fields }), [`acme/${name}`]);

test('poll / an aggregator knows what the others of its org poll, also those that are down', async () => {
  const journal = new MemoryJournal();
  await journal.append({ v: 1, type: 'card', at: 0, card: polling('memory') });
  const cards = [polling('live'), polling('foreign', { org: 'globex' }), polling('general', { roles: ['general'] })];
  const roster = {
    members: () => cards.map((card) => memberOf(card.name, card)),
    onChange: (listener: () => void) => listener(),
  };
  const isPolled = await watchPolledRepositories(polling('own'), { roster, tables: journal.tables });
  const names = ['Own', 'memory', 'live', 'foreign', 'general', 'other'];
  assert.deepEqual(
    names.filter((name) => isPolled(`acme/${name}`)),
    ['Own', 'memory', 'live'],
  );
});
