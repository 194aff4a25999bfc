import { listLosses } from './compare.ts';
import { type Exception, findException } from './exceptions.ts';
import type { Outcome } from './outcomes.ts';
import { ADDED, formatPlan, type Plan } from './plan.ts';
import type { GrowthPlant } from './plants.ts';
import { runMesh } from './run.ts';

export interface Judgement {
  readonly violations: readonly string[];
  readonly exceptions: readonly Exception[];
  /** The nodes, and how each item ended in both runs. */
  readonly story: readonly string[];
  /** What the pair of runs has exercised, by name. */
  readonly seen: readonly string[];
}

/** Runs the work of a plan without and with the added node, and reports everything that ended worse. */
export async function judgeGrowth(plan: Plan, plant?: GrowthPlant): Promise<Judgement> {
  const small = await runMesh(plan, plan.nodes, plant);
  const grown = await runMesh(plan, [...plan.nodes, plan.added], plant);
  const violations = [...small.troubles, ...grown.troubles];
  const exceptions = new Set<Exception>();
  const story = formatPlan(plan);
  const seen = new Set(describePlan(plan));
  for (const [name, before] of small.outcomes) {
    const after = grown.outcomes.get(name) ?? { ...before, states: [], tasks: [], evidence: [], check: undefined };
    story.push(name, `  before: ${formatOutcome(before)}`, `  after:  ${formatOutcome(after)}`);
    for (const each of describeOutcomes(before, after)) seen.add(each);
    for (const loss of listLosses(before, after, plan)) {
      const exception = findException({ loss, before, after, plan });
      story.push(`  ${exception === undefined ? 'WORSE' : `worse, because ${exception}`}: ${loss.text}`);
      if (exception === undefined) violations.push(`${name}: ${loss.text}`);
      else exceptions.add(exception);
    }
  }
  return { violations, exceptions: [...exceptions], story, seen: [...seen] };
}

function formatOutcome({ states, tasks, evidence, check }: Outcome): string {
  const ends = tasks.map(({ general, end, worker }) => `${general} ${end}${worker ? ` on ${worker}` : ''}`);
  return [
    `events ${states.join(' and ')}`,
    ...ends,
    ...evidence.map(({ text }) => text),
    ...(check ? [`check "${check.title}"`] : []),
  ].join(', ');
}

function describePlan({ nodes, added, joinsAt, down }: Plan): string[] {
  const isGeneral = added.roles.includes('general');
  const capabilities = isGeneral ? (['model', 'sandbox', 'tools'] as const) : [];
  return [
    ...added.roles.map((role) => `added ${role}`),
    ...capabilities.map((each) => `added ${added[each] ? 'with' : 'without'} ${each}`),
    `added ${added.credential === 'none' ? 'without' : 'with'} credential`,
    `added of ${added.release === 'current' ? 'the current' : 'an older'} release`,
    `added in ${nodes.some(({ cluster }) => cluster === added.cluster) ? 'a known' : 'a new'} cluster`,
    ...(joinsAt === undefined ? [] : ['added during the work']),
    ...(down === undefined ? [] : ['outage']),
  ];
}

function describeOutcomes(before: Outcome, after: Outcome): string[] {
  const kind = before.item.comment === undefined ? before.item.work.is : 'command';
  const isComplete = before.tasks.some(({ end }) => end === 'complete');
  return [
    ...(isComplete && after.tasks.some(({ worker }) => worker === ADDED) ? [`added works on: ${kind}`] : []),
    ...(isComplete && after.tasks.some(({ owner }) => owner === ADDED) ? ['added owns a subject'] : []),
    ...(before.check === undefined ? [] : [`check ${before.check.isGreen ? 'passes' : 'blocks'}`]),
    ...before.evidence.map(({ text }) => text),
  ];
}
