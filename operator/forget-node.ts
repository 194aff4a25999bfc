import type { ForgetNodeRequest, ForgottenNode } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import { buildEventId, comparePositions, type PeerId, PeerIdSchema, type Position } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { hasNodeRecordedModel } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { hasLeft } from '#roles/replica/queries/nodes/current-members.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { type OperatorActionParts, recordOperatorAction } from './people/operator-actions.ts';

export interface ForgetNodeParts extends OperatorActionParts {
  readonly roster: Pick<Roster, 'members'>;
  /** Dismisses the joins that this node has refused under a name or peer id, and returns their nodes. */
  readonly forgetRefusedJoins?: (node: string) => Promise<ForgottenNode[]>;
}

/**
 * Ends the waiting for what a node had (W13), and the warning that it is absent. A name stands for every node that has
 * had it, because a node that loses its disk returns with a new key. Resolves once the records are on disk.
 * @throws MeshError `not-found`, `node-running`
 */
export async function forgetNode(
  { node, by = 'operator' }: ForgetNodeRequest,
  parts: ForgetNodeParts,
): Promise<ForgottenNode[]> {
  const { journal, tables, runtime } = parts;
  const members = new Map(parts.roster.members().map((member) => [member.peer, member]));
  const names = await loadNames(members, tables);
  const matches = [...names].filter(([peer, name]) => peer === node || name === node);
  const refused = (await parts.forgetRefusedJoins?.(node)) ?? [];
  if (matches.length + refused.length === 0) {
    const withModel = new Set([...names].flatMap(([peer, name]) => (hasNodeRecordedModel(peer, tables) ? [name] : [])));
    const known = withModel.size === 0 ? '' : ` These nodes have had a model: ${[...withModel].sort().join(', ')}.`;
    throw new MeshError('not-found', { what: 'node', id: node }, { fix: `Use a node's name or peer id.${known}` });
  }
  const targets = matches.flatMap(([peer, name]) => {
    const through = findLastPosition(peer, members.get(peer), tables);
    return through === undefined ? [] : [{ peer, name, through }];
  });
  const forgotten = targets.length > 0 ? targets.map(({ peer, name }) => ({ peer, name })) : refused;
  if (forgotten.length === 0) throw new MeshError('node-running', { name: node });
  for (const { through } of targets) await journal.append({ type: 'node-forgotten', at: timestamp(runtime), through });
  for (const { peer, name } of forgotten) {
    // The audit lists actions by event, and this one has none, so it gets a synthetic id.
    const answer = { eventId: buildEventId('node', peer), subject: name };
    await recordOperatorAction({ name: 'forgetNode', by, request: { node }, answer }, parts);
  }
  return forgotten;
}

/** A node whose card is below the floor has only its peer id. */
async function loadNames(members: ReadonlyMap<PeerId, Member>, tables: Tables): Promise<ReadonlyMap<PeerId, string>> {
  return new Map([
    ...(await rangeRows(tables, 'nodes')).map(([peer]) => [PeerIdSchema.parse(peer), peer] as const),
    ...(await rangeRows(tables, 'cards')).map(([, { card }]) => [card.peer, card.name] as const),
    ...(await rangeRows(tables, 'sightings')).map(([, { card }]) => [card.peer, card.name] as const),
    ...[...members].map(([peer, { presence }]) => [peer, presence.card.name] as const),
  ]);
}

/** Of a running node, only a model that it no longer has can be forgotten. */
function findLastPosition(origin: PeerId, member: Member | undefined, tables: Tables): Position | undefined {
  const { model, forgotten, goodbye } = getRow(tables, 'nodes', origin) ?? {};
  if (member?.live && !hasLeft(member, tables)) return member.presence.card.models?.length === 0 ? model : undefined;
  const epoch = (member?.presence ?? getRow(tables, 'sightings', origin))?.epoch;
  const boot = epoch && { origin, epoch, seq: 0 };
  const known = [model, forgotten, goodbye, boot, getRow(tables, 'cards', origin)].filter((each) => each !== undefined);
  const last = known.sort(comparePositions).at(-1);
  return last && { origin, epoch: last.epoch, seq: last.seq };
}
