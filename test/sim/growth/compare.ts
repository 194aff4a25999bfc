import { ENDS, type Outcome, READ_DIFF, type TaskEnd } from './outcomes.ts';
import type { Plan } from './plan.ts';

/** One way in which an item ended worse with the added node. */
export interface Loss {
  /**
   * - task: a general's worst task ended worse
   * - evidence: a model was shown less, or the forge shows less
   * - blocked: the check no longer passes
   * - unfounded: the check passes with less evidence
   */
  readonly kind: 'task' | 'evidence' | 'blocked' | 'unfounded';
  readonly text: string;
  /** Absent if it does not depend on one general. */
  readonly general?: string;
}

export function listLosses(before: Outcome, after: Outcome, plan: Plan): Loss[] {
  const missing = before.evidence.filter(({ text }) => after.evidence.every((each) => each.text !== text));
  return [
    ...compareTasks(before.tasks, after.tasks),
    ...missing.map(({ text, general }): Loss => ({ kind: 'evidence', general, text: `no longer: ${text}` })),
    ...compareChecks(before, after, plan),
  ];
}

/** Stricter than a comparison of events: what one general gains does not make up for what another loses. */
function compareTasks(before: readonly TaskEnd[], after: readonly TaskEnd[]): Loss[] {
  return [...new Set(before.map(({ general }) => general))].flatMap((general): Loss[] => {
    const [was, is] = [rankWorst(before, general), rankWorst(after, general)];
    return is < was ? [{ kind: 'task', general, text: `${general} was ${ENDS[was]}, and is ${ENDS[is]}` }] : [];
  });
}

function rankWorst(tasks: readonly TaskEnd[], general: string): number {
  const ranks = tasks.filter((each) => each.general === general).map(({ end }) => ENDS.indexOf(end));
  return ranks.length === 0 ? 0 : Math.min(...ranks);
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
