import type { EffectKey } from '#protocols/effects/effects.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { buildSlotId, type EventId } from '#protocols/ids.ts';
import type { Effect } from '#roles/ports/effects.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';

/** Any general may write this slot, and the publisher of reviews ignores it. */
const CHECK_SLOT = buildSlotId('settings');

/** What the effect record of a check remembers of it. */
export interface WrittenCheck {
  /** Digest of the review states. All nodes must compute the same, because a check is left alone while it is equal. */
  readonly inputs: string;
  /** `is` of the verdict. */
  readonly is: string;
  /** Digest of the verdict. */
  readonly body: string;
  /** Wall clock. It makes each write differ from whatever its event has recorded before. */
  readonly at: number;
  /** Digest of the other inputs, such as overrides and settings. compat: 0.2.0 omits it. */
  readonly context?: string;
  /** Whether people can change the verdict on the forge without an event. */
  readonly isVolatile: boolean;
  /** Whether it was written because they did. */
  readonly isRefreshed: boolean;
}

const CONTEXT = 'context=';
const VOLATILE = 'volatile';
const REFRESHED = 'refreshed';

/** @param event under the current name of its repository */
export function describeCheckEffect(
  { id, repository, hops }: MeshEvent,
  sha: string,
  key: EffectKey,
): Omit<Effect, 'body'> {
  return {
    eventId: id,
    slot: CHECK_SLOT,
    name: 'check',
    kind: 'check-run',
    target: { repository, sha },
    key,
    isStanding: true,
    // The resulting webhook changes no state, and a marker in a description must not suppress a failure.
    hops: Math.min(hops + 1, MAX_HOPS),
    isRepeat: false,
  };
}

export function encodeWrittenCheck({ inputs, is, body, at, context, isVolatile, isRefreshed }: WrittenCheck): string {
  const extras = [context !== undefined && CONTEXT + context, isVolatile && VOLATILE, isRefreshed && REFRESHED];
  return [inputs, is, body, at, ...extras.filter(Boolean)].join(' ');
}

function decodeWrittenCheck(says: string): WrittenCheck {
  const [inputs = '', is = '', body = '', at = '0', ...extras] = says.split(' ');
  const context = extras.find((each) => each.startsWith(CONTEXT))?.slice(CONTEXT.length);
  const flags = { isVolatile: extras.includes(VOLATILE), isRefreshed: extras.includes(REFRESHED) };
  return { inputs, is, body, at: Number(at), context, ...flags };
}

/** Undefined if none is known, or if the last one may have been interrupted. */
export function findLastWrite(eventIds: readonly EventId[], key: EffectKey, tables: Tables): WrittenCheck | undefined {
  const rows = eventIds.flatMap((id) => getRow(tables, 'effects', tableKey(id, CHECK_SLOT, key)) ?? []);
  const [done] = rows.flatMap((row) => row.done ?? []).sort((a, b) => b.at - a.at);
  if (done === undefined || rows.some(({ at }) => at > done.at)) return undefined;
  return { ...decodeWrittenCheck(done.says ?? ''), at: done.at };
}
