import { ENDS, type Outcome, READ_DIFF } from './outcomes.ts';
import type { Plan } from './plan.ts';

/** One way in which an item ended worse with the added node. */
export interface Loss {
  /**
   * - event: the events were complete, and one is incomplete, dead or open
   * - task: a general's worst task ended worse
   * - evidence: a model was shown less, or the forge shows less
   * - blocked: the check no longer passes
   * - unfounded: the check passes with less evidence
   */
  readonly kind: 'event' | 'task' | 'evidence' | 'blocked' | 'unfounded';
  readonly text: string;
  /** Absent if it does not depend on one general. */
  readonly general?: string;
}

export function listLosses(before: Outcome, after: Outcome, plan: Plan): Loss[] {
  const missing = before.evidence.filter(({ text }) => after.evidence.every((each) => each.text !== text));
  return [
    ...compareEvents(before, after),
    ...compareTasks(before, after),
    ...missing.map(({ text, general }): Loss => ({ kind: 'evidence', general, text: `no longer: ${text}` })),
    ...compareChecks(before, after, plan),
  ];
}

/** Complete is what an operator sees as `done`. Fixed rules show that too, but are no substitute for a model. */
function compareEvents(before: Outcome, after: Outcome): Loss[] {
  const isDone = ({ states }: Outcome) => states.length > 0 && states.every((state) => state === 'done');
  if (!isDone(before) || before.tasks.length === 0) return [];
  if (!isDone(after)) return [{ kind: 'event', text: `was done, and is ${after.states.join(' and ') || 'missing'}` }];
  const isLeftToRules = usesModel(before) && !usesModel(after);
  return isLeftToRules ? [{ kind: 'event', text: 'was done by a model, and is done by fixed rules' }] : [];
}

/** True if no general had to answer by fixed rules alone. */
export function usesModel(outcome: Outcome): boolean {
  return outcome.tasks.every(({ general }) => ENDS[rankEnd(outcome, general)] !== 'answered by fixed rules');
}

/** Stricter than a comparison of events: what one general gains does not make up for what another loses. */
function compareTasks(before: Outcome, after: Outcome): Loss[] {
  return [...new Set(before.tasks.map(({ general }) => general))].flatMap((general): Loss[] => {
    if (isRankingReplaced(after, general)) return [];
    const [was, is] = [rankEnd(before, general), rankEnd(after, general)];
    return is < was ? [{ kind: 'task', general, text: `${general} was ${ENDS[was]}, and is ${ENDS[is]}` }] : [];
  });
}

/** The priority general gets an alert only while no node can investigate it. */
function isRankingReplaced({ item, tasks }: Outcome, general: string): boolean {
  const generals = tasks.map((each) => each.general);
  return (
    item.work.is === 'alert' && general === 'priority' && generals.includes('triage') && !generals.includes(general)
  );
}

/** A general's worst task counts. For an alert that names a cluster, the best answer does, as in its thread. */
function rankEnd({ item, tasks }: Outcome, general: string): number {
  const ranks = tasks.filter((each) => each.general === general).map(({ end }) => ENDS.indexOf(end));
  const worst = ranks.length === 0 ? 0 : Math.min(...ranks);
  const isNamed = item.work.is === 'alert' && item.work.clusters.length > 0;
  return isNamed && worst >= ENDS.indexOf('answered by fixed rules') ? Math.max(...ranks) : worst;
}

function compareChecks(before: Outcome, after: Outcome, { nodes, added }: Plan): Loss[] {
  const { check, item } = after;
  const readers = listReaders(after);
  const change = item.work.is === 'pull' ? item.work.change : undefined;
  if (!check?.isGreen) {
    // Fixed rules do not report what the model does.
    const isNewFinding = change !== 'clean' && readers.length > 0 && listReaders(before).length === 0;
    const text = `the check passed, and is "${check?.title ?? 'missing'}"`;
    return before.check?.isGreen && !isNewFinding ? [{ kind: 'blocked', text }] : [];
  }
  const gaps = [
    ...listReaders(before).flatMap((general) =>
      readers.includes(general) ? [] : [{ general, gap: `${general} has not read the diff` }],
    ),
    ...(readers.length === 0 && [...nodes, added].some(({ model }) => model)
      ? [{ gap: 'no model has read the diff' }]
      : []),
    ...(readers.length > 0 && change === 'flaw' ? [{ gap: 'a model has found the flaw' }] : []),
  ];
  return gaps.map(({ gap, ...rest }) => ({ ...rest, kind: 'unfounded', text: `the check passes, although ${gap}` }));
}

function listReaders({ evidence }: Outcome): string[] {
  return evidence.flatMap(({ general, text }) => (general !== undefined && text.endsWith(READ_DIFF) ? [general] : []));
}
