import { readNumber, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { compareText } from '#protocols/ids.ts';
import type { ClusterReader } from '#roles/ports/node-tools.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatImages } from '../summaries/workloads.ts';
import { getRevisionKind, type Revision, toRevisions, type WorkloadKind } from './revisions.ts';

const MAX_LISTED_ROLLOUTS = 25;

/** Lists the latest rollout of each workload in a namespace or in all, newest first. */
export async function listLatestRollouts(
  kinds: readonly WorkloadKind[],
  namespace: string | undefined,
  { cluster, signal }: { readonly cluster: ClusterReader; readonly signal: AbortSignal },
): Promise<{ lines: string[]; notes: string[] }> {
  const resources = [...new Set(kinds.map(getRevisionKind))];
  const lists = await Promise.all(resources.map((resource) => cluster.list({ resource, namespace }, signal)));
  const items = lists.flatMap((list) => list.items);
  const rollouts = kinds
    .flatMap((kind) =>
      [...Map.groupBy(items, (item) => nameOwner(item, kind))].flatMap(([owner, objects]) =>
        owner === undefined ? [] : describeLatest(owner, toRevisions(kind, objects)),
      ),
    )
    .sort((a, b) => compareText(b.time, a.time));
  const shown = rollouts.filter(({ isReady }, at) => at < MAX_LISTED_ROLLOUTS || !isReady);
  const notes = [
    'The latest rollout of each workload. Pass namespace, name and kind for the commits and changes of one.',
    shown.length < rollouts.length &&
      `Of ${rollouts.length}, only the newest ${MAX_LISTED_ROLLOUTS} and the Deployments that are unready or scaled to 0 are shown.`,
    lists.some(({ cut }) => cut) &&
      `Not all revisions were read, so rollouts may be missing. Specify a ${namespace ? 'name' : 'namespace'}.`,
  ];
  return {
    lines: shown.map(({ text }) => text),
    notes: notes.filter((note) => note !== false),
  };
}

/** `Deployment shop/orders` */
function nameOwner(revision: JsonObject, kind: WorkloadKind): string | undefined {
  const owner = readObjects(revision, 'metadata.ownerReferences').find(
    (each) => `${readText(each, 'kind').toLowerCase()}s` === kind,
  );
  return owner && `${owner.kind} ${readText(revision, 'metadata.namespace')}/${owner.name}`;
}

function describeLatest(
  owner: string,
  revisions: readonly Revision[],
): { time: string; text: string; isReady: boolean }[] {
  const [newest, previous] = revisions;
  if (newest === undefined) return [];
  // A rollback reuses an old object, so only a lower bound of its time is known.
  // biome-ignore lint/complexity/useMathMinMax: These times are strings.
  const time = revisions.map(({ created }) => created).reduce((a, b) => (b > a ? b : a));
  const [is, was] = [formatImages(newest.template), previous && formatImages(previous.template)];
  const text = joinParts([
    `${owner} revision ${newest.number} (${time === newest.created ? 'created' : 'a rollback, after'} ${time})`,
    newest.readiness,
    was === is ? `${is} (unchanged)` : joinParts([was && `was ${was}`, is], ', is '),
  ]);
  const ready = readNumber(newest.object, 'status.readyReplicas');
  // Only a ReplicaSet has the numbers of its Pods.
  const isReady = newest.readiness === undefined || ready >= Math.max(1, readNumber(newest.object, 'spec.replicas'));
  return [{ time, text, isReady }];
}
