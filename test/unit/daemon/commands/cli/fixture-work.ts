import type { EffectLine } from '../../../../../protocols/api/audit.ts';
import type { ExplainView } from '../../../../../protocols/api/operator.ts';
import type { RunLine, RunPreview, RunRequestResult } from '../../../../../protocols/api/run.ts';
import type { UsageView } from '../../../../../protocols/api/usage.ts';
import type { DeadLetter, LockLine, ReplayView, TaskLine } from '../../../../../protocols/api/work.ts';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import type { AuditLine } from '../../../../../protocols/records/audit-line.ts';
import { runNamed } from '../../../../fakes/runs.ts';
import { BUILDERS, EVENT, EXPLAIN, NOW, REVIEWERS, ROUTE_TEST } from './fixture-views.ts';

/** What is under way, what was given up, and a replay. */
export const TASKS: readonly TaskLine[] = [
  task({ slot: 'security-general@prod-us', state: 'running', attempts: 2, node: REVIEWERS, nodeName: 'reviewers' }),
  task({ slot: 'code-review-general@dev', state: 'accepted', node: BUILDERS }),
  task({ slot: 'triage-general', state: 'failed', attempts: 1, note: 'internal: it broke\nin two lines' }),
  task({ slot: 'architecture-general', state: 'waiting', note: 'nobody offers it' }),
];

function task(given: Partial<TaskLine> & Pick<TaskLine, 'slot' | 'state'>): TaskLine {
  return {
    eventId: EVENT,
    general: given.slot.split('@', 1)[0] ?? '',
    kind: 'pr_created',
    subject: 'acme/api#7',
    since: NOW - 125_000,
    priority: 'normal',
    attempts: 0,
    ...given,
  };
}

export const LOCKS: readonly LockLine[] = [
  lock('main', 0, { kind: 'docs', since: NOW - 3_725_000 }),
  lock('main', 1, { branches: ['main', 'release/2026-03'] }),
  lock('main', 2, { run: runNamed('third'), attempt: 2 }),
  lock('release/2026-03', 1, { branches: ['main', 'release/2026-03'] }),
];

function lock(branch: string, place: number, given: Partial<LockLine> = {}): LockLine {
  return {
    repository: 'acme/api',
    branch,
    state: place === 0 ? 'holds' : 'waits',
    place,
    since: NOW - 125_000,
    run: runNamed(`${place}`),
    attempt: 1,
    kind: 'code',
    eventId: EVENT,
    slot: buildSlotId('developer-general'),
    cluster: 'prod-us',
    branches: [branch],
    ...given,
  };
}

export const DEAD_LETTERS: readonly DeadLetter[] = [
  {
    eventId: EVENT,
    slot: buildSlotId('triage-general', 'dev'),
    general: 'triage-general',
    kind: 'pr_created',
    subject: 'acme/api#7',
    repository: 'acme/api',
    at: NOW - 3_600_000,
    reason: '8 executions failed, the last with model-unavailable: the model cannot be used',
    fix: 'Work goes on with offline-rules; check OPENAI_BASE_URL and OPENAI_API_KEY.',
    attempts: 8,
    round: 0,
    dropped: false,
    cause: { id: '5f0c1a9e', count: 12 },
  },
  {
    eventId: buildEventId('github', 'older'),
    slot: buildSlotId('developer-general'),
    general: 'developer-general',
    kind: 'issue_labeled',
    subject: 'acme/web#12',
    repository: 'acme/web',
    at: NOW - 86_400_000,
    reason: 'nobody took it before its deadline',
    attempts: 0,
    round: 2,
    dropped: false,
    cause: { id: '0b7d22c4', count: 1 },
  },
];

/** What `dlq show` shows: only what was given up. */
export const DEAD: ExplainView = { ...EXPLAIN, tasks: EXPLAIN.tasks.filter(({ state }) => state === 'dead') };

/** Everything that may happen to a task beside being done. */
export const EXPLAIN_WORK: ExplainView = {
  ...EXPLAIN,
  waiting: [],
  tasks: [
    {
      slot: buildSlotId('triage-general'),
      general: 'triage-general',
      state: 'running',
      candidates: [],
      acceptedBy: REVIEWERS,
      handedBack: [BUILDERS],
      round: 1,
      attempts: [{ number: 9, by: REVIEWERS, startedAt: NOW - 60_000 }],
      run: aRun('first', { phase: 'Running', since: NOW - 45_000, attempt: 2 }),
      offers: [],
    },
    {
      slot: buildSlotId('code-review-general'),
      general: 'code-review-general',
      state: 'superseded',
      supersededBy: buildEventId('github', 'newer'),
      candidates: [],
      attempts: [],
      offers: [],
    },
    {
      slot: buildSlotId('developer-general'),
      general: 'developer-general',
      state: 'failed',
      candidates: [],
      acceptedBy: BUILDERS,
      attempts: [{ number: 1, by: BUILDERS, startedAt: NOW - 60_000, error: 'budget-exceeded: all of it is spent' }],
      fix: 'To have it sooner, raise model.budgets.day on the nodes that offer the general; `mindmesh usage` shows what was spent.',
      putOffUntil: NOW + 68_000_000,
      offers: [],
    },
  ],
};

const REPLAYED: ReplayView = { causationid: EVENT, hops: 1, route: ROUTE_TEST };
export const REPLAY: ReplayView = { eventId: buildEventId('replay', '01JNF3M2V4S6K8C0E2G4J6M8P0'), ...REPLAYED };
export const DRY_REPLAY: ReplayView = { ...REPLAYED, to: 'security-general' };

const ACTED = { subject: 'acme/api#7', actor: 'ada', eventId: EVENT, slot: buildSlotId('security-general', 'prod-us') };
export const AUDIT: readonly AuditLine[] = [
  {
    id: 'act-1',
    at: NOW - 9_000,
    general: 'security-general',
    action: 'tool',
    ...ACTED,
    payload: { tool: 'read_file', arguments: '{"path":"src/a.ts"}', outcome: 'done', chars: 120 },
  },
  {
    id: 'act-2',
    at: NOW - 5_000,
    general: 'security-general',
    action: 'tool-refused',
    ...ACTED,
    payload: { tool: 'merge', arguments: '{}', outcome: 'refused', said: 'Refused: merge\ncannot be called here.' },
  },
  { id: 'act-3', at: NOW - 1_000, general: 'developer-general', action: 'planned', payload: null },
];

export const EFFECTS: readonly EffectLine[] = [
  {
    at: NOW - 4_000,
    kind: 'review',
    repository: 'acme/api',
    number: 7,
    general: 'security-general',
    ...ACTED,
    id: '17',
    url: 'https://github.com/acme/api/pull/7#pullrequestreview-17',
  },
  {
    at: NOW - 7_200_000,
    kind: 'branch',
    repository: 'acme/api',
    general: 'developer-general',
    ...ACTED,
    slot: buildSlotId('developer-general'),
    id: 'refs/heads/fix',
  },
];

export const USAGE: UsageView = {
  by: 'repository',
  since: '2026-02-02',
  lines: [
    { name: 'acme/api', calls: 1_234, promptTokens: 12_345_678, completionTokens: 987_654, costNanoUsd: 2_444_444_100 },
    { name: 'acme/web', calls: 3, promptTokens: 3_000, completionTokens: 300, costNanoUsd: 49_999 },
    { name: '', calls: 1, promptTokens: 900, completionTokens: 9, costNanoUsd: 0 },
  ],
  total: { calls: 1_238, promptTokens: 12_349_578, completionTokens: 987_963, costNanoUsd: 2_444_494_099 },
};

export const RUNS: readonly RunLine[] = [
  aRun('first', {
    phase: 'Running',
    since: NOW - 725_000,
    message: 'Its agent is at work.',
    usage: { calls: 42, promptTokens: 1_234_567, completionTokens: 8_900, costNanoUsd: 1_250_400_000 },
  }),
  aRun('second', { phase: 'Locked', kind: 'docs', branches: ['docs-generation-20260102-030405'] }),
  aRun('third', { phase: 'Failed', attempt: 2, message: 'it took more than 4Gi of memory: raise jobs.memoryLimit' }),
];

export const RUN_RENDERED: RunPreview = {
  branch: 'feature/task-1-implementation',
  host: 'kubernetes',
  gitSecrets: ['github-ssh-octocat'],
  files: { 'CLAUDE.md': '# Task 1\n\nBuild it.\n', 'settings.json': '{}\n' },
  env: { REPO_URL: 'git@github.com:acme/trader.git', TASK_ID: '1' },
  manifests: [{ kind: 'Job', metadata: { name: 'mm-00000000000000000000-1' } }],
};

function aRun(name: string, given: Partial<RunLine>): RunLine {
  return {
    run: runNamed(name),
    eventId: buildEventId('run', '01J0000000000000000000000A'),
    slot: buildSlotId('developer-general'),

    kind: 'code',
    phase: 'Pending',
    since: NOW - 5_000,
    repository: 'acme/trader',
    cluster: 'prod-us',
    attempt: 1,
    branches: ['feature/task-1-implementation'],
    ...given,
  };
}

export const RUN_WANTED: RunRequestResult = {
  eventId: buildEventId('run', '01J0000000000000000000000A'),
  branch: 'feature/task-1-implementation',
};
