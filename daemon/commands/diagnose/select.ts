import { readObjects, readText } from '#lib/fields.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import type { JsonObject } from '#lib/json.ts';
import {
  type ClusterKind,
  type ClusterReader,
  COMMON_KINDS,
  formatKind,
  isForbidden,
} from '#roles/ports/node-tools.ts';

/** A workload may have no Pod, or other labels than its Pods. */
const WORKLOADS = ['deployments', 'statefulsets', 'daemonsets', 'cronjobs', 'jobs'] as const;

interface SelectorQuery {
  readonly selector: string;
  /** Default: Pods and workloads. */
  readonly kind?: ClusterKind;
  readonly namespace?: string;
}

/** Returns the names of the matching objects of a kind, or else of the workloads that match or whose Pods do. */
export async function selectNames(
  { selector: labelSelector, kind, namespace }: SelectorQuery,
  cluster: ClusterReader,
  signal: AbortSignal,
): Promise<{ readonly names: readonly string[]; readonly unread: readonly string[] }> {
  const keep = (object: JsonObject) => ({ name: kind ? readText(object, 'metadata.name') : nameWorkload(object) });
  const list = async (resource: ClusterKind) => {
    const { items, cut, problem } = await cluster.list({ resource, namespace, labelSelector, keep }, signal);
    const unread = cut ? [`some ${formatKind(resource)} that match the selector (${problem})`] : [];
    return { names: items.map(({ name }) => String(name)), unread };
  };
  // The leads report the kinds that the role may not list.
  const others = kind ? [] : WORKLOADS.map((each) => ignoreError(list(COMMON_KINDS[each]), isForbidden));
  const lists = (await Promise.all([list(kind ?? COMMON_KINDS.pods), ...others])).filter((each) => each !== undefined);
  return { names: [...new Set(lists.flatMap(({ names }) => names))], unread: lists.flatMap(({ unread }) => unread) };
}

/** A ReplicaSet is named after its owner and the hash of its Pods, and the Job of a CronJob after it and a time. */
function nameWorkload(object: JsonObject): string {
  const [owner] = readObjects(object, 'metadata.ownerReferences');
  const isOwned = owner !== undefined && owner.kind !== 'Node' && (isPod(object) || owner.kind === 'CronJob');
  if (!isOwned) return readText(object, 'metadata.name');
  const name = readText(owner, 'name');
  const hash = ['pod-template-hash', 'rollouts-pod-template-hash']
    .map((label) => readText(object, `metadata.labels.${label}`))
    .find((each) => each !== '' && name.endsWith(`-${each}`));
  if (hash !== undefined) return name.slice(0, -hash.length - 1);
  return owner.kind === 'Job' ? name.replace(/-\d{8}$/, '') : name;
}

/** The items of a list have no `kind`. */
function isPod(object: JsonObject): boolean {
  return readObjects(object, 'spec.containers').length > 0;
}
