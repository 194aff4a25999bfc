import { withoutHost } from '#protocols/repositories/repository-name.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { isTagOf } from './code/tags.ts';
import {
  type BlamedChange,
  type Delivery,
  listDeliveries,
  listSpansOf,
  readWorkload,
  type SeenChangesAndCode,
} from './deployed-changes.ts';
import { WORKLOAD_LABELS } from './incidents/labels.ts';
import { isNameOf, listCommits } from './seen-changes.ts';

export interface AlertEvidence extends SeenChangesAndCode {
  readonly alertBeganAt: number;
  readonly alertLabels?: ReadonlyMap<string, readonly string[]>;
  readonly alertRepository?: string;
  /** The names and patterns in `alerts.repositories`. */
  readonly listed?: readonly string[];
}

/** `objection`: evidence contradicts the claim. `caveat`: evidence is missing. */
export interface Doubt {
  readonly objection?: string;
  readonly caveat?: string;
}

const CLOCK_SKEW_MS = 5 * MINUTE_MS;
/** How long a sync and its health check may have taken, if only their end is recorded. */
const MAX_SYNC_MS = 60 * MINUTE_MS;
const ENVIRONMENT =
  /(?:^|[-_.])(?:(?:pre|non)?prod(?:uction)?|prd|stag(?:e|ing)|stg|dev(?:elopment)?|test(?:ing)?|qa|uat|sandbox)(?:$|[-_.\d])/i;
/** A directory with a program of its own. One in `packages` or `libs` may be part of any. */
const PROGRAM = /^(?:apps|cmd|services)\/(?!common\/|shared\/)([\w.-]+)\//;
const SHARED = /\b(?:bases?|common|shared)\b/i;

/** Checks where and when a change was deployed. One sound delivery is enough: the cause may be in any workload. */
export function listDeliveryDoubts(blamed: BlamedChange, seen: AlertEvidence): Doubt[] {
  const deliveries = listDeliveries(blamed, seen);
  const applied = deliveries.flatMap(({ transition }) => transition?.path ?? []);
  const rival = applied.find((directory) => isParallel(blamed.path, directory));
  if (rival !== undefined && !applied.some((directory) => isWithin(blamed.path, directory)))
    return [{ objection: `but the file belongs to another environment than \`${rival}\`, which the cluster applies` }];
  const checks = [checkRepository, checkTags, checkComponent, checkPath, checkTime];
  const all = deliveries.map((delivery) => checks.flatMap((check) => check(delivery, blamed, seen) ?? []));
  const sound = all.filter((doubts) => !doubts.some(({ objection }) => objection));
  return sound.sort((a, b) => a.length - b.length)[0] ?? all[0] ?? [];
}

/** Unlike a hash, a version can be in any repository. */
function checkRepository(delivery: Delivery, blamed: BlamedChange, seen: AlertEvidence): Doubt | undefined {
  const { step, workload } = delivery;
  const commits = listCommitsOf(blamed, seen);
  const names = step ? [step.was, step.is] : commits.flatMap(({ name }) => name ?? []);
  if (names.length === 0 || names.some((name) => commits.some(({ sha }) => isNameOf(name, { sha })))) return undefined;
  const isBlamed = (name = '') => withoutHost(name).toLowerCase() === withoutHost(blamed.repository).toLowerCase();
  const isAlerting = workload !== undefined && isAlertAbout(workload, seen);
  const named = [step?.repository, isAlerting ? seen.alertRepository : undefined].filter((name) => name !== undefined);
  if (named.some(isBlamed)) return undefined;
  if (named.length > 0) return { objection: `but the workload with that version is built from ${named[0]}` };
  const isTied =
    (isBlamed(seen.alertRepository) && (workload === undefined || listAlertWorkloads(seen).length === 0)) ||
    (seen.listed?.length === 1 && isBlamed(seen.listed[0])) ||
    isNamedLike(delivery, blamed.repository) ||
    hasOwnTags(delivery, blamed, seen);
  return isTied ? undefined : { caveat: 'repository matched only by version' };
}

/** A monorepo may tag only one of its components. */
function checkTags(delivery: Delivery, blamed: BlamedChange, seen: AlertEvidence): Doubt | undefined {
  if (delivery.source !== 'rollout' || hasOwnTags(delivery, blamed, seen)) return undefined;
  const workloads = [
    ...listAlertWorkloads(seen),
    ...Object.keys(seen.workloads).flatMap((key) => readWorkload(key) ?? []),
  ];
  const tags = listCommitsOf(blamed, seen).filter(({ version }) => version !== undefined);
  const owner = workloads.find(
    (each) => each !== delivery.workload && tags.some(({ name = '' }) => isTagOf(name, each, delivery.step?.is ?? '')),
  );
  return owner === undefined ? undefined : { objection: `but the compared tags belong to ${owner}` };
}

/** In a monorepo, the release of one component also contains commits to the others, but does not deploy them. */
function checkComponent(delivery: Delivery, blamed: BlamedChange, seen: AlertEvidence): Doubt | undefined {
  const { source, workload } = delivery;
  const directories = blamed.path.split('/').slice(0, -1);
  if (source !== 'rollout' || workload === undefined) return undefined;
  if ([...directories, blamed.repository].some((name) => isNamedLike(delivery, name))) return undefined;
  const read = Object.entries(seen.workloads).map(([key, rollouts]) => ({ name: readWorkload(key), rollouts }));
  const toProgram = (path: string) => PROGRAM.exec(path)?.[1];
  const program = toProgram(blamed.path);
  const changed = seen.codeRead.flatMap(({ changes = [] }) => changes.flatMap(({ paths }) => paths));
  // If the workload has such a directory too, the other one is not just another name for it.
  const hasSibling = changed.flatMap((path) => toProgram(path) ?? []).some((name) => isNamedLike(delivery, name));
  const known = [...listAlertWorkloads(seen), ...read.map(({ name }) => name), hasSibling && program];
  const owner = directories.find((each) => known.includes(each) && (each === program || !isAlertAbout(workload, seen)));
  if (owner === undefined)
    return program && hasOwnTags(delivery, blamed, seen)
      ? { caveat: `file in the directory of ${program}` }
      : undefined;
  const spans = read
    .flatMap(({ name, rollouts }) => (name === owner ? rollouts : []))
    .flatMap((each) => listSpansOf(each, seen));
  return hasOwnTags(delivery, blamed, seen) || spans.some(({ repository }) => repository === blamed.repository)
    ? { objection: `but the file belongs to ${owner}, and the change was seen deployed to ${workload}` }
    : { caveat: `not seen deployed to ${owner}` };
}

/** A shared base or a values file may be anywhere. */
function checkPath({ transition }: Delivery, { path }: BlamedChange): Doubt | undefined {
  return isWithin(path, transition?.path ?? '.') ? undefined : { caveat: 'file outside the synced path' };
}

function checkTime(
  { source, transition, isUndone }: Delivery,
  _: BlamedChange,
  seen: AlertEvidence,
): Doubt | undefined {
  // The forge's deployment is the last before the alert, and the time of a rollback is checked separately.
  if (source === 'forge' || isUndone) return undefined;
  const at = transition?.startedAt ?? transition?.at;
  if (at === undefined) return { caveat: 'time of deployment unknown' };
  const delay = at - seen.alertBeganAt;
  if (delay <= CLOCK_SKEW_MS) return undefined;
  return source === 'sync' && transition?.startedAt === undefined && delay <= MAX_SYNC_MS
    ? { caveat: 'sync ended after the alert began' }
    : { objection: 'which was deployed after the alert began' };
}

function listCommitsOf({ repository }: BlamedChange, { codeRead }: SeenChangesAndCode): ReturnType<typeof listCommits> {
  return codeRead.filter((read) => read.repository === repository).flatMap(listCommits);
}

function hasOwnTags({ step }: Delivery, blamed: BlamedChange, seen: SeenChangesAndCode): boolean {
  return listCommitsOf(blamed, seen).some(({ name = '' }) =>
    step?.images?.some((image) => isTagOf(name, image, step.is)),
  );
}

function listAlertWorkloads({ alertLabels }: AlertEvidence): string[] {
  return [...WORKLOAD_LABELS, 'rollout', 'service', 'app', 'container'].flatMap((name) => alertLabels?.get(name) ?? []);
}

function isAlertAbout(workload: string, seen: AlertEvidence): boolean {
  const owners = seen.alertLabels?.get('pod')?.map((pod) => pod.replace(/(?:-[^-aeiou]{6,10})?-[^-]+$/, '')) ?? [];
  return [...listAlertWorkloads(seen), ...owners].includes(workload);
}

/** Compares whole words of the last segments: `billing` is like `acme/billing-api`. */
function isNamedLike({ workload = '', step }: Delivery, name: string): boolean {
  const toWords = (text: string) => `-${text.split('/').at(-1)?.toLowerCase().replaceAll(/[_.]/g, '-')}-`;
  const words = toWords(name);
  return [workload, ...(step?.images ?? [])].map(toWords).some((own) => own.includes(words) || words.includes(own));
}

function isWithin(path: string, directory: string): boolean {
  return directory === '.' || path.startsWith(`${directory}/`);
}

/** Whether the paths part at the names of two environments. `prod-eu` may build on `prod`. */
function isParallel(path: string, directory: string): boolean {
  const [theirs, ours] = [path.split('/').slice(0, -1), directory.split('/')];
  const at = ours.findIndex((name, index) => name !== theirs[index]);
  const [other = '', own = ''] = [theirs[at], ours[at]];
  return ENVIRONMENT.test(own) && ENVIRONMENT.test(other) && !SHARED.test(other) && !own.startsWith(other);
}
