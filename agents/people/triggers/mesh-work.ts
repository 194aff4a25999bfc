import { parseHops } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type ApproverOptions, scopeApprovers } from '#roles/policy/approvers.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { byType, type Projection, put, type RowReader, remove } from '#roles/replica/tables/projection.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';

/** Time from the intent to set a label to the forge's timestamp, which has whole seconds and another clock. */
const LABEL_DELAY_MS = { min: -2_000, max: 10_000 } as const;

/** What the mesh wrote, for events that carry no marker: CI results, labels and squashed merges. */
export const MESH_WORK: Projection = {
  name: 'mesh-work',
  version: 1,
  tables: ['mesh_work'],
  ignoresCopies: true,
  expire: async ({ cutoff, tables, replica }) => {
    const expired = (await rangeRows(tables, 'mesh_work')).filter(([, { at }]) => at <= cutoff);
    if (expired.length > 0) await replica.note(expired.map(([key]) => remove('mesh_work', key)));
  },
  project: byType({
    event: ({ record: { event, at } }, rows) => listPullKeys(event).flatMap((key) => keepNewest(key, at, rows)),
    intended: ({ record: { kind, target, at } }, rows) =>
      kind === 'label' ? keepNewest(tableKey('label', target.repository ?? '', target.number ?? 0), at, rows) : [],
    effect: ({ record: { kind, ref, at } }, rows) =>
      kind === 'branch' || kind === 'merge' ? keepNewest(tableKey('commit', ref.id), at, rows) : [],
  }),
};

function keepNewest(key: string, at: number, rows: RowReader) {
  return [put('mesh_work', key, { at: Math.max(at, rows.get('mesh_work', key)?.at ?? 0) })];
}

/** Anybody can copy the marker into a pull request from a fork. */
function listPullKeys({ repository, hops, data: { pullRequest: pull, comment, review, facts } }: MeshEvent): string[] {
  if (hops === 0 || (comment ?? review) !== undefined || pull?.head.repository !== repository) return [];
  const commits = [pull.head.sha, facts?.mergeSha].flatMap((sha) => (sha ? tableKey('commit', String(sha)) : []));
  return [tableKey('pull', repository, pull.number), ...commits];
}

/**
 * Whether an event follows from what the mesh wrote (T13). That includes everything that happens to its issues and pull
 * requests, except for the comments and reviews of people.
 */
export function isMeshWork(event: MeshEvent, tables: Pick<Tables, 'get'>, approvers: ApproverOptions): boolean {
  const { repository, actor, data } = event;
  const { isOwn, isSelf } = scopeApprovers(approvers, repository);
  // Such as an approval, which resets the hops.
  const isDerived = event.type.startsWith('dev.mindmesh.') && event.causationid !== undefined;
  if (event.hops > 0 || isDerived || isOwn?.(actor) === true) return true;
  if ((data.comment ?? data.review) !== undefined) return false;
  const find = (...key: (string | number)[]) => getRow(tables, 'mesh_work', tableKey(...key));
  const thread = data.pullRequest ?? data.issue;
  if (thread === undefined) {
    const sha = data.check?.headSha ?? data.push?.after ?? data.deployment?.sha ?? '';
    // The push of a squashed merge may arrive before the event of the merge.
    const [, number = ''] = /^.*\(#(\d+)\)/.exec(data.push?.commits.at(-1)?.message ?? '') ?? [];
    return (find('commit', sha) ?? find('pull', repository, number)) !== undefined;
  }
  if (parseHops(thread.body) > 0) return true;
  // A node without a credential does not know the mesh's account.
  if (data.label === undefined || isSelf?.(actor) !== undefined) return false;
  const delayMs = Date.parse(event.time) - (find('label', repository, thread.number)?.at ?? 0);
  return delayMs >= LABEL_DELAY_MS.min && delayMs <= LABEL_DELAY_MS.max;
}
