import type { EventLine } from '#protocols/api/operator.ts';
import type { ScheduleRequest, ScheduleResult } from '#protocols/api/schedule.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { TEXT_LIMITS } from '#protocols/events/event-constants.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { DEVELOPER } from '#protocols/generals.ts';
import { buildEventId, computeDigest } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { parseForgeHost, parseRepositoryName, withoutHost } from '#protocols/repositories/repository-name.ts';
import { timestamp } from '#protocols/time.ts';
import { RunTaskSchema } from '#protocols/work/run.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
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
  /** Why no coding agent of this org can start. */
  readonly obstacle?: string;
}

/** Marks events of tasks that no issue describes. */
const SCHEDULED_FACTS = { scheduled: true };

export interface ScheduleParts extends RepositoryParts {
  readonly journal: Journal;
  readonly runtime: Pick<Runtime, 'wall' | 'after'>;
  /** Calls back with each new state of an event; the returned function unsubscribes. */
  readonly onEvent: (listener: (line: EventLine) => void) => () => void;
}

/** A live orchestrator decides within milliseconds. */
const DECISION_TIMEOUT_MS = 3_000;

/**
 * Records a task, and reports its assignment if that is decided in time.
 * @throws MeshError `not-found`, `usage`, `job-refused`, `repository-ambiguous`, `forge-unconfigured`
 */
export async function schedule(
  request: ScheduleRequest,
  context: Omit<ScheduleContext, 'repository' | 'url' | 'now'>,
  { journal, tables, platform, signal, runtime, onEvent }: ScheduleParts,
): Promise<ScheduleResult> {
  const known = new Set((await listConnections(tables)).map(([, { name }]) => name));
  const typed = request.repository?.trim() ?? inferRepository(request.task, [...known]);
  const repository = await resolveScheduledRepository(typed, { platform, tables, signal });
  const url = platform.addresses.repositoryUrl(repository);
  const at = timestamp(runtime);
  const event = createScheduledEvent(request, { ...context, repository, url, now: at });
  const problem = request.org === context.org ? context.obstacle : undefined;
  if (problem !== undefined && request.ifRunnable === true) {
    const fix = 'The task was not scheduled. Schedule it again when a coding agent can start.';
    throw new MeshError('job-refused', { job: 'of this task', problem }, { fix });
  }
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
    ...(problem !== undefined && { warning: `No coding agent can start, because ${problem}.` }),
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

function toServiceName(repository: string): string {
  const { name } = parseRepositoryName(repository);
  return (
    name
      .toLowerCase()
      .replaceAll(/[^a-z0-9]+/g, '-')
      .replaceAll(/^-|-$/g, '')
      .slice(0, 63) || 'service'
  );
}
