import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import { normalizeGitea } from '../../../../../roles/aggregator/gitea/normalize.ts';
import { listConnections, withCurrentName } from '../../../../../roles/replica/tables/connections.ts';
import {
  resolveKeyName,
  resolveKnownSubject,
  withKnownName,
} from '../../../../../roles/replica/tables/repository-names.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';

const HOST = 'git.example.com';
const APP = `${HOST}/acme/app`;
/** Addresses in the URLs of payloads. */
const [PUBLIC, INTERNAL, OTHER] = [HOST, 'gitea:3000', '10.0.0.7:3000'];
const OPENED = 'pull_request.opened';
const COMMENTED = 'issue_comment.created';

class Store {
  readonly tables = new MemoryTables();
  #seq = 0;

  /** Returns the stored event. @param knownAs the name that an older node chose */
  receive(address: string, { type = OPENED, id = 1, repository = APP, knownAs = '' } = {}): MeshEvent {
    const seq = ++this.#seq;
    const received = meshEvent({
      id: `gitea:${seq}`,
      type: `com.gitea.${type}`,
      repository,
      source: `http://${address}${repository.slice(HOST.length)}`,
      subject: `${knownAs || repository}#7`,
      data: { repositoryId: id, knownAs: knownAs || undefined },
    });
    const event = knownAs ? received : withKnownName(received, this.tables);
    const position = { origin: peerNamed('a'), epoch: epochNumber(1), seq };
    this.tables.project(position, { v: 1, type: 'event', at: 1_000 + seq, event });
    return event;
  }

  /** Adds the rows that 78c75dc7 keeps after the events of an address have expired. */
  keep(key: string, name: string, at: number, repository = APP): this {
    this.tables.write('repositories', key, { name, at });
    this.tables.write('connections', key, { name: repository, at, webhookAt: at, names: [repository] });
    for (const each of new Set([name, repository])) {
      const holders = (this.tables.get('repository_names', each) ?? []) as unknown[];
      this.tables.write('repository_names', each, [...holders, { repository: key, at }]);
    }
    return this;
  }

  listSubjects(): string[] {
    return [...new Set([OTHER, INTERNAL, PUBLIC].map((address) => this.receive(address).subject))];
  }
}

test('gitea identity / a repository is one, whatever host its URLs name', async () => {
  const store = new Store();
  assert.deepEqual(store.listSubjects(), [`${APP}#7`]);
  assert.deepEqual(
    (await listConnections(store.tables)).map(([key]) => key),
    [`${HOST}/1`],
  );
});

test('gitea identity / a rename that arrives through a new address keeps the subject, and applies to old events', () => {
  const store = new Store();
  const first = store.receive(INTERNAL);
  assert.equal(store.receive(OTHER, { repository: `${HOST}/acme/shop` }).subject, `${APP}#7`);
  assert.equal(withCurrentName(first, store.tables).repository, `${HOST}/acme/shop`);
});

test('gitea identity / a new repository under an old name keeps subjects of its own', () => {
  const store = new Store();
  store.receive(INTERNAL);
  assert.equal(store.receive(PUBLIC, { id: 2 }).subject, `${APP}~2#7`);
  // An aggregator that has not caught up knows neither.
  store.receive(PUBLIC, { id: 2, knownAs: APP });
  assert.equal(store.receive(INTERNAL, { id: 2 }).subject, `${APP}~2#7`);
});

for (const name of [APP, `${APP}~1`, `${HOST}/acme/former`]) {
  test(`gitea identity / an older store keeps the subjects of ${name} after its events have expired`, async () => {
    const store = new Store().keep(`${INTERNAL}/1`, name, 5);
    assert.equal(resolveKnownSubject(`${APP}#7`, store.tables), `${name}#7`);
    assert.deepEqual(store.listSubjects(), [`${name}#7`]);
    assert.equal((await listConnections(store.tables)).length, 1);
  });
}

for (const [reviewed, other] of [
  [APP, `${APP}~1`],
  [`${APP}~1`, APP],
] as const) {
  test(`gitea identity / a store with two names continues with ${reviewed}, which has the last review`, () => {
    const store = new Store().keep(`${PUBLIC}/1`, APP, 5).keep(`${INTERNAL}/1`, `${APP}~1`, 6);
    const addressOf = (name: string) => (name === APP ? PUBLIC : INTERNAL);
    store.receive(addressOf(other), { knownAs: other });
    store.receive(addressOf(reviewed), { knownAs: reviewed });
    store.receive(addressOf(other), { knownAs: other, type: COMMENTED });
    assert.deepEqual(store.listSubjects(), [`${reviewed}#7`]);
    assert.equal(resolveKnownSubject(`${APP}#7`, store.tables), `${reviewed}#7`);
    assert.equal(resolveKeyName(`${INTERNAL}/1`, store.tables), reviewed);
  });
}

test('gitea identity / a URL that names GitHub does not select a repository there', () => {
  const store = new Store().keep('github.com/1', 'acme/secret', 5, 'acme/secret');
  const event = store.receive('github.com');
  assert.deepEqual([event.subject, withCurrentName(event, store.tables).repository], [`${APP}#7`, APP]);
});

test('gitea identity / an event about the whole repository has the configured URL as its subject', () => {
  const repository = { id: 1, full_name: 'acme/app', html_url: `http://${INTERNAL}/acme/app` };
  const options = { org: 'acme', host: HOST, siteUrl: `https://${HOST}/`, receivedAt: 0, isDelivery: true };
  const result = normalizeGitea('wiki', buildEventId('gitea', '1'), { action: 'edited', repository }, options);
  assert.equal(result.status === 'event' && result.event.subject, `https://${APP}`);
});
