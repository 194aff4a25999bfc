import { hasCode } from '#protocols/errors.ts';
import { type Exposure, MAX_EXPOSURES_PER_RECORD } from '#protocols/records/experiment-records.ts';
import { timestamp } from '#protocols/time.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { EXPOSURE_AFTERMATH_MS, loadExposureEnd } from '../queries/exposure-ends.ts';
import { iterateSubjectExposures } from '../queries/exposures.ts';
import type { ExpireParts } from '../tables/projection.ts';
import { remove } from '../tables/projection.ts';
import { toUtcDay } from '../tables/usage.ts';
import { computeFirstKeptDay } from './expire-usage.ts';
import { findCopyBlocker, isOrchestrator } from './holds.ts';
import type { UsageTotalsOptions, UsageTotalsParts } from './record-usage-totals.ts';

export interface RetainExposuresParts extends UsageTotalsParts {
  readonly replica: Journal & Pick<ExpireParts['replica'], 'note'>;
}

/**
 * Records the ends of exposures while their events are still known, records them again once those records are old (L10),
 * and expires them with the outcomes of their day. Must run before the floor rises.
 */
export async function retainExposures(
  { self, cutoff }: UsageTotalsOptions,
  parts: RetainExposuresParts,
): Promise<void> {
  const { replica, tables, runtime, mesh } = parts;
  const first = computeFirstKeptDay(cutoff, runtime.wall());
  // With a short retention, ends must be recorded in less than an hour.
  const finalAt = Math.max(runtime.wall() - EXPOSURE_AFTERMATH_MS, (runtime.wall() + cutoff) / 2);
  const isWriter = isOrchestrator(self, mesh) && mesh?.isReady() === true;
  const canRenew = findCopyBlocker(mesh) === undefined;
  const due: Exposure[] = [];
  for await (const { firstSince, rows } of iterateSubjectExposures(tables)) {
    const expired = rows.filter(([, { trial: exposure }]) => toUtcDay(exposure.since) < first);
    if (expired.length > 0) await replica.note(expired.map(([key]) => remove('trials', key)));
    for (const [, { trial: exposure, at }] of isWriter ? rows.filter((row) => !expired.includes(row)) : []) {
      const end = await loadExposureEnd(exposure, firstSince, { journal: replica, tables });
      // Another orchestrator may still have the event that has expired here.
      const isNew = end !== undefined && end !== exposure.end && end.at <= finalAt && end.flaw !== 'expired';
      if (isNew || (canRenew && at <= cutoff)) due.push(isNew ? { ...exposure, end } : exposure);
      if (due.length === MAX_EXPOSURES_PER_RECORD) await appendExposures(due.splice(0), parts);
    }
  }
  if (due.length > 0) await appendExposures(due, parts);
}

async function appendExposures(exposures: Exposure[], { replica, runtime }: RetainExposuresParts): Promise<void> {
  try {
    await replica.append({ type: 'outcomes', at: timestamp(runtime), remarks: [], trials: exposures });
  } catch (error) {
    // This node has no valid credential, which is reported as a separate concern.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}
