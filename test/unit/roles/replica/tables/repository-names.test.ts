import assert from 'node:assert/strict';
import { test } from 'node:test';
import { belongsToRepository, formatCurrentSubject } from '../../../../../protocols/repositories/subject-name.ts';
import {
  isInRepository,
  resolveKnownName,
  resolveKnownSubject,
  withKnownName,
} from '../../../../../roles/replica/tables/repository-names.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';

/** Repositories by id, each with its name at the time: 1 was renamed, and 2 took over the old name. */
const HISTORY: readonly (readonly [id: number, name: string])[] = [
  [1, 'acme/store'],
  [1, 'acme/shop'],
  [2, 'acme/store'],
];

function tablesOf(history = HISTORY): MemoryTables {
  const tables = new MemoryTables();
  for (const [seq, [repositoryId, repository]] of history.entries()) {
    const source = `https://github.com/${repository}`;
    const received = meshEvent({
      id: `github:${seq}`,
      repository,
      source,
      subject: `${repository}#7`,
      data: { repositoryId },
    });
    const position = { origin: peerNamed('a'), epoch: epochNumber(1), seq };
    tables.project(position, { v: 1, type: 'event', at: 1_000 + seq, event: withKnownName(received, tables) });
  }
  return tables;
}

test('replica / repository names / a subject is found by either name of a renamed repository', () => {
  const tables = tablesOf(HISTORY.slice(0, 2));
  for (const name of ['acme/store', 'acme/shop', 'Acme/Shop']) {
    assert.equal(resolveKnownName(name, tables), 'acme/store', name);
    assert.equal(resolveKnownSubject(`${name}#7`, tables), 'acme/store#7');
  }
});

test('replica / repository names / an old name that another repository has taken over belongs to that one', () => {
  const tables = tablesOf();
  assert.equal(resolveKnownSubject('acme/store#7', tables), 'acme/store~2#7');
  assert.equal(resolveKnownSubject('acme/shop@refs/heads/main', tables), 'acme/store@refs/heads/main');
});

test('replica / repository names / unknown names and subjects without a repository are unchanged', () => {
  const tables = tablesOf();
  for (const subject of ['acme/other#7', 'alertmanager/Down/ab12', 'https://github.com/acme', 'x', '']) {
    assert.equal(resolveKnownSubject(subject, tables), subject);
  }
});

test('replica / repository names / an event that carries only the name gets the same subject', () => {
  const event = meshEvent({ repository: 'acme/shop', subject: 'acme/shop#7', source: 'https://github.com/acme/shop' });
  const { subject, data } = withKnownName(event, tablesOf());
  assert.deepEqual([subject, data.knownAs], ['acme/store#7', 'acme/store']);
});

const FITS: readonly { id: string; repository: string; subject: string; name: string; is: boolean }[] = [
  { id: 'from before the rename', repository: 'acme/store', subject: 'acme/store#7', name: 'acme/shop', is: true },
  { id: 'from after the rename', repository: 'acme/shop', subject: 'acme/store#8', name: 'acme/shop', is: true },
  {
    id: 'of another repository whose name begins the same',
    repository: 'acme/shopping',
    subject: 'acme/shopping#7',
    name: 'acme/shop',
    is: false,
  },
  {
    id: 'of the repository that took over the old name',
    repository: 'acme/store',
    subject: 'acme/store~2#7',
    name: 'acme/shop',
    is: false,
  },
];
for (const { id, repository, subject, name, is } of FITS) {
  test(`replica / repository names / an event ${id} is ${is ? '' : 'not '}of ${name}`, () => {
    assert.equal(isInRepository({ repository, subject }, name, tablesOf()), is);
  });
}

test('replica / repository names / people see the current name', () => {
  const event = meshEvent({ repository: 'acme/shop', subject: 'acme/shop#7', source: 'https://github.com/acme/shop' });
  const known = withKnownName(event, tablesOf());
  assert.deepEqual(
    [known.subject, formatCurrentSubject(known), formatCurrentSubject(event)],
    ['acme/store#7', 'acme/shop#7', 'acme/shop#7'],
  );
});

test('replica / repository names / an event is found by the current and by the former name', () => {
  const event = { repository: 'acme/shop', subject: 'acme/store#7' };
  assert.deepEqual(
    ['acme/shop', 'acme/store', 'acme/sto'].map((name) => belongsToRepository(event, name)),
    [true, true, false],
  );
});
