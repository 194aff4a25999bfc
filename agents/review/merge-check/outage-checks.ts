import { sharedKey } from '#protocols/effects/effects.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { type Repeater, repeatWork } from '#roles/background/work-queue.ts';
import { rankWriters } from '#roles/background/writing-order.ts';
import { isEventPaused } from '#roles/policy/definitions/pause.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import { isForgotten } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { withCurrentName } from '#roles/replica/tables/connections.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { loadFirstEvent } from '../queries/history.ts';
import { isPartlyKnown } from '../queries/review-state.ts';
import { getSubjectNumber, getSubjectRepository } from '../tables/pulls.ts';
import { loadCommitReviews } from './commit-verdict.ts';
import type { MergeChecksParts } from './merge-checks.ts';
import { toCheckBody, type Verdict } from './verdict.ts';
import { describeCheckEffect, encodeWrittenCheck, findLastWrite } from './written-check.ts';

type OutageCheckParts = Pick<
  MergeChecksParts,
  'journal' | 'tables' | 'roster' | 'runtime' | 'service' | 'sets' | 'isReady' | 'knownSince'
>;

const INTERVAL_MS = MINUTE_MS;
const MAX_WRITES_PER_ROUND = 20;
/** Differs from every digest, so a general that returns writes the check again. */
const OUTAGE = 'outage';
export const OUTAGE_VERDICT: Verdict = {
  is: 'pending',
  title: 'Review pending: no reviewer is available',
  advice:
    'The review starts automatically when one returns. Whoever runs mindmesh finds details with `mindmesh status`.',
  details: '',
};

/** Gives waiting heads a pending check while no general that writes checks is running. It never passes or fails one. */
export function watchOutageChecks(self: PeerId, parts: OutageCheckParts): Repeater {
  const { runtime } = parts;
  let before: ReadonlySet<string> = new Set();
  const warn = (error: unknown) =>
    runtime.log.warn(
      { problem: errorMessage(error), retryMs: INTERVAL_MS },
      'cannot write a pending check; will retry',
    );
  const round = async (signal: AbortSignal) => {
    const subjects = new Set(parts.isReady() ? await listUnattended(self, parts) : []);
    // A restart is over by the second round.
    const due = subjects.intersection(before);
    before = subjects;
    let writes = 0;
    for (const subject of due) {
      if (writes === MAX_WRITES_PER_ROUND || signal.aborted) return;
      if ((await writeCheck(subject, parts, signal).catch(warn)) !== false) writes++;
    }
  };
  return repeatWork('cannot list the heads that need a pending check', INTERVAL_MS, runtime, round);
}

async function listUnattended(self: PeerId, { tables, roster }: OutageCheckParts): Promise<string[]> {
  const members = roster.members();
  const generals = (await rangeRows(tables, 'cards')).flatMap(([, { card }]) =>
    card.writes?.includes('check-run') && !isForgotten(card.peer, tables) ? [card] : [],
  );
  return (await tables.range('open_pulls')).flatMap(([subject]) => {
    if (rankWriters(subject, { kind: 'check-run', subject }, members).length > 0) return [];
    const reporters = members.flatMap(({ peer, live, presence: { card } }) =>
      live && generals.some((general) => canStandIn(card, general, subject)) ? [peer] : [],
    );
    return rendezvousOwner(getSubjectRepository(subject), reporters) === self ? [subject] : [];
  });
}

/** Whether a node may begin a check that a general must complete. One that stays pending would block the merge. */
export function canStandIn(node: NodeCard, general: NodeCard, subject: string): boolean {
  const writes = node.checkAuthor !== undefined && !node.roles.includes('general') && hasForgeAccess(node, subject);
  // Other forges have only commit statuses, which any account can replace.
  const isSameAuthor = parseForgeHost(subject) !== undefined || node.checkAuthor === general.checkAuthor;
  return writes && isSameAuthor && hasForgeAccess(general, subject);
}

/** @returns false if the head needs none */
async function writeCheck(subject: string, parts: OutageCheckParts, signal: AbortSignal): Promise<boolean> {
  const { tables, runtime, service, sets } = parts;
  const pull = getRow(tables, 'pulls', subject);
  if (pull === undefined) return false;
  const { open, eventIds } = await loadCommitReviews(subject, pull, parts);
  const key = sharedKey(getSubjectRepository(subject), `check ${pull.head}`);
  const { is = 'pending', inputs } = findLastWrite(eventIds, key, tables) ?? {};
  const isWaiting =
    open.length > 0 &&
    open.every((each) => each.state.state === 'pending' && !each.override && !isPartlyKnown(each, parts));
  const stored = isWaiting && is === 'pending' && inputs !== OUTAGE && (await loadFirstEvent(eventIds, parts));
  const event = stored && withCurrentName(stored, tables);
  if (!event || isEventPaused(sets?.current()?.definitions, event)) return false;
  const written = { inputs: OUTAGE, body: OUTAGE, context: OUTAGE, isVolatile: false, isRefreshed: false };
  await service.perform(
    {
      ...describeCheckEffect(event, pull.head, key),
      body: { ...toCheckBody(OUTAGE_VERDICT), pull: getSubjectNumber(subject) },
      says: encodeWrittenCheck({ ...written, is, at: Math.round(runtime.wall()) }),
    },
    signal,
  );
  return true;
}
