import { omitUndefined } from '#lib/omit-undefined.ts';
import { sumBy } from '#lib/sum.ts';
import type { Position } from '#protocols/ids.ts';
import type { Exposure, ExposureEnd, ExposureFlaw } from '#protocols/records/experiment-records.ts';
import { type Fact, filterByType, isEnded, type Task } from '../tables/event-history.ts';
import { getExposure } from '../tables/exposures.ts';
import { getRow } from '../tables/rows.ts';
import { getTaskUsage } from '../tables/usage.ts';
import { type EventHistoryParts, loadFacts } from './event-histories.ts';
import { foldEventHistory } from './fold-history.ts';
import { loadDecidedEventIds } from './subject-events.ts';

/** How long after the end of an exposure its remarks may still be posted. Until then its end is not recorded. */
export const EXPOSURE_AFTERMATH_MS = 60 * 60_000;

/**
 * Returns the outcome of an exposure, or undefined while its tasks are open. Unless a final outcome is recorded, it is
 * derived from the records of the event.
 * @param firstSince when the first exposure of this route on the subject started
 */
export async function loadExposureEnd(
  exposure: Exposure,
  firstSince: number,
  parts: EventHistoryParts,
): Promise<ExposureEnd | undefined> {
  const { eventId, since, variant, end: recorded } = exposure;
  // Only a failure can still change: by the retry of a dead letter.
  if (recorded?.failed === 0) return recorded;
  const facts = await loadFacts(eventId, parts);
  const { distribution, tasks: all } = foldEventHistory(eventId, facts);
  if (distribution === undefined) return recorded ?? { at: since, done: 0, failed: 0, costNanoUsd: 0, flaw: 'expired' };
  const tasks = all.filter(({ plan }) => plan.rule === variant.route);
  if (!tasks.every(isEnded) || distribution.waiting.some(({ rule }) => rule === variant.route)) return recorded;
  const at = Math.max(since, ...tasks.map(({ done, dead, superseded }) => (done ?? dead ?? superseded)?.at ?? 0));
  if (recorded !== undefined && recorded.at >= at) return recorded;
  const usages = tasks.flatMap(({ slot }) => getTaskUsage({ eventId, slot }, parts.tables) ?? []);
  const isUnpriced = usages.some((each) => each.costNanoUsd === 0 && each.promptTokens + each.completionTokens > 0);
  const done = tasks.filter((task) => task.done !== undefined && task.done.result.incomplete === undefined).length;
  const flaw =
    (await findFlaw(exposure, { tasks, all, facts }, parts)) ??
    (await findStrayDecision(exposure, { from: firstSince, until: at + EXPOSURE_AFTERMATH_MS }, parts));
  return {
    at,
    done,
    failed: tasks.filter(({ state }) => state !== 'superseded').length - done,
    costNanoUsd: sumBy(usages, ({ costNanoUsd }) => costNanoUsd),
    ...(isUnpriced && { isUnpriced }),
    ...omitUndefined({ flaw }),
  };
}

interface ExposureRecords {
  /** The variant's tasks. */
  readonly tasks: readonly Task[];
  /** The tasks of all routes. */
  readonly all: readonly Task[];
  readonly facts: readonly Fact[];
}

async function findFlaw(
  { subject, variant }: Exposure,
  { tasks, all, facts }: ExposureRecords,
  parts: EventHistoryParts,
): Promise<ExposureFlaw | undefined> {
  const decisions = filterByType(facts, 'distribution');
  const isReviewedOutside = decisions
    .flatMap(({ record }) => record.reviewedFor ?? [])
    .some(
      ({ rule, eventId }) => rule === variant.route && getExposure(rule, subject, eventId, parts.tables) === undefined,
    );
  if (variant.isOverridden || isReviewedOutside) return 'overridden';
  const accepted = filterByType(facts, 'accepted').filter(({ record }) => hasSlot(tasks, record));
  // compat: 0.1.0 counts no remarks when it publishes for all generals.
  const published = filterByType(facts, 'effect').filter(
    ({ record }) => ['review', 'comment'].includes(record.kind) && !hasSlot(all, record),
  );
  for (const { position } of [...decisions, ...accepted, ...published]) {
    if (await isByOlderBuild(position, parts)) return 'older-build';
  }
  if (variant.model === undefined) return undefined;
  // A partner's second opinion has the partner's model.
  const own = tasks.filter(({ general }) => variant.generals.includes(general));
  // A coding agent has its own model. compat: 0.1.0 owners offer a task without its model.
  const isOtherModel =
    accepted.some(({ record }) => hasSlot(own, record) && record.model !== variant.model) ||
    own.some(({ done }) => done?.result.agent !== undefined);
  return isOtherModel ? 'other-model' : undefined;
}

function hasSlot(tasks: readonly Task[], { slot }: Pick<Task, 'slot'>): boolean {
  return tasks.some((task) => task.slot === slot);
}

/** Looks for another event of the subject that was routed by an owner that does not know the experiment. */
async function findStrayDecision(
  { subject, variant: { route } }: Exposure,
  { from, until }: { readonly from: number; readonly until: number },
  parts: EventHistoryParts,
): Promise<ExposureFlaw | undefined> {
  for (const eventId of await loadDecidedEventIds(subject, parts.tables)) {
    if (getExposure(route, subject, eventId, parts.tables) !== undefined) continue;
    const facts = await loadFacts(eventId, parts, { types: ['distribution'] });
    for (const { position, record } of filterByType(facts, 'distribution')) {
      if (record.at < from || record.at > until || record.revision > 0 || record.slots.length === 0) continue;
      if (await isByOlderBuild(position, parts)) return 'older-build';
      if (record.slots.some(({ rule }) => rule === route)) return 'other-routes';
    }
  }
  return undefined;
}

/**
 * compat: 0.1.0 has no `models` on its card. Reads the log's first card (L1), because the node may have been upgraded
 * since.
 */
async function isByOlderBuild(position: Position, { journal, tables }: EventHistoryParts): Promise<boolean> {
  const first = await journal.read({ ...position, seq: 0 });
  const { card } =
    (first?.ok && first.record.type === 'card' ? first.record : getRow(tables, 'cards', position.origin)) ?? {};
  return card !== undefined && card.models === undefined;
}
