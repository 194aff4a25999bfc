import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkSchedule, createScheduledEvent, inferRepository, schedule } from '../../../../operator/work/schedule.ts';
import { MeshEventSchema } from '../../../../protocols/events/event.ts';
import { joinRunChecks, type RunCheck } from '../../../../protocols/work/run-check.ts';
import { bootGeneral, recordsOn } from '../../../fakes/general-node.ts';
import { distributionRecord } from '../../../fakes/records.ts';
import { createPlatforms } from './platforms.ts';

const CONTEXT = {
  org: 'acme',
  partners: ['globex'],
  url: 'https://github.com/acme/api',
  unique: 'u',
  repository: 'acme/api',
  now: 1_700_000_000_000,
};
const TASK = {
  org: 'acme',
  task: 'Say how to run the tests\n\nIn the README.',
  repository: 'https://github.com/acme/api',
  by: 'ada',
};

test('operator / schedule / a task for this org is a run that no issue describes', () => {
  const event = MeshEventSchema.parse(createScheduledEvent(TASK, CONTEXT));
  assert.deepEqual([event.kind, event.type, event.actor], ['run_requested', 'dev.mindmesh.run.code', 'ada']);
  const { run, facts } = event.data;
  assert.ok(run?.kind === 'code');
  assert.deepEqual(run.spec.issue, { title: 'Say how to run the tests', body: 'In the README.' });
  assert.deepEqual([run.spec.repositoryUrl, facts], ['https://github.com/acme/api.git', { scheduled: true }]);
  assert.equal(event.subject, `acme/api@refs/heads/feature/issue-${run.spec.taskId}-implementation`);
});

test('operator / schedule / a task for a partner is an event that its policy can judge', () => {
  const event = MeshEventSchema.parse(
    createScheduledEvent({ ...TASK, org: 'globex', labels: ['for-globex'] }, CONTEXT),
  );
  assert.deepEqual([event.kind, event.org, event.data.issue?.labels], ['issue_labeled', 'acme', ['for-globex']]);
  assert.deepEqual(event.data.asked, { generals: ['developer-general-at-globex'] });
});

const REPOSITORIES = [
  { task: 'Mend ACME/web', known: ['acme/api', 'acme/web'], is: 'acme/web' },
  { task: 'Mend it', known: ['acme/api'], is: 'acme/api' },
  { task: 'Mend it', known: ['acme/api', 'acme/web'] },
  { task: 'Mend acme/api and acme/web', known: ['acme/api', 'acme/web'] },
  { task: 'Mend acme/web', known: ['acme/api', 'git.test/acme/web'], is: 'git.test/acme/web' },
  { task: 'Mend it', known: [] },
];
for (const { task, known, is } of REPOSITORIES) {
  test(`operator / schedule / "${task}", of ${known.length} repositories: ${is ?? 'which one is asked'}`, () => {
    const make = () => inferRepository(task, known);
    if (is === undefined) assert.throws(make, { code: 'usage' });
    else assert.equal(make(), is);
  });
}

test('operator / schedule / nobody works for an org that is not known', () => {
  assert.throws(() => createScheduledEvent({ ...TASK, org: 'initech' }, CONTEXT), { code: 'not-found' });
});

test('operator / schedule / the answer says who does it, or only that the task is recorded', async () => {
  const { replica: journal, disk: tables, runtime, card } = await bootGeneral();
  const { org, partners, unique } = CONTEXT;
  const platform = createPlatforms({});
  const { signal } = new AbortController();
  const followers = new Set<(line: never) => void>();
  const onEvent = (listener: (line: never) => void) => {
    followers.add(listener);
    return () => followers.delete(listener);
  };
  const ask = (more: object, found: Partial<RunCheck> = {}) => {
    const checker = { check: async () => joinRunChecks(found) };
    const parts = { journal, tables, platform, signal, runtime, onEvent, checker };
    return schedule(TASK, { org, partners, unique, ...more }, parts);
  };
  const late = ask({ unique: 'late' });
  await runtime.advance(3_000);
  assert.deepEqual(Object.keys(JSON.parse(JSON.stringify(await late))), ['eventId', 'status', 'org', 'repository']);

  const soon = ask({});
  await runtime.advance(0);
  const [, written] = (await recordsOn(tables)).filter((record) => record.type === 'event');
  const eventId = written?.event.id ?? assert.fail('no event');
  await journal.append({ ...distributionRecord(1, [card.peer]), eventId } as Parameters<typeof journal.append>[0]);
  for (const tell of followers) tell({ eventId, state: 'offered' } as never);
  const { agent, cluster } = await soon;
  assert.ok(agent !== undefined && cluster !== undefined);
  assert.equal(followers.size, 0);

  const before = (await recordsOn(tables)).length;
  const refused = ask({ unique: 'doomed' }, { problems: [{ problem: 'jobs.host is off', fix: 'Remove it.' }] });
  await assert.rejects(refused, { code: 'job-refused', message: /jobs.host is off/, fix: /^Remove it\./ });
  assert.equal((await recordsOn(tables)).length, before);
  const warned = ask({ unique: 'warned' }, { warnings: ['There will be no pull request.'] });
  await runtime.advance(3_000);
  assert.equal((await warned).warning, 'There will be no pull request.');
  const parts = { tables, platform, signal, runtime, checker: { check: () => assert.fail('a partner is not asked') } };
  const { warnings } = await checkSchedule({ ...TASK, org: 'globex' }, { org, partners, unique }, parts);
  assert.match(warnings.join(), /^Not checked: the task, because globex decides/);
});
