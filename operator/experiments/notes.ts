import { plural } from '#lib/plural.ts';
import type { ExperimentNote } from '#protocols/api/experiments.ts';
import type { Presence } from '#protocols/presence.ts';
import type { ExposureFlaw, Variant } from '#protocols/records/experiment-records.ts';
import { isUnpriced } from './figures.ts';
import type { TestedSubject } from './subjects.ts';

const SAME_ROUTES = 'Run this version with the same routes on every orchestrator.';

const FLAW_NOTES: Readonly<Record<ExposureFlaw, ExperimentNote>> = {
  'older-build': { problem: 'a node of an older version routed, ran or published the work', fix: 'Upgrade all nodes.' },
  'other-routes': { problem: 'an orchestrator routed an event without the variants', fix: SAME_ROUTES },
  'other-model': {
    problem: 'a coding agent ran the task, or it ran without the model of the variant',
    fix: 'Coding agents use the model of `runs`, which a variant cannot change.',
  },
  overridden: {
    problem: 'another route assigned the event or its commit to a general of the variant first',
    fix: 'Put the route with the variants first, and disable others for its generals, such as review-started.',
  },
  expired: {
    problem: 'the events expired before an orchestrator had recorded how their tasks ended',
    fix: 'Keep an orchestrator running.',
  },
};

function countSubjects(count: number): string {
  return plural(count, 'pull request or issue', 'pull requests or issues');
}

/** Reports which subjects of an experiment are excluded, and which figures are misleading. */
export function listSubjectNotes(subjects: readonly TestedSubject[]): ExperimentNote[] {
  const known: Readonly<Partial<Record<string, ExperimentNote>>> = FLAW_NOTES;
  const flaws = [...Map.groupBy(subjects, ({ flaw }) => flaw)].flatMap(([flaw, { length }]) => {
    if (flaw === undefined) return [];
    const { problem, fix } = known[flaw] ?? { problem: flaw, fix: 'Run this command on a node of the newest version.' };
    return [{ problem: `${countSubjects(length)} excluded from the comparison: ${problem}`, fix }];
  });
  const unpriced = subjects.filter((subject) => subject.flaw === undefined && isUnpriced(subject)).length;
  const problem = `${countSubjects(unpriced)} used a model without a price, which counts as $0`;
  return [...flaws, ...(unpriced > 0 ? [{ problem, fix: 'Set `prices` for the model in model.catalog.' }] : [])];
}

/** Names the generals of variants that no live node offers with their model. */
export function listModelNotes(variants: readonly Variant[], live: readonly Presence[]): ExperimentNote[] {
  const isOffered = (general: string, model: string) =>
    live.some(({ card }) => card.models?.includes(model) && card.generals.some(({ name }) => name === general));
  return variants.flatMap(({ name, generals, model }) =>
    generals
      .filter((general) => model !== undefined && !isOffered(general, model))
      .map((general) => ({
        problem: `the tasks of variant ${name} are waiting: no live node runs ${general} with the model ${model}`,
        fix: 'Add the model to `model.classes` or `model.providers` of a node with that general.',
      })),
  );
}

/** Reports the nodes that currently cause subjects to be excluded. */
export function listMeshNotes(live: readonly Presence[]): ExperimentNote[] {
  const digests = new Set(live.flatMap(({ health }) => health?.settings?.routes ?? []));
  const driftProblem =
    'the orchestrators have different routes, so an experiment may get only some of its pull requests and issues';
  return digests.size > 1 ? [{ problem: driftProblem, fix: SAME_ROUTES }] : [];
}
