import { loadRemarkOutcomes } from '#agents/review/tables/outcomes.ts';
import type { Exposure, ExposureEnd, Variant } from '#protocols/records/experiment-records.ts';
import type { RemarkOutcomes } from '#protocols/records/outcome-records.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { EXPOSURE_AFTERMATH_MS, loadExposureEnd } from '#roles/replica/queries/exposure-ends.ts';
import { iterateSubjectExposures } from '#roles/replica/queries/exposures.ts';

/** One subject in one experiment: the unit of randomisation, and so the unit of all statistics. */
export interface TestedSubject {
  readonly variant: Variant;
  /** Wall clock of its first and last decision. */
  readonly from: number;
  readonly until: number;
  /** Its exposures that have ended. */
  readonly ends: readonly (ExposureEnd & Pick<Exposure, 'since'>)[];
  /** Why it is not counted. */
  readonly flaw: string | undefined;
  /**
   * Posted while the variant worked on it, by any general. A remark that two generals find is posted once, so counting
   * only those of the variant would reward the faster one.
   */
  readonly remarks: readonly RemarkOutcomes[];
}

/** The clock of the node that publishes may be behind that of the owner. */
const CLOCK_MARGIN_MS = 60_000;

/** Returns the subjects of all experiments, as far as this node knows. */
export async function loadTestedSubjects(parts: EventHistoryParts): Promise<TestedSubject[]> {
  const subjects: TestedSubject[] = [];
  for await (const { firstSince, rows } of iterateSubjectExposures(parts.tables)) {
    const exposures = rows.map(([, { trial: exposure }]) => exposure).sort((a, b) => a.since - b.since);
    for (const [first, ...later] of Map.groupBy(exposures, ({ variant }) => variant.design).values()) {
      if (first !== undefined) subjects.push(await loadSubject([first, ...later], firstSince, parts));
    }
  }
  return subjects;
}

async function loadSubject(
  exposures: readonly [Exposure, ...Exposure[]],
  firstSince: number,
  parts: EventHistoryParts,
): Promise<TestedSubject> {
  const [{ subject, variant, since: from }] = exposures;
  const ends: TestedSubject['ends'][number][] = [];
  for (const exposure of exposures) {
    const end = await loadExposureEnd(exposure, firstSince, parts);
    if (end !== undefined) ends.push({ ...end, since: exposure.since });
  }
  const lastEnd = ends.reduce((last, { at }) => Math.max(last, at), 0);
  const remarks = (await loadRemarkOutcomes(subject, parts.tables)).filter(
    ({ since, outcomes }) =>
      outcomes.includes('posted') && since >= from - CLOCK_MARGIN_MS && since <= lastEnd + EXPOSURE_AFTERMATH_MS,
  );
  const flaw = ends.find((end) => end.flaw !== undefined)?.flaw;
  return { variant, from, until: exposures.at(-1)?.since ?? from, ends, flaw, remarks };
}
