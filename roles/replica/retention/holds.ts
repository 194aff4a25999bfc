import { logKey, type PeerId, type Position } from '#protocols/ids.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getConversation } from '../queries/conversation.ts';
import type { LogSync } from '../sync/log-sync.ts';
import { isPendingDeadLetter } from '../tables/ends.ts';
import { listRecordRefs } from '../tables/record-positions.ts';
import { getRow } from '../tables/rows.ts';
import type { WaitingItem } from './verdicts.ts';

/** What retention needs to know about the other nodes. */
export interface MeshState {
  readonly roster: Pick<Roster, 'members'>;
  readonly sync: Pick<LogSync, 'lacking' | 'stats'>;
  /** Whether this node has every record that it knows of. */
  readonly isReady: () => boolean;
  /** Whether its configuration names peers, or a way to discover them. */
  readonly expectsPeers: boolean;
}

/** Why no record that outlives the retention may be written at the moment. */
export type CopyBlocker = { readonly by: 'cut-off' };

/** Why old records are not dropped. */
export type RetentionHold =
  | (CopyBlocker & { readonly item: WaitingItem })
  | { readonly by: 'refusal'; readonly item: WaitingItem; readonly problem: string }
  | { readonly by: 'peers'; readonly place: Position; readonly peers?: readonly PeerId[] };

/**
 * Returns why no copy may be written. A partitioned node may treat an event as open that all others have ended and
 * expired, and its copy would resurrect that event.
 */
export function findCopyBlocker(mesh: MeshState | undefined): CopyBlocker | undefined {
  if (mesh === undefined) return { by: 'cut-off' };
  const live = mesh.roster.members().filter((member) => member.live);
  const hasOrchestrator = live.some(({ presence }) => presence.card.roles.includes('orchestrator'));
  const isLinked = live.length === 1 ? !mesh.expectsPeers : mesh.sync.stats().live > 0;
  return hasOrchestrator && isLinked && mesh.isReady() ? undefined : { by: 'cut-off' };
}

export function isOrchestrator(peer: PeerId | undefined, mesh: MeshState | undefined): boolean {
  const member = mesh?.roster.members().find((each) => each.peer === peer);
  return member?.presence.card.roles.includes('orchestrator') === true;
}

export interface HoldsParts {
  readonly tables: Tables;
  readonly mesh?: MeshState;
}

/** Remembers what blocked the last sweep. Sweeps are minutes apart, so each hold is checked again when it is read. */
export class RetentionHolds {
  readonly #parts: HoldsParts;
  #holds: readonly RetentionHold[] = [];
  /** Keys of all holds of the last sweep. */
  #previousKeys: ReadonlySet<string> = new Set();

  constructor(parts: HoldsParts) {
    this.#parts = parts;
  }

  note(holds: readonly RetentionHold[]): void {
    // Records are often just in transit, or about to be copied by another node.
    this.#holds = holds.filter(
      (hold) => this.#previousKeys.has(holdKey(hold)) || (hold.by !== 'peers' && hold.by !== 'refusal'),
    );
    this.#previousKeys = new Set(holds.map(holdKey));
  }

  current(): readonly RetentionHold[] {
    const { mesh } = this.#parts;
    return this.#holds.flatMap((hold): RetentionHold[] => {
      if (hold.by === 'peers') {
        const peers = mesh?.sync.lacking(hold.place, hold.place.seq + 1) ?? [];
        return peers.length === 0 ? [] : [{ ...hold, peers }];
      }
      if (!this.#isWaiting(hold.item)) return [];
      if (hold.by === 'refusal') return [hold];
      const blocker = findCopyBlocker(mesh);
      return blocker === undefined ? [] : [{ ...blocker, item: hold.item }];
    });
  }

  #isWaiting(item: WaitingItem): boolean {
    const { tables } = this.#parts;
    if (item.kind === 'conversation')
      return (getConversation(item.subject, tables)?.status ?? 'completed') !== 'completed';
    if (item.kind === 'open-subject') return true;
    if (item.kind === 'row') return getRow(tables, item.table, item.key) !== undefined;
    if (item.kind === 'open-event') return getRow(tables, 'open', item.eventId) !== undefined;
    return listRecordRefs(item.eventId, tables).some(
      ({ type, slot = '' }) =>
        type === 'dead' && isPendingDeadLetter(getRow(tables, 'dead', tableKey(item.eventId, slot)) ?? {}),
    );
  }
}

function holdKey(hold: RetentionHold): string {
  return hold.by === 'peers' ? logKey(hold.place) : JSON.stringify(hold.item);
}
