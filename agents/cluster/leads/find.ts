import { plural } from '#lib/plural.ts';
import type { ClusterKind } from '#roles/ports/node-tools.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { MaskedReader } from '../masking/masked-reader.ts';
import { formatSome } from '../render.ts';
import type { RolloutFields } from '../rollouts/rollout.ts';
import { runChecks } from './checks/checks.ts';
import { type Draft, formatSubject } from './draft.ts';
import { fitLeads, fitLine, MAX_LEADS } from './fit.ts';
import { Inventory } from './inventory.ts';
import type { Leads } from './lead.ts';
import { followTrouble, readMissingPods, readRollout } from './reading/follow.ts';
import { Gaps } from './reading/gaps.ts';
import { readKnownKinds } from './reading/known-kinds.ts';
import { Logs } from './reading/logs.ts';
import { readOtherKinds, type Scope } from './reading/other-kinds.ts';
import type { Survey } from './reading/survey.ts';
import { type ExaminedWorkload, Scene } from './scene.ts';
import { readCreation } from './workloads.ts';

export interface Focus {
  /** Default: the whole cluster. */
  readonly namespaces?: readonly string[];
  /** Of objects of any kind. Their leads come first. */
  readonly names?: readonly string[];
  /** The kind of the names, if a person gave it. It is read even if the checks do not know it. */
  readonly kind?: ClusterKind;
  /** Set for alerts. In the whole cluster, a lead concerns them only if it is in one of these, or related to a name. */
  readonly alertedNamespaces?: readonly string[];
}

export interface LeadReading {
  readonly cluster: MaskedReader;
  readonly signal: AbortSignal;
  readonly now: number;
  /** Default: as many as suit a prompt. */
  readonly maxLeads?: number;
  /** Default: as many as suit one of many investigations. */
  readonly maxLogs?: number;
}

export interface FoundLeads extends Leads {
  /** What `kube_rollouts` returns for the workload of the first lead, and the name of that workload. */
  readonly rollouts?: RolloutFields;
  readonly rolledOut?: string;
}

/** All count from the start, so that a slow step leaves time for the next. */
export const [LISTS_MS, TOTAL_MS] = [9_000, 14_000];
const [LOGS_MS, FOLLOW_MS] = [11_500, 13_000];
export const MAX_LEAD_NAMESPACES = 5;
/** Fixed, so that the number of requests does not grow with the number of failures. */
export const [MAX_LOGS, MAX_ROLLOUTS] = [20, 4];
/** For the workloads that the first logs point to. */
const RESERVED_LOGS = 4;
const [MAX_GAPS, MAX_GAP_CHARS] = [4, 220];

/**
 * Lists what is abnormal. The objects decide which logs are read first, and the errors in those decide what else is
 * read. A refusal or an outage is reported in the result.
 */
export async function findLeads(focus: Focus, reading: LeadReading): Promise<FoundLeads> {
  const { cluster, signal, now, maxLeads = MAX_LEADS, maxLogs = MAX_LOGS } = reading;
  const { redact, readsLogs } = cluster;
  const { names = [], namespaces: wanted = [], kind, alertedNamespaces } = focus;
  const namespaces = wanted.slice(0, MAX_LEAD_NAMESPACES);
  const scope = { namespaces, names, kind, alertedNamespaces, showValues: cluster.showValues };
  const [gaps, inventory, logs] = [new Gaps(signal), new Inventory(now), new Logs(readsLogs ? maxLogs : 0)];
  for (const each of wanted.slice(MAX_LEAD_NAMESPACES)) gaps.add(each, 'too many namespaces were named');
  const until = (ms: number): Survey => ({
    cluster,
    redact,
    inventory,
    gaps,
    signal: cluster.withDeadline(signal, ms),
  });
  const steps = { lists: until(LISTS_MS), logs: until(LOGS_MS), follow: until(FOLLOW_MS), last: until(TOTAL_MS) };
  await Promise.all([readWorkloads(scope, logs, steps), readOtherKinds(scope, steps.follow)]);

  const scene = new Scene(inventory, scope, logs.best);
  const suspects = listSuspects(scene, runChecks(scene));
  await Promise.all(suspects.slice(0, MAX_ROLLOUTS).map((each) => readRollout(each, steps.last)));
  signal.throwIfAborted();
  const drafts = runChecks(scene);
  for (const subject of drafts.flatMap(({ isStrong, needs = [] }) => (isStrong ? needs : []))) gaps.need(subject);
  if (readsLogs)
    logs.reportUnread(
      scene.workloads.filter((each) => scene.isInScope(each)),
      steps.last,
    );
  else gaps.add('logs', 'this general may not read them', false);

  const leads = fitLeads(drafts, redact, maxLeads);
  const first = suspects.find((each) => formatSubject(each) === leads[0]?.object);
  return {
    scope: describeScope(scope),
    leads,
    omitted: drafts.length - leads.length,
    coverage: { ...inventory.count(), logs: logs.count },
    unread: fitGaps(gaps.list(true), redact),
    skipped: fitGaps(gaps.list(false), redact),
    isBlind: !inventory.hasRead('pods'),
    rollouts: first?.rollout?.fields,
    rolledOut: first?.rollout && first.name,
  };
}

async function readWorkloads(
  scope: Scope,
  logs: Logs,
  steps: Record<'lists' | 'logs' | 'follow', Survey>,
): Promise<void> {
  const look = () => {
    const scene = new Scene(steps.follow.inventory, scope, logs.best);
    return { scene, suspects: listSuspects(scene, runChecks(scene)) };
  };
  await readKnownKinds(scope.namespaces, steps.lists);
  await readMissingPods(new Scene(steps.follow.inventory, scope, logs.best), steps.logs);
  const listed = look();
  await logs.read(
    [...new Set([...listed.suspects, ...sortNewestFirst(listed.scene.workloads)])],
    steps.logs,
    RESERVED_LOGS,
  );
  const logged = look();
  await followTrouble(logged.scene, logged.suspects, steps.follow);
  const { scene, suspects } = look();
  const own = sortNewestFirst(scene.workloads).filter((each) => scene.isInScope(each) && !steps.logs.signal.aborted);
  await logs.read([...new Set([...suspects, ...own])], steps.follow);
}

/** Returns the workloads that the leads are about, then those that they call. The named ones come early. */
function listSuspects(scene: Scene, drafts: readonly Draft[]): ExaminedWorkload[] {
  const byName = new Map(scene.workloads.map((each) => [formatSubject(each), each]));
  const blamed = drafts
    .flatMap(({ subject, affects = [] }) =>
      byName.has(formatSubject(subject)) ? [subject, ...affects.slice(0, 1)] : affects.slice(0, 3),
    )
    .flatMap((subject) => byName.get(formatSubject(subject)) ?? []);
  const named = scene.workloads.filter(({ isNamed }) => isNamed);
  return scene.addDependencies([...blamed.slice(0, 1), ...named.slice(0, 2), ...blamed, ...named]);
}

/** By the time at which all their Pods were replaced. */
function sortNewestFirst(workloads: readonly ExaminedWorkload[]): ExaminedWorkload[] {
  return workloads.toSorted((a, b) => readCreation(b.pods.at(-1)) - readCreation(a.pods.at(-1)));
}

function fitGaps(lines: readonly string[], redact: Redact): string[] {
  const more = lines.length > MAX_GAPS ? [`more, for ${plural(lines.length - MAX_GAPS, 'other reason')}`] : [];
  return [...lines.slice(0, MAX_GAPS), ...more].map((line) => fitLine(line, redact, MAX_GAP_CHARS));
}

/** In the whole cluster, only what concerns the names can be a strong lead. */
function describeScope({ namespaces, names }: Scope): string {
  if (namespaces.length > 1) return `the namespaces ${namespaces.join(', ')}`;
  if (namespaces.length === 1) return `the namespace ${namespaces[0]}`;
  return names.length > 0 ? `the cluster for ${formatSome(names, 3)}` : 'the cluster';
}
