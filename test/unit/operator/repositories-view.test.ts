import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadRepositoriesView } from '../../../operator/views/repositories-view.ts';
import type { Page } from '../../../protocols/api/page.ts';
import type { SubjectLine } from '../../../protocols/api/results.ts';
import type { NodeCard, PollReport } from '../../../protocols/presence.ts';
import { digestRepositoryName } from '../../../roles/policy/repository-digest.ts';
import type { Member } from '../../../roles/ports/mesh/roster.ts';
import { cardOf } from '../../fakes/cards.ts';
import { pullRequestEvent } from '../../fakes/events.ts';
import { memberOf } from '../../fakes/members.ts';
import { AT, eventRecord } from '../../fakes/records.ts';
import { startedNode } from '../../fakes/replica-node.ts';

type Records = readonly ReturnType<typeof eventRecord>[];

async function load(
  records: Records,
  members: readonly Member[] = [],
  polls: readonly PollReport[] = [],
  unfixed?: Page<SubjectLine>,
) {
  const { replica: journal, disk: tables, runtime } = await startedNode('a');
  for (const record of records) await journal.append(record);
  return loadRepositoriesView(
    { self: cardOf('me', polling(polls)), polls, members, unfixed },
    { journal, tables, runtime },
  );
}

function polling(polls: readonly PollReport[]): Pick<NodeCard, 'polls'> {
  return { polls: polls.map(({ repository }) => digestRepositoryName(repository)) };
}

function aggregator(name: string, polls: PollReport[], { live = true, org = cardOf('me').org } = {}): Member {
  return memberOf(name, { ...polling(polls), org }, { live, presence: { health: { boot: 'b', concerns: [], polls } } });
}

/** The webhook of a pull request, whose subject keeps the first name of its repository. */
function delivered(
  number: number,
  repository: string,
  { repositoryId = 1, knownAs = repository, state = 'open' } = {},
) {
  const data = { ...pullRequestEvent({ number, state }).data, repositoryId, knownAs };
  return eventRecord(number, {}, { repository, subject: `${knownAs}#${number}`, data });
}

test('operator / repositories / each poll has its state, and the best of several aggregators counts', async () => {
  const members = [
    aggregator('a', [
      { repository: 'acme/both', at: 3, isFailing: true },
      { repository: 'acme/missing', isFailing: true },
      { repository: 'acme/new' },
    ]),
    aggregator('down', [{ repository: 'acme/down', at: 1 }], { live: false }),
    aggregator('partner', [{ repository: 'globex/secret', at: 1 }], { org: 'globex' }),
  ];
  const { repositories } = await load([], members, [{ repository: 'Acme/Both', at: 2 }]);
  assert.deepEqual(
    repositories.map(({ name, poll, eventAt }) => [name, poll?.state, poll?.node, poll?.at, eventAt]),
    [
      ['Acme/Both', 'ok', 'me', 2, undefined],
      ['acme/down', 'offline', 'down', 1, undefined],
      ['acme/missing', 'failed', 'a', undefined, undefined],
      ['acme/new', 'starting', 'a', undefined, undefined],
    ],
  );
});

test('operator / repositories / quiet repositories whose polls are not reported are only counted', async () => {
  const busy = memberOf('busy', polling([{ repository: 'acme/app' }, { repository: 'acme/quiet' }]));
  const { repositories, unnamed } = await load([delivered(1, 'acme/app')], [busy]);
  assert.deepEqual(
    [repositories.map(({ name, poll }) => [name, poll?.state]), unnamed],
    [[['acme/app', 'unreported']], 1],
  );
});

test('operator / repositories / a renamed repository is listed once, with its open pull requests', async () => {
  const knownAs = 'acme/shop';
  const records = [
    delivered(1, 'acme/shop'),
    delivered(2, 'acme/store', { knownAs }),
    delivered(3, 'acme/store', { knownAs, state: 'closed' }),
    delivered(4, 'acme/shop-docs', { repositoryId: 2 }),
  ];
  const { repositories } = await load(records, [], [{ repository: 'acme/shop', at: 9 }]);
  assert.deepEqual(
    repositories.map(({ name, poll, webhookAt, pulls }) => [name, poll?.at, webhookAt, pulls]),
    [
      ['acme/shop-docs', undefined, AT + 4, { pending: 1 }],
      ['acme/store', 9, AT + 3, { pending: 2 }],
    ],
  );
});

test('operator / repositories / serious findings are counted by status, also after a rename', async () => {
  const records = [
    delivered(1, 'acme/shop'),
    delivered(2, 'acme/store', { knownAs: 'acme/shop' }),
    delivered(3, 'acme/docs', { repositoryId: 2 }),
  ];
  const pull = (subject: string, status: string, findings: SubjectLine['findings']): SubjectLine => ({
    subject,
    status,
    findings,
    type: 'pull-request',
    title: '',
    at: AT,
  });
  const items = [
    pull('acme/shop#1', 'open', { high: 1, low: 4 }),
    pull('acme/shop#2', 'open', { critical: 1, high: 1 }),
    pull('acme/shop#5', 'merged', { critical: 1 }),
    pull('acme/docs#3', 'closed', { high: 1 }),
  ];
  const { repositories, cut } = await load(records, [], [], { items, next: 'more' });
  assert.deepEqual(
    [repositories.map(({ name, serious }) => [name, serious]), cut],
    [
      [
        ['acme/docs', undefined],
        ['acme/store', { open: 3, merged: 1 }],
      ],
      true,
    ],
  );
});
