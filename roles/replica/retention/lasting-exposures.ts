import { formatUtcDay } from '#protocols/time.ts';
import { EXPOSURE_AFTERMATH_MS, loadExposureEnd } from '../queries/exposure-ends.ts';
import { iterateSubjectExposures } from '../queries/exposures.ts';
import { type LastingRowsOf, remove } from '../tables/projection.ts';

/** Exposures last as long as the outcomes of their day. Their ends are recorded while their events are still known. */
export const LASTING_EXPOSURES: LastingRowsOf<'trials'> = {
  field: 'trials',
  async *iterate({ cutoff, now, firstKeptDay, canRecord, journal, tables }) {
    // With a short retention, ends must be recorded in less than an hour.
    const finalAt = Math.max(now - EXPOSURE_AFTERMATH_MS, (now + cutoff) / 2);
    for await (const { firstSince, rows } of iterateSubjectExposures(tables)) {
      for (const [key, { trial: exposure, at }] of rows) {
        if (formatUtcDay(exposure.since) < firstKeptDay) yield { deletions: [remove('trials', key)] };
        else if (canRecord) {
          const end = await loadExposureEnd(exposure, firstSince, { journal, tables });
          // Another orchestrator may still have the event that has expired here.
          const isNew = end !== undefined && end !== exposure.end && end.at <= finalAt && end.flaw !== 'expired';
          yield isNew ? { item: { ...exposure, end } } : { item: exposure, recordedAt: at };
        }
      }
    }
  },
};
