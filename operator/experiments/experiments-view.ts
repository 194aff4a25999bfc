import type { Experiment, ExperimentsView, VariantLine } from '#protocols/api/experiments.ts';
import type { Presence } from '#protocols/presence.ts';
import type { Variant } from '#protocols/records/experiment-records.ts';
import { formatUtcDay } from '#protocols/time.ts';
import { findFirstDay } from '#protocols/work/period.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { computeFigures } from './figures.ts';
import { listMeshNotes, listModelNotes, listSubjectNotes } from './notes.ts';
import { MIN_SUBJECTS } from './statistics.ts';
import { loadTestedSubjects, type TestedSubject } from './subjects.ts';

export interface ExperimentsFilter {
  /** UTC day. Experiments without a decision since then are omitted, unless they are configured. */
  readonly since?: string;
  readonly now: number;
  /** The variants in this node's routes. */
  readonly configured: readonly Variant[];
}

export interface ExperimentsParts extends EventHistoryParts {
  readonly roster: Pick<Roster, 'members'>;
}

/** Compares the variants of routes, each over all its subjects. */
export async function loadExperimentsView(
  { now, since = findFirstDay(now), configured }: ExperimentsFilter,
  parts: ExperimentsParts,
): Promise<ExperimentsView> {
  const live = parts.roster.members().flatMap((member) => (member.live ? [member.presence] : []));
  const tested = Map.groupBy(await loadTestedSubjects(parts), ({ variant }) => toExperimentKey(variant));
  const planned = Map.groupBy(configured, toExperimentKey);
  const isListed = (key: string) =>
    planned.has(key) || tested.get(key)?.some(({ until }) => formatUtcDay(until) >= since);
  const experiments = [...new Set([...planned.keys(), ...tested.keys()])]
    .filter(isListed)
    .flatMap((key) => buildExperiment(planned.get(key) ?? [], tested.get(key) ?? [], live) ?? [])
    .sort((a, b) => (b.until ?? now) - (a.until ?? now));
  return { since, needed: MIN_SUBJECTS, experiments, notes: experiments.length > 0 ? listMeshNotes(live) : [] };
}

function toExperimentKey({ route, design }: Variant): string {
  return `${route} ${design}`;
}

function buildExperiment(
  planned: readonly Variant[],
  subjects: readonly TestedSubject[],
  live: readonly Presence[],
): Experiment | undefined {
  const known = [...planned, ...subjects.map(({ variant }) => variant)];
  const [first] = known;
  if (first === undefined) return undefined;
  const arms = first.names.map((name) => {
    const own = subjects.filter(({ variant }) => variant.name === name);
    const counted = own.filter(({ flaw, ends }) => flaw === undefined && ends.length > 0);
    const leftOut = own.filter(({ flaw }) => flaw !== undefined).length;
    return { name, counted, leftOut, open: own.length - counted.length - leftOut };
  });
  const figures = computeFigures(arms);
  const variants = arms.map(({ name, counted, leftOut, open }, i): VariantLine => {
    const { generals, strategy, model } = known.find((variant) => variant.name === name) ?? {};
    const setup = { ...(generals && { generals, strategy }), model };
    return { name, ...setup, subjects: counted.length, open, leftOut, figures: figures[i] ?? [] };
  });
  const times = subjects.flatMap(({ from, until }) => [from, until]).sort((a, b) => a - b);
  return {
    route: first.route,
    design: first.design,
    ...(times.length > 0 && { from: times[0], until: times.at(-1) }),
    variants,
    notes: [...listSubjectNotes(subjects), ...listModelNotes(planned, live)],
  };
}
