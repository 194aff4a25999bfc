import { readText } from '#lib/fields.ts';
import { plural } from '#lib/plural.ts';
import type { ClusterKind, ClusterReader } from '#roles/ports/node-tools.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { readLastErrors } from '../logs/last-errors.ts';
import { formatSome } from '../render.ts';
import { WORKLOAD_KINDS } from '../rollouts/revisions.ts';
import type { RolloutFields } from '../rollouts/rollout.ts';
import { loadWorkload } from '../rollouts/workload.ts';
import { describeHistory } from '../rollouts.ts';
import { checkPlatform } from './check-platform.ts';
import { checkServices } from './check-services.ts';
import { checkWorkloads } from './check-workloads.ts';
import { type Draft, formatSubject } from './draft.ts';
import { fitLeads, fitLine } from './fit.ts';
import { Gaps } from './gaps.ts';
import { assessHealth } from './health.ts';
import { Inventory } from './inventory.ts';
import type { Leads } from './lead.ts';
import { rankDrafts } from './rank.ts';
import type { Examined, Scene } from './scene.ts';
import { findNamed, listWorkloads } from './workloads.ts';

export interface Focus {
  /** Default: the whole cluster. */
  readonly namespaces?: readonly string[];
  /** Of workloads, Pods, Services, claims or nodes. Their leads come first. */
  readonly names?: readonly string[];
  /** The kind of the names, if a person gave it. It is read even if the checks do not know it. */
  readonly kind?: ClusterKind;
}

export interface LeadReading {
  readonly cluster: ClusterReader;
  readonly redact: Redact;
  readonly signal: AbortSignal;
  readonly now: number;
  readonly readsLogs: boolean;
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

/** Both count from the start. The lists end first, so that one slow kind leaves time for logs and rollouts. */
export const [LISTS_MS, TOTAL_MS] = [9_000, 14_000];
export const MAX_LEAD_NAMESPACES = 5;
/** Fixed, so that the number of requests does not grow with the number of failures. */
export const [MAX_LOGS, MAX_ROLLOUTS] = [8, 3];
const [MAX_UNREAD, MAX_UNREAD_CHARS] = [4, 220];

/**
 * Lists what is abnormal. A first pass over the objects chooses the workloads whose logs and rollouts are worth
 * reading, and a second one ranks all evidence. A refusal or an outage is reported in the result.
 */
export async function findLeads(focus: Focus, reading: LeadReading): Promise<FoundLeads> {
  const { cluster, redact, signal, now } = reading;
  const { names = [], namespaces: wanted = [] } = focus;
  const [gaps, inventory, deadline] = [new Gaps(signal), new Inventory(now), cluster.withDeadline(signal, TOTAL_MS)];
  const namespaces = wanted.slice(0, MAX_LEAD_NAMESPACES);
  for (const each of wanted.slice(MAX_LEAD_NAMESPACES)) gaps.add(each, 'too many namespaces were named');
  await inventory.load(namespaces, cluster, cluster.withDeadline(signal, LISTS_MS), gaps);

  const found = listWorkloads(inventory);
  const named = new Set(findNamed(found, names));
  const workloads = found.map(
    (each): Examined => ({ ...each, ...assessHealth(each, inventory), isNamed: named.has(each) }),
  );
  const scene = { inventory, workloads, names, isWholeCluster: namespaces.length === 0 };
  const suspects = chooseSuspects(scene);
  const timed = { ...reading, signal: deadline };
  await Promise.all([
    ...suspects.slice(0, reading.readsLogs ? MAX_LOGS : 0).map((each) => addLog(each, timed, gaps)),
    ...suspects.slice(0, MAX_ROLLOUTS).map((each) => addRollout(each, timed, gaps)),
  ]);

  const drafts = runChecks(scene);
  const leads = fitLeads(drafts, redact, reading.maxLeads);
  const first = workloads.find((each) => formatSubject(each) === leads[0]?.object);
  const allUnread = gaps.list();
  const more = allUnread.length - MAX_UNREAD;
  const unread = [
    ...allUnread.slice(0, MAX_UNREAD),
    ...(more > 0 ? [`more, for ${plural(more, 'other reason')}`] : []),
  ];
  return {
    scope: describeScope(namespaces, names),
    leads,
    omitted: drafts.length - leads.length,
    unread: unread.map((line) => fitLine(line, redact, MAX_UNREAD_CHARS)),
    coverage: { kinds: [], objects: 0, logs: 0 },
    skipped: [],
    isBlind: !inventory.hasRead('pods'),
    rollouts: first?.rollout?.fields,
    rolledOut: first?.rollout && first.name,
  };
}

/** In the whole cluster, only what concerns the names can be a strong lead. */
function describeScope(namespaces: readonly string[], names: readonly string[]): string {
  if (namespaces.length > 1) return `the namespaces ${namespaces.join(', ')}`;
  if (namespaces.length === 1) return `the namespace ${namespaces[0]}`;
  return names.length > 0 ? `the cluster for ${formatSome(names, 3)}` : 'the cluster';
}

function runChecks(scene: Scene): Draft[] {
  return rankDrafts([...checkPlatform(scene), ...checkWorkloads(scene), ...checkServices(scene)], scene);
}

/** Without a strong lead, the workloads whose Pods were all replaced last are suspects too. */
function chooseSuspects(scene: Scene): Examined[] {
  const { workloads } = scene;
  const byName = new Map(workloads.map((each) => [formatSubject(each), each]));
  const toWorkloads = (drafts: readonly Draft[] = []) =>
    drafts.flatMap(
      ({ subject, affects = [] }) => byName.get(formatSubject(subject)) ?? (subject.kind === 'Service' ? affects : []),
    );
  const { strong, weak } = Object.groupBy(runChecks(scene), ({ isStrong }) => (isStrong ? 'strong' : 'weak'));
  const readStart = ({ pods }: Examined) => Date.parse(readText(pods.at(-1), 'metadata.creationTimestamp')) || 0;
  const newest = strong ? [] : workloads.filter(({ job }) => !job).sort((a, b) => readStart(b) - readStart(a));
  const [first, others] = [toWorkloads(strong).slice(0, 1), toWorkloads(strong).slice(1)];
  const named = workloads.filter(({ isNamed }) => isNamed).slice(0, 2);
  const ordered = [...first, ...named, ...others, ...newest.slice(0, 2), ...toWorkloads(weak), ...newest];
  return [...new Set(ordered.flatMap((subject) => byName.get(formatSubject(subject)) ?? []))];
}

async function addLog(workload: Examined, reading: LeadReading, gaps: Gaps): Promise<void> {
  const pod = workload.failing[0] ?? workload.pods[0];
  // A Pod that was evicted or has not started has no log.
  if (pod === undefined || (workload.fault && !['run', 'memory'].includes(workload.fault.stage))) return;
  const subject = `the log of ${workload.name}`;
  workload.log = await gaps.read(subject, reading.signal, readLastErrors(pod, reading));
  if (workload.log?.problem) gaps.add(subject, workload.log.problem);
}

async function addRollout(workload: Examined, reading: LeadReading, gaps: Gaps): Promise<void> {
  const kind = WORKLOAD_KINDS.find((each) => each === `${workload.kind.toLowerCase()}s`);
  if (kind === undefined) return;
  const { namespace, name } = workload;
  const load = async (): Promise<Examined['rollout']> => {
    const loaded = await loadWorkload(kind, { namespace, name }, reading);
    const { length: revisions, 0: newest } = loaded.history;
    return { ...(await describeHistory(namespace, loaded, reading)), revisions, created: newest?.created ?? '' };
  };
  workload.rollout = await gaps.read(`the rollouts of ${name}`, reading.signal, load());
}
