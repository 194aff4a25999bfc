import type { GeneralApi } from '../../daemon/web/http/routes/general.ts';
import type { OperatorApi } from '../../daemon/web/http/routes/operator.ts';
import type { OrchestratorApi } from '../../daemon/web/http/routes/orchestrator.ts';
import { buildAgentCard } from '../../operator/agent-card.ts';
import { eventFromDistributeRequest } from '../../operator/events/api-event.ts';
import { buildExplainView } from '../../operator/events/explain-view.ts';
import { eventLineFromHistory } from '../../operator/events/line.ts';
import { buildProcessReply } from '../../operator/events/process.ts';
import { paginate, sortAfter } from '../../operator/paging.ts';
import { buildGeneralViews } from '../../operator/views/general-views.ts';
import { buildMindosStatus, toDistributeResult, toDistributionLine } from '../../operator/views/mindos-view.ts';
import { buildPeerViews } from '../../operator/views/peer-views.ts';
import { buildStatusView } from '../../operator/views/views.ts';
import { buildLockLines } from '../../operator/work/lock-lines.ts';
import { buildTaskLines } from '../../operator/work/task-lines.ts';
import type { Handlers } from '../../protocols/api/endpoint.ts';
import type { IncidentView } from '../../protocols/api/incidents.ts';
import type { EventLine, GeneralView } from '../../protocols/api/operator.ts';
import type { Page, PageQuery } from '../../protocols/api/page.ts';
import type { ConversationLine, PEOPLE_ENDPOINTS, SessionLine } from '../../protocols/api/people.ts';
import type { RUN_ENDPOINTS, RunLine } from '../../protocols/api/run.ts';
import type { WORK_ENDPOINTS } from '../../protocols/api/work.ts';
import { MeshError } from '../../protocols/errors.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { LessonSchema } from '../../protocols/records/lesson-record.ts';
import { buildOutcomeCounts } from '../../protocols/records/outcome-records.ts';
import { deriveRunId } from '../../protocols/work/run.ts';
import { foldEventHistory } from '../../roles/replica/queries/fold-history.ts';
import { lessonRecord } from './agent-records.ts';
import { cardOf, peerNamed } from './cards.ts';
import { AT, candidateOf, distributionOf, EVENT_ID, eventFact, factOf, planOf, RESULT } from './facts.ts';
import { memberOf } from './members.ts';
import { ADDRESSES } from './platform.ts';
import { buildUnmatchedRoutes } from './routes.ts';
import { knownRun } from './runs.ts';

/** Small working answers for the routes: real views of a mesh with two nodes and one event. */
const card = cardOf('me', { offers: ['security-general'] });
const members = [memberOf('me', { offers: ['security-general'] }), memberOf('boss')];
const plan = planOf('security-general', [candidateOf('me', 0)]);
const story = foldEventHistory(EVENT_ID, [eventFact(), factOf('boss', 1, distributionOf([plan]))]);
const line = eventLineFromHistory(story);
const lines: readonly EventLine[] = line === undefined ? [] : [line];
const nameOf = (peer: string) => peer;
const row = {
  eventId: EVENT_ID,
  at: AT,
  kind: 'pr_created',
  subject: 'acme/app#7',
  revision: 0,
  number: 0,
  rule: 'pull-requests',
  strategy: 'broadcast',
  priority: 'normal',
  slots: [plan.slot],
  waiting: [],
  by: peerNamed('boss'),
};

function paged<T>(list: string, query: PageQuery, items: readonly T[]): Promise<Page<T>> {
  const keyed = items.map((item, i) => [String(i), item] as const);
  return paginate(list, query, async (after) => sortAfter(keyed, after));
}

const schedule: OrchestratorApi['schedule'] = async ({ org, repository = 'acme/app' }) => ({
  eventId: EVENT_ID,
  status: 'scheduled',
  org,
  repository,
  agent: 'developer-general',
  cluster: 'prod-us',
});

const INCIDENT: IncidentView = {
  id: EVENT_ID,
  eventId: EVENT_ID,
  title: 'HighErrorRate',
  severity: 'critical',
  place: { clusters: ['eu'], namespaces: ['shop'], workloads: ['checkout'], pods: [], hosts: [] },
  state: 'firing',
  startedAt: AT,
  firing: 1,
  total: 1,
  symptom: '7 % of checkouts fail.',
  alerts: [],
  omitted: 0,
  otherDiagnoses: [],
  nextSteps: [],
  commands: [],
  questions: [],
  links: [],
  timeline: [],
  omittedEvents: 0,
  cost: { tokens: 0, nanoUsd: 0, isUnpriced: false },
};

export function orchestratorApi(): OrchestratorApi {
  let status: GeneralView['status'] | undefined;
  const views = () => buildGeneralViews(members, () => status);
  const distributions = { total: 1, recent: [toDistributionLine(row, nameOf)] };
  return {
    distribute: async (request) => {
      const event = eventFromDistributeRequest(request, { org: 'acme', now: AT, unique: 'u', addresses: ADDRESSES });
      return { ...toDistributeResult(distributionOf([plan]), nameOf), event_id: event.id };
    },
    status: async () => buildMindosStatus(views(), distributions),
    general: async (cluster, name) => views().find((view) => view.cluster === cluster && view.name === name),
    setGeneralStatus: async (_cluster, _name, said) => {
      status = said;
    },
    schedule,
    distributions: async ({ limit }) => ({ total: 1, recent: distributions.recent.slice(0, limit) }),
    events: ({ kind, ...query }) =>
      paged(
        'events',
        query,
        lines.filter((each) => kind === undefined || each.kind === kind),
      ),
    ...workApi(),
    ...peopleApi(),
    ...runsApi(),
  };
}

function workApi(): Handlers<typeof WORK_ENDPOINTS> {
  const tasks = buildTaskLines(story);
  const letters = [{ ...LETTER, eventId: EVENT_ID, slot: plan.slot }];
  const change = (id: string) => {
    if (!EVENT_ID.endsWith(id)) throw new MeshError('not-found', { what: 'dead letter of', id });
    return { eventId: EVENT_ID, slots: [plan.slot] };
  };
  return {
    tasks: ({ state, ...query }) =>
      paged(
        'tasks',
        query,
        tasks.filter((task) => state === undefined || task.state === state),
      ),
    deadLetters: ({ general, ...query }) =>
      paged(
        'dead letters',
        query,
        letters
          .filter((each) => general === undefined || each.general === general)
          .map((each) => ({ ...each, cause: { id: '5f0c1a9e', count: letters.length } })),
      ),
    locks: async ({ repository }) =>
      buildLockLines(OPEN_RUNS.filter((run) => run.repository === (repository ?? run.repository))),
    retry: async ({ id }) => change(id),
    drop: async ({ id }) => change(id),
    retryAll: async () => [change('')],
    dropAll: async () => [change('')],
    stalledReviews: async () => ({ items: [] }),
    retryReview: async () => [change('')],
    replay: async ({ dryRun }) => ({
      ...(dryRun !== true && { eventId: buildEventId('replay', '1') }),
      causationid: EVENT_ID,
      hops: 0,
    }),
  };
}

const RUN = deriveRunId(EVENT_ID, plan.slot);

function runsApi(): Handlers<typeof RUN_ENDPOINTS> & Pick<OperatorApi, 'runLogs' | 'runOutput'> {
  const run: RunLine = {
    run: RUN,
    eventId: EVENT_ID,
    slot: plan.slot,
    kind: 'code',
    phase: 'Running',
    since: AT,
    attempt: 1,
    repository: 'acme/app',
    branches: ['feature/task-1-implementation'],
    cluster: 'prod-us',
  };
  return {
    wantRun: async () => ({ eventId: buildEventId('run', '1'), branch: 'feature/task-1-implementation' }),
    renderRun: async (task) => ({
      branch: 'feature/task-1-implementation',
      host: 'node',
      files: { 'prompt.md': task.kind },
      env: {},
      gitSecrets: [],
      manifests: [],
    }),
    runs: ({ all, ...query }) =>
      paged('runs', query, [run, ...(all === true ? [{ ...run, phase: 'Failed' as const }] : [])]),
    runLogs: async ({ run, raw }) => {
      if (!RUN.endsWith(run)) throw new MeshError('not-found', { what: 'run', id: run });
      return (async function* () {
        yield* raw === true ? ['{}', 'the end'] : ['the end'];
      })();
    },
    runOutput: async ({ run, artifact = 'end' }) => {
      if (!RUN.endsWith(run)) throw new MeshError('not-found', { what: 'run', id: run });
      return Buffer.from(`the ${artifact}\n`);
    },
  };
}

function peopleApi(): Handlers<typeof PEOPLE_ENDPOINTS> & Pick<OperatorApi, 'onConversation'> {
  const session: SessionLine = {
    eventId: EVENT_ID,
    slot: plan.slot,
    general: 'security-general',
    kind: 'pr_created',
    subject: 'acme/app#7',
    state: 'running',
    attempts: 1,
    since: AT,
    said: 1,
    step: 'think',
    turn: 2,
  };
  const approval = {
    subject: 'acme/app#7',
    textHash: 'a'.repeat(64),
    state: 'open',
    what: 'merge it',
    at: AT,
  } as const;
  const known = (id: string) => {
    if (!EVENT_ID.endsWith(id)) throw new MeshError('not-found', { what: 'session of', id });
  };
  return {
    sessions: async ({ general }) => ({ items: general === undefined || general === session.general ? [session] : [] }),
    session: async ({ id }) => {
      known(id);
      return { ...session, words: [{ at: AT, by: 'ada', text: 'mind the cache' }] };
    },
    orderSession: async ({ id, order }) => {
      known(id);
      return { order, eventId: EVENT_ID, slots: [plan.slot] };
    },
    approvals: ({ all, ...query }) =>
      paged('approvals', query, [approval, ...(all === true ? [{ ...approval, state: 'denied' as const }] : [])]),
    lessons: async ({ repository = 'acme/app' }) => ({ items: [LessonSchema.parse(lessonRecord({ repository }))] }),
    forgetLesson: async ({ id }) => LessonSchema.parse(lessonRecord({ id })),
    conversations: async ({ status }) => ({ items: status === undefined || status === TALK.status ? [TALK] : [] }),
    onConversation: (listener) => {
      listener(TALK);
      return () => undefined;
    },
    approve: async ({ subject, verdict, by }) => {
      if (subject !== approval.subject) throw new MeshError('not-found', { what: 'approval asked for', id: subject });
      return { ...approval, state: verdict, ...(by !== undefined && { by }) };
    },
  };
}

const TALK: ConversationLine = {
  id: 'acme/app#9',
  issueNumber: 9,
  repository: 'acme/app',
  status: 'needs_clarification',

  analysis: { questions: ['Why?'] },
  createdAt: AT,
  updatedAt: AT + 5,
  textHash: 'a'.repeat(64),
  eventId: EVENT_ID,
};

const OPEN_RUNS = [
  knownRun('holder', ['main'], { eventId: EVENT_ID, isAdmitted: true, admittedAt: AT + 1 }),
  knownRun('next', ['main', 'next'], { eventId: EVENT_ID, requestedAt: AT + 2 }),
];

const LETTER = {
  general: 'security-general',
  kind: 'pr_created',
  subject: 'acme/app#7',
  repository: 'acme/app',
  at: AT,
  reason: 'nobody took it before its deadline',
  attempts: 0,
  round: 0,
  dropped: false,
} as const;

export function generalApi(): GeneralApi {
  return {
    process: async (request) => {
      if (request.event_type === 'crash') throw new Error('the secret plan failed at /home/secret');
      if (request.event_type === 'full') throw new MeshError('queue-full', { general: 'security-general', limit: 10 });
      return buildProcessReply(RESULT, request, { startedAt: AT, endedAt: AT + 12 });
    },
    card: (url) => buildAgentCard(card, url),
  };
}

export interface FakeOperator extends OperatorApi {
  /** Sends an event to all followers. */
  tell(line: EventLine): void;
  followers(): number;
}

const SET = { id: 'a'.repeat(32), version: 1, by: 'ada', at: AT };

export function operatorApi(): FakeOperator {
  const listeners = new Set<(line: EventLine) => void>();
  return {
    status: async () =>
      buildStatusView(
        {
          card,
          pid: 7,
          uptimeMs: 5,
          ready: true,
          dataDir: '/data',
          addresses: [],
          http: {},
          log: { epoch: '', logs: 0, records: 0, own: 0, unreadable: 0 },
          events: { total: 1, open: 0 },
          generals: [],
          rssBytes: 1e8,
          model: 'offline-rules',
        },
        members,
        { concerns: [] },
      ),
    peers: async () => buildPeerViews(members, card.peer, 0),
    doctor: async () => [{ name: 'clock', state: 'ok', about: 'in sync with the other nodes' }],
    forgetNode: async ({ node }) => [{ peer: peerNamed(node), name: node }],
    ping: async (peer) => {
      if (peer !== 'boss') throw new MeshError('not-found', { what: 'peer', id: peer });
      return { peer: peerNamed('boss'), name: 'boss', rttMs: 1 };
    },
    generals: async () => buildGeneralViews(members, () => undefined),
    definitions: async () => ({ current: SET, sets: [{ ...SET, state: 'current' }], nodes: [], isComplete: true }),
    exportDefinitions: async () => ({ set: SET, files: [] }),
    planDefinitions: async () => ({
      isNew: false,
      changes: [],
      files: [],
      removedReviews: [],
      errors: [],
      warnings: [],
      notes: [],
      automations: [],
      nodes: [],
    }),
    automations: async () => [{ general: 'upgrade', title: 'Upgrade', matches: [], isManual: true }],
    runGeneral: async ({ general }) => ({ eventId: EVENT_ID, general }),
    applyDefinitions: async ({ by = '' }) => ({ set: { ...SET, by }, isNew: true }),
    routes: async () => buildUnmatchedRoutes([], 'general-purpose-general'),
    routing: async () => ({ routes: buildUnmatchedRoutes([], 'general-purpose-general'), concerns: [] }),
    routeTest: async () => ({
      kind: 'pr_created',
      subject: 'acme/app#7',
      rules: ['pull-requests'],
      strategy: 'broadcast',
      slots: [{ slot: plan.slot, candidates: plan.candidates }],
      waiting: [],
    }),
    events: (query) => paged('events', query, lines),
    onEvent: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    follow: (after, listener) => {
      if (after !== undefined) listener({ id: 'boot.0', type: 'gap' });
      let count = 0;
      const tell = (event: EventLine) => listener({ id: `boot.${++count}`, type: 'event', event });
      listeners.add(tell);
      return () => listeners.delete(tell);
    },
    explain: async (id) => {
      const view = EVENT_ID.endsWith(id) ? buildExplainView(story, { names: new Map(), offers: [] }) : undefined;
      if (view === undefined) throw new MeshError('not-found', { what: 'event', id });
      return view;
    },
    eventBody: async (id) => {
      if (!EVENT_ID.endsWith(id)) throw new MeshError('not-found', { what: 'event', id });
      return Buffer.from('{"action":"opened"}');
    },
    ...workApi(),
    ...peopleApi(),
    ...runsApi(),
    names: async ({ repository }) => ({ hosts: [], repository }),
    usage: async ({ by, since = '2023-10-16' }) => {
      const figures = { calls: 2, promptTokens: 2_000, completionTokens: 200, costNanoUsd: 420_000 };
      return { by, since, lines: [{ name: 'security-general', ...figures }], total: figures };
    },
    repositories: async () => ({ repositories: [{ name: 'acme/app', pulls: { pending: 1 } }], unnamed: 0, cut: false }),
    subjects: async () => ({
      items: [{ subject: 'acme/app#7', type: 'issue', title: '', at: 1, findings: { high: 1 } }],
    }),
    subject: async ({ subject }) => {
      const counts = { hidden: 0, omitted: 0, tokens: 0, costUsd: 0 };
      return { subject, type: 'issue', title: '', at: 1, findings: [], links: [], timeline: [], ...counts };
    },
    overview: async ({ days }) => {
      const work = { done: days, partial: 0, notDone: 0 };
      const counts = { tracked: 0, fixed: 0, pullRequests: 0, costNanoUsd: 0 };
      return { days: [], total: { reviews: work, alerts: work, findings: {}, ...counts } };
    },
    outcomes: async ({ by, since = '2023-10-16' }) => {
      const figures = { ...buildOutcomeCounts((name) => (name === 'posted' ? 4 : 1)), fixedShare: 0.25 };
      return { by, since, lines: [{ name: 'security-general', ...figures }], total: figures };
    },
    experiments: async ({ since = '2023-10-16' }) => ({ since, needed: 30, experiments: [], notes: [] }),
    audit: async ({ subject = 'acme/app#7' }) => ({
      items: [
        { id: 'act-1', at: 1, general: 'security-general', action: 'tool', subject, payload: { tool: 'read_file' } },
      ],
    }),
    auditFeed: async ({ since = 0 }) => ({
      lines: [],
      missed: 0,
      more: false,
      cursor: { since, logs: [], dropped: 0 },
    }),
    partners: async ({ since = '2023-11-08' }) => ({ since, partners: [] }),
    readPartnerText: async () => ({ eventId: EVENT_ID, org: 'globex', title: 'Faster parser', data: {}, answers: [] }),
    auditVerify: async ({ event }) => ({
      holds: true,
      events: event === undefined ? 2 : 1,
      parts: [{ what: 'event', state: 'verified', signer: { org: 'acme', peer: peerNamed('me') } }],
    }),
    effects: async ({ repository = 'acme/app' }) => ({
      items: [
        {
          at: AT,
          kind: 'comment',
          repository,
          number: 7,
          general: 'security-general',
          eventId: EVENT_ID,
          slot: plan.slot,
          id: '17',
          url: 'https://github.com/acme/app/pull/7#issuecomment-17',
        },
      ],
    }),
    checkSchedule: async () => ({ problems: [], warnings: [] }),
    schedule,
    tryGeneral: async () => ({ type: 'error', status: 503, code: 'model-unavailable', detail: '', fix: '' }),
    incidents: async () => ({ items: [INCIDENT] }),
    incident: async () => INCIDENT,
    revert: async () => ({ eventId: EVENT_ID, asked: ['triage-general'], notAsked: [] }),
    issue: async () => ({ eventId: EVENT_ID, asked: ['triage-general'], notAsked: [] }),
    investigate: async () => ({ eventId: EVENT_ID, asked: ['triage-general'], notAsked: [] }),
    ask: async () => ({ eventId: EVENT_ID, asked: ['triage-general in prod-us'], notAsked: [] }),
    tokens: async () => [{ name: 'ci', role: 'operator', createdAt: AT }],
    createToken: async ({ name, role }) => ({ name, role, createdAt: AT, token: 'a-new-token' }),
    revokeToken: async (name) => {
      if (name !== 'ci') throw new MeshError('not-found', { what: 'token', id: name });
      return { name, role: 'operator', createdAt: AT };
    },
    config: async () => [{ key: 'node.name', value: 'me', source: 'default' }],
    version: async () => ({ version: '0.1.0', node: process.version }),
    tell: (told) => {
      for (const listener of listeners) listener(told);
    },
    followers: () => listeners.size,
  };
}
