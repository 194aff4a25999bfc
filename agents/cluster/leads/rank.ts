import { type Draft, formatSubject, LAYERS, type Subject } from './draft.ts';
import { calls, type Examined, type Scene } from './scene.ts';

/** Returns the most likely cause first, and nothing that another lead covers. */
export function rankDrafts(drafts: readonly Draft[], { workloads, names, isWholeCluster }: Scene): Draft[] {
  const toKeys = (subjects: readonly Subject[]) => new Set(subjects.map(formatSubject));
  const namedWorkloads = workloads.filter(({ isNamed }) => isNamed);
  const [named, needed] = [toKeys(namedWorkloads), toKeys(addDependencies(namedWorkloads, workloads))];
  const isNamed = (subject: Subject) => names.includes(subject.name) || named.has(formatSubject(subject));
  const isRelated = ({ subject, affects = [] }: Draft) =>
    isNamed(subject) || [subject, ...affects].some((each) => needed.has(formatSubject(each)));
  const strong = drafts.filter(({ isStrong }) => isStrong);
  const covered = toKeys(strong.flatMap(({ covers = [] }) => covers));
  const affected = toKeys(strong.flatMap(({ affects = [] }) => affects));
  // Something fails in every large cluster, and rarely explains an alert about something else.
  const isNarrow = isWholeCluster && drafts.some(isRelated);
  const rows = drafts
    .filter(({ subject }) => !covered.has(formatSubject(subject)))
    // Many healthy programs log errors.
    .filter((draft) => draft.isStrong || draft.layer !== 'program' || strong.length === 0 || isNamed(draft.subject))
    .map((draft) => {
      const isStrong = draft.isStrong && (!isNarrow || isRelated(draft));
      const isSymptom = draft.layer === 'program' && affected.has(formatSubject(draft.subject));
      // What is wrong with the alert's own workload says more than a failure that nothing connects to it.
      const isOwnTrouble = named.has(formatSubject(draft.subject)) && !['change', 'unused'].includes(draft.layer);
      const order = [
        !(isStrong && isRelated(draft)),
        !isOwnTrouble && !(isStrong && isRelated(draft)),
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

/** Adds the workloads that these call, directly or through others. */
function addDependencies(start: readonly Examined[], all: readonly Examined[]): Examined[] {
  const found = new Set(start);
  for (const caller of found)
    for (const each of all) if (each.services.some((service) => calls(caller, service))) found.add(each);
  return [...found];
}
