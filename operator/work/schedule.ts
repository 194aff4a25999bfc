import { toServiceName } from '#agents/runs/run-branch.ts';
import type { EventLine } from '#protocols/api/operator.ts';
import type { ScheduleRequest, ScheduleResult, ScheduleTarget } from '#protocols/api/schedule.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { TEXT_LIMITS } from '#protocols/events/event-constants.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { DEVELOPER } from '#protocols/generals.ts';
import { buildEventId, computeDigest } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { parseForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { timestamp } from '#protocols/time.ts';
import { RunTaskSchema } from '#protocols/work/run.ts';
import { describeUnchecked, joinRunChecks, type RunCheck } from '#protocols/work/run-check.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
import { type RunChecker, requireRunnable } from '../runs/run-checker.ts';
import { createRunEvent } from '../runs/run-event.ts';
import { type RepositoryParts, resolveScheduledRepository } from './scheduled-repository.ts';

export interface ScheduleContext {
  /** The org of this node. */
  readonly org: string;
  /** Other orgs that the policy of this node names. */
  readonly partners: readonly string[];
  readonly repository: string;
  /** URL of the repository's page. */
  readonly url: string;
  /** Wall-clock milliseconds. */
  readonly now: number;
  readonly unique: string;
}

/** Marks events of tasks that no issue describes. */
const SCHEDULED_FACTS = { scheduled: true };

interface CheckParts extends RepositoryParts {
  readonly runtime: Pick<Runtime, 'wall' | 'after'>;
  readonly checker: Pick<RunChecker, 'check'>;
}

export interface ScheduleParts extends CheckParts {
  readonly journal: Journal;
  /** Calls back with each new state of an event; the returned function unsubscribes. */
  readonly onEvent: (listener: (line: EventLine) => void) => () => void;
}

/** A live orchestrator decides within milliseconds. */
const DECISION_TIMEOUT_MS = 3_000;

type NodeContext = Omit<ScheduleContext, 'repository' | 'url' | 'now'>;

/** Returns what `schedule` would find for any task. @throws MeshError like `schedule`, except `job-refused` */
export async function checkSchedule(
  target: ScheduleTarget,
  context: NodeContext,
  parts: CheckParts,
): Promise<RunCheck> {
  return (await prepareTask({ ...target, task: 'Any task' }, context, parts)).check;
}

async function prepareTask(request: ScheduleRequest, context: NodeContext, parts: CheckParts) {
  const { tables, platform, runtime, checker } = parts;
  const known = new Set((await listConnections(tables)).map(([, { name }]) => name));
  const typed = request.repository?.trim() ?? inferRepository(request.task, [...known]);
  const repository = await resolveScheduledRepository(typed, parts);
  const url = platform.addresses.repositoryUrl(repository);
  const at = timestamp(runtime);
  const event = createScheduledEvent(request, { ...context, repository, url, now: at });
  const check =
    request.org === context.org
      ? await checker.check(event)
      : joinRunChecks(describeUnchecked('the task', `${request.org} decides whether and how to run it`));
  return { repository, at, event, check };
}

/**
 * Records a task unless it would fail, and reports its assignment if that is decided in time.
 * @throws MeshError `not-found`, `usage`, `job-refused`, `repository-ambiguous`, `forge-unconfigured`
 */
export async function schedule(
  request: ScheduleRequest,
  context: NodeContext,
  parts: ScheduleParts,
): Promise<ScheduleResult> {
  const { journal, tables, runtime, onEvent } = parts;
  const { repository, at, event, check } = await prepareTask(request, context, parts);
  const warning = requireRunnable(check);
  const decided = Promise.withResolvers<void>();
  const unsubscribe = onEvent(({ eventId, state }) => {
    if (eventId === event.id && state !== 'received') decided.resolve();
  });
  const cancel = runtime.after(DECISION_TIMEOUT_MS, () => decided.resolve());
  try {
    await journal.append({ type: 'event', at, event });
    await decided.promise;
  } finally {
    unsubscribe();
    cancel();
  }
  const { distribution } = await loadEventHistory(event.id, { journal, tables });
  const base = { eventId: event.id, status: 'scheduled', org: request.org, repository } as const;
  return {
    ...base,
    ...describeAssignment(distribution),
    warning,
  };
}

/** Returns the event of a task. @throws MeshError `not-found` */
export function createScheduledEvent(request: ScheduleRequest, context: ScheduleContext): MeshEvent {
  const { org, partners, repository, url, now, unique } = context;
  if (request.org !== org && !partners.includes(request.org)) {
    throw new MeshError(
      'not-found',
      { what: 'org', id: request.org },
      { fix: `Use one of: ${[org, ...partners].join(', ')}. Partner orgs are listed in orgs.yaml.` },
    );
  }
  const { by = 'operator', task, labels = [] } = request;
  const [title = '', ...rest] = task.trim().split('\n');
  const text = { title: title.slice(0, TEXT_LIMITS.title), body: rest.join('\n').trim() };
  const number = deriveTaskNumber(unique);
  if (request.org === org) {
    const repositoryUrl = `${url}.git`;
    const run = RunTaskSchema.parse({
      kind: 'code',
      spec: {
        taskId: number,
        issue: text,
        service: toServiceName(repository),
        toolConfig: 'minimal',
        repositoryUrl,
        docsRepositoryUrl: repositoryUrl,
        // The general replaces it if one of its `runs` matches.
        githubUser: 'mindmesh',
      },
    });
    const event = createRunEvent(run, { by, at: now, org, unique, forges: [parseForgeHost(repository) ?? []].flat() });
    return { ...event, data: { ...event.data, facts: SCHEDULED_FACTS } };
  }
  const id = buildEventId('schedule', unique);
  const issue = { number, ...text, url: '', state: 'open', author: by, labels, comments: 0, isPullRequest: false };
  return createRootEvent({
    id,
    source: url,
    type: 'dev.mindmesh.schedule',
    subject: `${repository}#${number}`,
    time: new Date(now).toISOString(),
    // Orgs share and accept work for coding agents under this kind.
    kind: 'issue_labeled',
    org,
    repository,
    actor: by,
    actortype: 'user',
    authorassociation: 'OWNER',
    data: { issue, facts: SCHEDULED_FACTS, asked: { generals: [borrowedName(DEVELOPER, request.org)] } },
  });
}

function describeAssignment(decision?: DistributionRecord): Pick<ScheduleResult, 'agent' | 'cluster' | 'waitsFor'> {
  const slot = decision?.slots[0];
  const cluster = slot?.cluster ?? slot?.candidates.find(({ rank }) => rank === 0)?.cluster;
  const missing = decision?.waiting[0];
  return {
    ...(slot && { agent: slot.general }),
    cluster,
    ...(missing && { waitsFor: missing.reason }),
  };
}

/** @throws MeshError `usage` */
export function inferRepository(task: string, known: readonly string[]): string {
  const named = known.filter((name) => task.toLowerCase().includes(withoutHost(name).toLowerCase()));
  const [only, ...others] = named.length > 0 ? named : known;
  if (only !== undefined && others.length === 0) return only;
  throw new MeshError(
    'usage',
    {
      problem: 'cannot infer the repository of the task: specify it, such as "repository": "acme/api"',
    },
    { fix: 'Set `repository` in the request, or name exactly one known repository in the task.' },
  );
}

const MIN_TASK_NUMBER = 100_000;
const TASK_NUMBER_RANGE = 900_000;

/** Takes the place of the issue number in the branch name. */
function deriveTaskNumber(unique: string): number {
  return MIN_TASK_NUMBER + (Number.parseInt(computeDigest([unique], 10), 16) % TASK_NUMBER_RANGE);
}
