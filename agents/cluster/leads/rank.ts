import { type Draft, formatSubject, LAYERS, type Subject } from './draft.ts';
import type { Scene } from './scene.ts';

/** A lead of these layers is often only the symptom of another. */
const SYMPTOMS: readonly Draft['layer'][] = ['storage', 'program', 'job', 'status', 'noise'];
/** A workload that is the subject of only these has no trouble of its own. */
const CALM: readonly Draft['layer'][] = ['recent', 'unused'];

/** Returns one lead for each object, the most likely cause first, and nothing that another lead covers. */
export function rankDrafts(all: readonly Draft[], scene: Scene): Draft[] {
  const drafts = selectInScope(
    [...Map.groupBy(all, ({ subject }) => formatSubject(subject)).values()].map(merge),
    scene,
  );
  const namedWorkloads = scene.workloads.filter(({ isNamed }) => isNamed);
  const [named, needed] = [toKeys(namedWorkloads), toKeys(scene.addDependencies(namedWorkloads))];
  const isNamed = (subject: Subject) => scene.isNamed(subject) || named.has(formatSubject(subject));
  const isRelated = ({ subject, affects = [] }: Draft) =>
    [subject, ...affects].some((each) => scene.isNamed(each) || needed.has(formatSubject(each)));
  const covered = toKeys(drafts.flatMap(({ isStrong, covers = [] }) => (isStrong ? covers : [])));
  // Something fails in every large cluster, and rarely explains an alert about something else.
  const isNarrow = scene.isWholeCluster && drafts.some(isRelated);
  const rows = drafts
    .filter(({ subject }) => !covered.has(formatSubject(subject)))
    .map((draft) => {
      const related = isRelated(draft);
      const isUnrelated =
        !related && [draft.subject, ...(draft.affects ?? [])].every((each) => scene.isBesideAlerts(each));
      const isStrong = draft.isStrong && !isUnrelated && (!isNarrow || related);
      // What is wrong with the alert's own workload says more than a failure that nothing connects to it.
      const isOwnTrouble = named.has(formatSubject(draft.subject)) && !CALM.includes(draft.layer);
      const order = [
        !(isStrong && related),
        !isOwnTrouble && !(isStrong && related),
        !isStrong,
        draft.layer === 'unused' && !isNamed(draft.subject),
        !related,
        // Among leads that are weak only because nothing connects them, a failure still comes before noise.
        isNarrow || !draft.isStrong,
        LAYERS.indexOf(draft.layer),
        !isNamed(draft.subject),
        -(draft.time ?? 0),
        -(draft.affects?.length ?? 0),
      ];
      return { draft: { ...draft, isStrong, isUnrelated }, order: order.map(Number) };
    });
  rows.sort((a, b) => a.order.map((value, at) => value - (b.order[at] ?? 0)).find(Boolean) ?? 0);
  return putCausesFirst(rows.map(({ draft }) => draft));
}

function toKeys(subjects: readonly Subject[]): Set<string> {
  return new Set(subjects.map(formatSubject));
}

/** The gravest finding about an object is its title, and the others are evidence. */
function merge(same: readonly Draft[]): Draft {
  const byWeight = same.toSorted(
    (a, b) => Number(b.isStrong) - Number(a.isStrong) || LAYERS.indexOf(a.layer) - LAYERS.indexOf(b.layer),
  );
  const [gravest = same[0] as Draft] = byWeight;
  const main = gravest.isAside
    ? (byWeight.find(({ isAside, layer }) => !isAside && layer !== 'unused') ?? gravest)
    : gravest;
  const rest = byWeight.filter((each) => each !== main);
  const aside = rest.filter(({ isAside, layer, state }) => !isAside && !CALM.includes(layer) && state !== main.state);
  return {
    ...main,
    isStrong: gravest.isStrong,
    layer: gravest.layer,
    evidence: [
      ...main.evidence,
      ...aside.slice(0, 2).map(({ state }) => `it ${state}`),
      ...rest.flatMap(({ evidence }) => evidence),
    ],
    affects: byWeight.flatMap(({ layer, affects = [] }) =>
      CALM.includes(layer) && layer !== gravest.layer ? [] : affects,
    ),
    covers: same.flatMap(({ covers = [] }) => covers),
    time: Math.max(...same.map(({ time = 0 }) => time)),
  };
}

/** What lies outside the namespaces in question is a lead only if it affects something in them. */
function selectInScope(drafts: readonly Draft[], scene: Scene): Draft[] {
  const isClusterWide = ({ subject }: Draft) =>
    subject.namespace === '' && !scene.inventory.others.has(formatSubject(subject));
  const causes = mapCauses(drafts);
  const own = drafts.filter(
    (draft) =>
      isClusterWide(draft) ||
      scene.isNamed(draft.subject) ||
      [draft.subject, ...(draft.affects ?? [])].some((each) => scene.isInScope(each)),
  );
  const kept = new Set(own);
  for (const { subject } of kept) for (const cause of causes.get(formatSubject(subject)) ?? []) kept.add(cause);
  return drafts.filter((draft) => kept.has(draft));
}

/** Returns the leads that affect each subject. */
function mapCauses(drafts: readonly Draft[]): Map<string, Draft[]> {
  const causes = new Map<string, Draft[]>();
  for (const draft of drafts) for (const key of toKeys(draft.affects ?? [])) causes.getOrInsert(key, []).push(draft);
  return causes;
}

/** Moves a lead before the symptoms that it explains, unless it is weaker. */
function putCausesFirst(drafts: readonly Draft[]): Draft[] {
  const causes = mapCauses(drafts.filter(({ layer }) => !CALM.includes(layer)));
  const [seen, sorted] = [new Set<Draft>(), [] as Draft[]];
  const visit = (draft: Draft) => {
    if (seen.has(draft)) return;
    seen.add(draft);
    for (const cause of SYMPTOMS.includes(draft.layer) ? (causes.get(formatSubject(draft.subject)) ?? []) : [])
      if (cause.isStrong || !draft.isStrong) visit(cause);
    sorted.push(draft);
  };
  for (const draft of drafts) visit(draft);
  return sorted;
}
