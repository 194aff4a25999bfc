import { logKey, type PeerId } from '#protocols/ids.ts';
import { CREDENTIAL_TIMES } from '#protocols/orgs/credential.ts';
import { decodeEpochTime } from '#protocols/records/next-epoch.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Member } from '../../ports/mesh/roster.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { hasNodeRecordedModel } from '../queries/nodes/capable-nodes.ts';
import { type KnownNode, loadKnownNodes } from '../queries/nodes/known-nodes.ts';
import { findReplacedNodes } from '../queries/nodes/replaced-nodes.ts';
import type { Replica } from '../replica.ts';
import { remove } from '../tables/projection.ts';
import { getRow, rangeRows } from '../tables/rows.ts';

interface ExpireNodesParts {
  readonly replica: Pick<Replica, 'have' | 'note'>;
  readonly tables: Tables;
}

/** For a node or a boot whose successor has started. */
export const REPLACED_TTL_MS = 14 * DAY_MS;
/** Outlasts the time in which a node can return, so that an issuer still knows whether it may. */
export const FORMER_TTL_MS = CREDENTIAL_TIMES.absence * 1_000 + 10 * DAY_MS;

/** Deletes the rows of former nodes and boots of which no record is left. Revocations are stored elsewhere, and stay. */
export async function expireNodes(
  members: readonly Member[],
  now: number,
  { replica, tables }: ExpireNodesParts,
): Promise<void> {
  const known = await loadKnownNodes(members, tables);
  const credentials = await rangeRows(tables, 'credentials');
  const logs = new Set(replica.have().map(([origin, epoch]) => logKey({ origin, epoch })));
  const kept = new Set([
    ...replica.have().map(([origin]) => origin),
    ...members.map(({ peer }) => peer),
    ...listWitnesses(known, tables),
  ]);
  const replaced = findReplacedNodes(known);
  const former = known.filter(
    (node) => !kept.has(node.card.peer) && now - node.aliveAt > getTtlMs(node, replaced.has(node)),
  );
  const peers = new Set(former.map(({ card }) => card.peer));
  const boots = credentials.filter(([, row], index) => {
    const next = credentials[index + 1]?.[1];
    if (logs.has(logKey(row))) return false;
    // The node was connected during a later boot, so no late record of this one needs its credential.
    if (next?.origin === row.origin && !logs.has(logKey(next)) && now - decodeEpochTime(next.epoch) > REPLACED_TTL_MS)
      return true;
    return peers.has(row.origin);
  });
  const ops = [
    ...[...peers].flatMap((peer) => [remove('cards', peer), remove('sightings', peer), remove('nodes', peer)]),
    ...boots.map(([key]) => remove('credentials', key)),
  ];
  if (ops.length > 0) await replica.note(ops);
}

function getTtlMs({ card, state, isForgotten }: KnownNode, isReplaced: boolean): number {
  if (isForgotten) return FORMER_TTL_MS;
  // Any other may have stored events that no peer has.
  if (isReplaced && (state === 'left' || card.roles.every((role) => role === 'general'))) return REPLACED_TTL_MS;
  // `status` reports the others until an operator forgets them.
  return isReplaced || state === 'left' ? FORMER_TTL_MS : Number.POSITIVE_INFINITY;
}

/**
 * Returns one node for each fact about the org that is read from all rows. Without the last node that had a model, for
 * example, fixed rules would pass the check (W9).
 */
function listWitnesses(known: readonly KnownNode[], tables: Tables): PeerId[] {
  const newest = new Map<string, PeerId>();
  for (const { card, isForgotten } of known.toSorted((a, b) => a.aliveAt - b.aliveAt)) {
    const abilities = [hasNodeRecordedModel(card.peer, tables), card.asksGitHub, card.forges];
    newest.set(JSON.stringify([card.org, card.cluster]), card.peer);
    if (!isForgotten) newest.set(JSON.stringify([card.org, abilities]), card.peer);
  }
  const cards = known.map(({ card }) => card);
  const earliest = (['reconcilesSince', 'sweepsSince'] as const).flatMap((field) =>
    cards
      .filter((card) => card[field] !== undefined)
      .sort((a, b) => (a[field] ?? 0) - (b[field] ?? 0))
      .slice(0, 1),
  );
  // The lowest one signs the approval codes.
  const keyed = cards.flatMap(({ peer }) => (getRow(tables, 'cards', peer)?.codeKey ? [peer] : [])).sort();
  return [...newest.values(), ...earliest.map(({ peer }) => peer), ...keyed.slice(0, 1)];
}
