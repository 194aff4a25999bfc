import { type Draft, formatSubject, LAYERS, type Subject } from './draft.ts';
import type { Scene } from './scene.ts';

/** Returns the most likely cause first, and nothing that another lead covers. */
export function rankDrafts(drafts: readonly Draft[], { workloads, names, isWholeCluster }: Scene): Draft[] {
  const toKeys = (subjects: readonly Subject[]) => new Set(subjects.map(formatSubject));
  const named = toKeys(workloads.filter(({ isNamed }) => isNamed));
  const isNamed = (subject: Subject) => names.includes(subject.name) || named.has(formatSubject(subject));
  const isRelated = ({ subject, affects = [] }: Draft) => [subject, ...affects].some(isNamed);
  const strong = drafts.filter(({ isStrong }) => isStrong);
  const covered = toKeys(strong.flatMap(({ covers = [] }) => covers));
  const affected = toKeys(strong.flatMap(({ affects = [] }) => affects));
  // Something fails in every large cluster, and rarely explains an alert about something else.
  const isNarrow = isWholeCluster && drafts.some(isRelated);
  const rows = drafts
    .filter(({ subject }) => !covered.has(formatSubject(subject)))
    // Many healthy programs log errors.
    .filter((draft) => draft.isStrong || draft.layer !== 'program' || strong.length === 0 || isRelated(draft))
    .map((draft) => {
      const isStrong = draft.isStrong && (!isNarrow || isRelated(draft));
      const isSymptom = draft.layer === 'program' && affected.has(formatSubject(draft.subject));
      const order = [
        !isStrong,
        draft.layer === 'unused',
        !isRelated(draft),
        LAYERS.indexOf(draft.layer),
        isSymptom,
        !isNamed(draft.subject),
        -(draft.affects?.length ?? 0),
      ];
      return { draft: { ...draft, isStrong }, order: order.map(Number) };
    });
  rows.sort((a, b) => a.order.map((value, at) => value - (b.order[at] ?? 0)).find(Boolean) ?? 0);
  return rows.map(({ draft }) => draft);
}
