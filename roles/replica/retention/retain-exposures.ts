import { hasCode } from '../../../protocols/errors.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { MAX_TRIALS_PER_RECORD, type Trial } from '../../../protocols/records/experiment-records.ts';
import { timestamp } from '../../../protocols/time.ts';
import type { Journal } from '../../ports/store/journal.ts';
import { loadTrialEnd, TRIAL_AFTERMATH_MS } from '../queries/exposure-ends.ts';
import { iterateSubjectTrials } from '../queries/exposures.ts';
import type { ExpireParts } from '../tables/projection.ts';
import { remove } from '../tables/projection.ts';
import { toUtcDay } from '../tables/usage.ts';
import { computeFirstKeptDay } from './expire-usage.ts';
import { findCopyBlocker, isOrchestrator } from './holds.ts';
import type { UsageTotalsOptions, UsageTotalsParts } from './record-usage-totals.ts';

export interface RetainTrialsParts extends UsageTotalsParts {
  readonly replica: Journal & Pick<ExpireParts['replica'], 'note'>;
}

/**
 * Records the ends of trials while their events are still known, records them again once those records are old (L10),
 * and expires them with the outcomes of their day. Must run before the floor rises.
 */
export async function retainTrials({ self, cutoff }: UsageTotalsOptions, parts: RetainTrialsParts): Promise<void> {
  const { replica, tables, runtime, mesh } = parts;
  const first = computeFirstKeptDay(cutoff, runtime.wall());
  // With a short retention, ends must be recorded in less than an hour.
  const finalAt = Math.max(runtime.wall() - TRIAL_AFTERMATH_MS, (runtime.wall() + cutoff) / 2);
  const isWriter = isOrchestrator(self, mesh) && mesh?.isReady() === true;
  const canRenew = findCopyBlocker(mesh) === undefined;
  const due: Trial[] = [];
  for await (const { firstSince, rows } of iterateSubjectTrials(tables)) {
    const expired = rows.filter(([, { trial }]) => toUtcDay(trial.since) < first);
    if (expired.length > 0) await replica.note(expired.map(([key]) => remove('trials', key)));
    for (const [, { trial, at }] of isWriter ? rows.filter((row) => !expired.includes(row)) : []) {
      const end = await loadTrialEnd(trial, firstSince, { journal: replica, tables });
      // Another orchestrator may still have the event that has expired here.
      const isNew = end !== undefined && end !== trial.end && end.at <= finalAt && end.flaw !== 'expired';
      if (isNew || (canRenew && at <= cutoff)) due.push(isNew ? { ...trial, end } : trial);
      if (due.length === MAX_TRIALS_PER_RECORD) await appendTrials(due.splice(0), parts);
    }
  }
  if (due.length > 0) await appendTrials(due, parts);
}

async function appendTrials(trials: Trial[], { replica, runtime }: RetainTrialsParts): Promise<void> {
  try {
    await replica.append({ v: WIRE_VERSION, type: 'outcomes', at: timestamp(runtime), remarks: [], trials });
  } catch (error) {
    // This node has no valid credential, which is reported as a separate concern.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}
