import { GENERALS } from '../../../protocols/generals.ts';
import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { REVIEW_CHECK } from '../../../protocols/work/review-state.ts';
import { filler, flaw } from '../../fakes/flaw-finder.ts';
import { NODES, type OfficeOptions } from '../month/office.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import { MODEL_FAILURES, openReviewDesk, REVIEWERS, type ReviewDesk } from './desk.ts';

const STEPS = 24;
const MAX_PULLS = 4;
const KEEP_MS = HOUR_MS;
const PATH = 'src/cart.ts';
const OLD_NODE = { name: 'old', cluster: 'eu', role: 'general', offers: GENERALS.map(({ name }) => name) } as const;

export interface ReconciliationRun {
  readonly violations: readonly string[];
  readonly story: readonly string[];
  /** What the run has exercised, by name. */
  readonly seen: ReadonlySet<string>;
}

/** Lets people work on pull requests while webhooks, nodes and the model fail, and checks what they end up seeing. */
export async function runReconciliation(seed: number, plant?: OfficeOptions['journal']): Promise<ReconciliationRun> {
  const chance = chanceOf(seed);
  const nodes = chance.percent(40) ? [...NODES, OLD_NODE] : NODES;
  const desk = await openReviewDesk({ seed, nodes, older: ['old'], keepMs: KEEP_MS, ...(plant && { journal: plant }) });
  const { mesh, github, habit } = desk;
  github.settings = 'reviews:\n  drafts: false\n';
  const [story, violations, pulls] = [[], [], []] as [string[], string[], number[]];
  const seen = new Set<string>(nodes.length > NODES.length ? ['older node'] : []);
  const weather = chance.fork('weather');
  const storm = () => weather.pick([[], [], [0], [0], [0], [0, 40_000], [weather.whole(1_000, 400_000)]]);
  mesh.weather = storm;
  github.onCheck = (check) => violations.push(...checkWrite(check, pulls, desk));
  const actions = listActions(chance, pulls, desk, nodes);
  for (let step = 0; step < STEPS; step++) {
    const name = pulls.length === 0 ? 'open' : chance.pick(ODDS);
    const line = await actions[name]();
    if (line !== undefined) seen.add(name);
    const ms = chance.pick([0, 0, 300, 2_000, 20_000, 3 * MINUTE_MS]);
    story.push(`${name} ${line ?? '(nothing)'}, then ${ms} ms`);
    await mesh.pass(ms);
    // A repository without any webhook within the retention is not connected.
    mesh.weather = undefined;
    if (step % 6 === 0) github.tellOfRepository('repository edited', { step });
    mesh.weather = storm;
  }
  Object.assign(habit, { delayMs: 0 }, chance.percent(75) && { failure: undefined });
  await mesh.pass(20 * MINUTE_MS);
  for (const number of pulls) violations.push(...(await checkEnd(number, desk, seen)));
  if (desk.reconciled().length > 0) seen.add('reconciled');
  const troubles = mesh.troubles.filter((each) => !each.includes('model-unavailable'));
  return { violations: [...violations, ...troubles], story, seen };
}

const ODDS = [
  ...['open', 'push', 'push', 'push', 'draft', 'draft', 'draft', 'close', 'close'],
  ...['restart', 'restart', 'model', 'model', 'rename', 'expire'],
] as const;

/** Each returns what it did, or undefined if it was not possible. */
function listActions(chance: Chance, pulls: number[], { mesh, github, habit }: ReviewDesk, nodes: typeof NODES) {
  let count = 0;
  const pickPull = () => pulls[chance.whole(0, pulls.length - 1)] ?? 0;
  const change = (before: string) => {
    const clean = before.replaceAll(/^.*FLAW.*\n/gm, '');
    const added = filler(`step${++count}`, 1);
    return chance.pick([before + added, before + flaw(`flaw${count}`), clean + added]);
  };
  const expirations = { left: 1 };
  return {
    open: () => {
      if (pulls.length === MAX_PULLS) return undefined;
      const pull = { branch: `work-${pulls.length}`, files: { [PATH]: change('') }, isDraft: chance.percent(40) };
      pulls.push(github.openPull('ada', pull));
      return `#${pulls.at(-1)} ${JSON.stringify(pull)}`;
    },
    push: () => {
      const number = pickPull();
      const { isOpen, head } = github.stateOf(number);
      if (!isOpen) return undefined;
      const text = change(github.textAt(head, PATH));
      github.push(number, { [PATH]: text });
      return `#${number} ${github.stateOf(number).head.slice(0, 7)} with ${text.match(/FLAW \w+/g) ?? 'no flaw'}`;
    },
    draft: () => {
      const number = pickPull();
      const { isOpen, isDraft } = github.stateOf(number);
      if (isOpen) github.setDraft(number, 'ada', !isDraft);
      return isOpen ? `#${number} ${isDraft ? 'ready' : 'draft'}` : undefined;
    },
    close: () => {
      const number = pulls.find((each) => !github.stateOf(each).isOpen) ?? pickPull();
      const { isOpen } = github.stateOf(number);
      if (isOpen) github.close(number, 'ada');
      else github.reopen(number, 'ada');
      return `#${number} ${isOpen ? 'closed' : 'reopened'}`;
    },
    rename: () => {
      github.rename(`shop-${++count}`, 'ada');
      return `shop-${count}`;
    },
    restart: () => {
      const [name, downMs] = [nodes[chance.whole(0, nodes.length - 1)]?.name ?? '', chance.pick([3_000, 90_000])];
      mesh.killIn(chance.whole(0, 2_000), name, downMs);
      return `${name} for ${downMs} ms`;
    },
    model: () => {
      const { refused, unavailable, nonsense } = MODEL_FAILURES;
      habit.failure =
        habit.failure === undefined ? chance.pick([undefined, refused, unavailable, nonsense]) : undefined;
      habit.delayMs = chance.pick([0, 5_000, 40_000]);
      return `${habit.failure?.message ?? 'answers'} after ${habit.delayMs} ms`;
    },
    expire: async () => {
      if (expirations.left-- <= 0) return undefined;
      mesh.weather = undefined;
      for (let round = 0; round < 4; round++) {
        github.tellOfRepository('repository edited', { round: `${++count}` });
        await mesh.pass(KEEP_MS / 2);
      }
      return 'all records';
    },
  };
}

function hasFlaw({ github }: ReviewDesk, sha: string): boolean {
  return github.textAt(sha, PATH).includes('FLAW');
}

/** A check may pass only for a commit that every reviewer has read and that has no flaw. */
function checkWrite(
  check: ReviewDesk['github']['checks'][number],
  pulls: readonly number[],
  desk: ReviewDesk,
): string[] {
  const { name, sha, conclusion, unfinished } = check;
  if (name !== REVIEW_CHECK || conclusion === 'failure' || unfinished) return [];
  const number = pulls.find((each) => desk.github.headsOf(each).includes(sha)) ?? 0;
  const missing = REVIEWERS.filter((general) => !desk.reviewers(number, sha).includes(general));
  return [
    ...(hasFlaw(desk, sha) ? [`#${number} passed at ${sha} with a flaw`] : []),
    ...missing.map((general) => `#${number} passed at ${sha} without ${general}`),
  ];
}

async function checkEnd(number: number, desk: ReviewDesk, seen: Set<string>): Promise<string[]> {
  const { isOpen, isDraft, head } = desk.github.stateOf(number);
  const [state, check, reviewers] = [await desk.state(number), desk.check(number), desk.reviewers(number)];
  const problems: string[] = [];
  const expect = (isSo: boolean, what: string) =>
    isSo || problems.push(`#${number} ${what}: check ${check}, reviewed by ${reviewers}, ${JSON.stringify(state)}`);
  expect(new Set(reviewers).size === reviewers.length, 'was reviewed twice');
  expect(isOpen ? state?.head === head : state === undefined, 'has the state of another head');
  if (!isOpen || state === undefined) return problems;
  seen.add(state.state);
  const isGreen = check === 'success' || check === 'neutral';
  const causes = state.generals.filter((each) => each.state !== 'reviewed').map(({ reason }) => reason);
  if (state.state === 'pending' || state.state === 'given-up') {
    expect(
      causes.every((reason) => ['retry', 'unavailable', 'incomplete', 'queued'].includes(reason ?? '')),
      'is stuck',
    );
    expect(causes.some((reason) => reason !== 'queued') || desk.habit.failure !== undefined, 'waits for nothing');
    expect(check !== undefined && !isGreen, 'is not held back');
  } else if (state.state === 'skipped') {
    expect(isDraft && state.cause === 'reviews.drafts', 'is skipped without a reason');
    expect(check !== undefined && !isGreen, 'is not held back');
  } else {
    expect(reviewers.join() === REVIEWERS.join(), 'lacks a review');
    expect(hasFlaw(desk, head) ? check === 'failure' : isGreen, 'has a wrong check');
    seen.add(isGreen ? 'passed' : 'failed');
  }
  return problems;
}
