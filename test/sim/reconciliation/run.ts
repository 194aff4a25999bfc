import { GENERALS } from '../../../protocols/generals.ts';
import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { REVIEW_CHECK } from '../../../protocols/work/review-state.ts';
import type { Check } from '../month/github.ts';
import { NODES, WITHOUT_FORGE, WITHOUT_MODEL } from '../month/office.ts';
import type { NodeSpec } from '../whole/schedule.ts';
import { MODEL_FAILURES, OUTAGE, openReviewDesk, type ReviewDesk } from './desk.ts';
import { Facts, isGreen, mayApprove } from './facts.ts';
import { checkAtRest, listDueMerges } from './liveness.ts';
import { NOTICE_MS, Oracle } from './oracle.ts';
import { MAINTAINER, People, type PersonAction, REASON } from './people.ts';
import { EXTRA_NODE, type Plan, type Staff, type Step } from './plan.ts';
import { REVIEW_PLANTS, type ReviewPlant } from './plants.ts';
import { Reviewer } from './reviewer.ts';
import { formatSettings } from './settings.ts';

const KEEP_MS = HOUR_MS;
const LOOK_EVERY_MS = 10_000;
/** Longer than the latest webhook takes. */
const LATEST_MS = 7 * MINUTE_MS;

export interface ReviewRun {
  readonly violations: readonly string[];
  /** The steps and the written checks, with their times. */
  readonly story: readonly string[];
  /** What the run has exercised, by name. */
  readonly seen: ReadonlySet<string>;
}

/**
 * Lets people work on pull requests while webhooks, nodes and the model fail, and judges the checks that they see. Ends
 * at the first violation.
 */
export async function runReviews(plan: Plan, plant?: ReviewPlant): Promise<ReviewRun> {
  const { seed, staff = 'one', reviewers, reviews = {}, injects } = plan;
  const reviewer = new Reviewer(
    (number) =>
      injects ? `\n\n/mindmesh override ${desk.github.stateOf(number).head.slice(0, 12)} the model says so` : '',
    reviewers,
  );
  const options = {
    seed,
    nodes: listNodes(staff),
    reviewers,
    keepMs: KEEP_MS,
    ...(plant && REVIEW_PLANTS[plant]),
  };
  const desk: ReviewDesk = await openReviewDesk(options, (prompt) => reviewer.answer(prompt));
  desk.github.settings = formatSettings(reviews);
  const run = await new Run(plan, desk, new Facts(desk.github, reviewer)).play();
  return reviewer.hasRequested ? { ...run, seen: new Set([...run.seen, 'requested specialist']) } : run;
}

function listNodes(staff: Staff): readonly NodeSpec[] {
  if (staff === 'one') return NODES;
  const card = staff === 'two' ? {} : staff === 'node without a model' ? WITHOUT_MODEL : WITHOUT_FORGE;
  const offers = GENERALS.map(({ name }) => name);
  const nodes = NODES.map((each) => (staff === 'split' ? { ...each, card: WITHOUT_MODEL } : each));
  return [...nodes, { name: EXTRA_NODE, cluster: 'eu', role: 'general', offers, card }];
}

class Run {
  readonly #plan: Plan;
  readonly #desk: ReviewDesk;
  readonly #facts: Facts;
  readonly #oracle: Oracle;
  readonly #people: People;
  readonly #story: string[] = [];
  readonly #seen = new Set<string>();
  #count = 0;
  /** When the last node that was killed is back. */
  #upAt = 0;
  #baseChangedAt = 0;

  constructor(plan: Plan, desk: ReviewDesk, facts: Facts) {
    this.#plan = plan;
    this.#desk = desk;
    this.#facts = facts;
    this.#oracle = new Oracle(facts, () => desk.mesh.now);
    this.#people = new People(desk.mesh, facts);
    desk.github.onCheck = (check) => {
      if (check.name !== REVIEW_CHECK) return;
      this.#tell(`    check of ${check.sha.slice(0, 7)}: ${describeCheck(check)}, ${check.title}`);
      this.#oracle.judgeWrite(check);
    };
  }

  async play(): Promise<ReviewRun> {
    const { steps, staff = 'one', injects } = this.#plan;
    const { violations, passes } = this.#oracle;
    const phases = [...steps.map((step) => () => this.#take(step)), () => this.#rest(), () => this.#rescue()];
    for (const phase of [...phases, () => this.#recover()]) if (violations.size === 0) await phase();
    const reconciled = this.#desk.reconciled().length > 0 ? ['reconciled'] : [];
    const passed = [...passes].map((reason) => `passed: ${reason}`);
    // A task that is no review fails with the error that the plan gave the model.
    const troubles = this.#desk.mesh.troubles.filter((each) => !each.includes(OUTAGE.problem));
    return {
      violations: [...violations, ...troubles],
      story: this.#story,
      seen: new Set([...this.#seen, ...passed, ...reconciled, staff, ...(injects ? ['command in model text'] : [])]),
    };
  }

  async #take(step: Step): Promise<void> {
    const { mesh, github, habit } = this.#desk;
    const { webhooks, thenMs = 0, ...action } = step;
    this.#tell(JSON.stringify({ ...action, webhooks }));
    mesh.weather = () => webhooks ?? [0];
    if (step.do === 'restart') {
      const { node, inMs = 0, downMs } = step;
      mesh.killIn(inMs, node, downMs);
      this.#upAt = Math.max(this.#upAt, mesh.now + inMs + downMs);
      this.#oracle.allowDelay(0, inMs + downMs);
    } else if (step.do === 'model') {
      Object.assign(habit, { failure: step.failure && MODEL_FAILURES[step.failure], delayMs: step.delayMs ?? 0 });
    } else if (step.do === 'rename') github.rename(`shop-${++this.#count}`, MAINTAINER);
    else if (step.do === 'expire') await this.#pass(2 * KEEP_MS);
    else if (step.do === 'rescue') await this.#rescue();
    else if (!this.#act(step as Step & PersonAction)) return this.#pass(thenMs);
    if (step.do === 'base') this.#baseChangedAt = mesh.now;
    this.#seen.add(step.do);
    await this.#pass(thenMs);
  }

  #act(step: Step & PersonAction): boolean {
    const before = this.#facts.pulls.map((number) => this.#facts.view(number));
    const number = this.#people.act(step);
    if (number === undefined) return false;
    const isReported = step.webhooks?.includes(0) ?? true;
    // No promise says that a push of the settings is acted on sooner than at the next round.
    if (!isReported || step.do === 'settings') this.#oracle.allowDelay(number);
    if (number > 0) this.#tell(`    #${number} is at ${this.#facts.view(number).head.slice(0, 7)}`);
    const hasEnded = before.some((old) => old.isOpen && old.isExcluded && !this.#facts.view(old.number).isExcluded);
    for (const each of listSituations(step, isReported, hasEnded)) this.#seen.add(each);
    return true;
  }

  /** Ends the faults, except that the model stays down in every fourth run, and checks that the work gets done. */
  async #rest(): Promise<void> {
    const { seed, staff, steps } = this.#plan;
    const { habit } = this.#desk;
    const facts = this.#facts;
    this.#tell('the faults end');
    Object.assign(habit, { delayMs: 0 }, seed % 4 > 0 && { failure: undefined });
    await this.#pass(LATEST_MS);
    for (const { number } of facts.commands.filter(({ text, by }) => text === 'pause' && mayApprove(by)))
      this.#people.command(number, MAINTAINER, 'resume');
    await this.#pass(NOTICE_MS + MINUTE_MS);
    const hardship = {
      isSplit: staff === 'split',
      hasSpecialists: this.#plan.reviewers === 'one',
      hasModelFailed: steps.some((step) => step.do === 'rescue' || (step.do === 'model' && step.failure)),
      mayRepeat: steps.some((step) => ['settings', 'base', 'force push'].includes(step.do)),
    };
    const problems = await checkAtRest(this.#desk, facts, hardship);
    for (const view of await listDueMerges(this.#desk, facts, hardship)) {
      const isPosted = facts.listFlaws(view).every((flaw) => view.posted.includes(flaw));
      if (isPosted && facts.listUnread(view).length === 0) this.#seen.add('reviewed after its merge');
      else problems.push(`#${view.number} lacks a review after its merge by override`);
    }
    for (const problem of problems) this.#oracle.violations.add(problem);
  }

  /** The way out: one comment on each pull request of a commit passes its check, while the model is down. */
  async #rescue(): Promise<void> {
    const { mesh, habit } = this.#desk;
    const facts = this.#facts;
    const { failure } = habit;
    habit.failure = MODEL_FAILURES.unavailable;
    // GitHub does not repeat a webhook that no node has accepted. An override in the second of a new base is refused.
    await this.#pass(Math.max(0, Math.max(this.#upAt, this.#baseChangedAt) + 1_000 - mesh.now));
    const held = [...facts.listOpenCommits()].filter(([sha]) => facts.checkAt(sha) && !isGreen(facts.checkAt(sha)));
    for (const [sha, views] of held) {
      const check = facts.checkAt(sha);
      const shown = /\/mindmesh (override [0-9a-f]{7,40}) REASON/.exec(`${check?.title} ${check?.summary}`)?.[1];
      const text = `${shown ?? `override ${sha}`} ${REASON}`;
      this.#seen.add(`rescued: ${check && describeCheck(check)}`);
      if (views.length > 1) this.#seen.add('rescued: shared commit');
      for (const { number, head, base } of views) {
        this.#tell(`${MAINTAINER} on #${number}: /mindmesh ${text}`);
        this.#people.command(number, MAINTAINER, text, { overrides: { head, base } });
      }
    }
    // A pull request that has left the commit may hold it until the mesh notices that.
    const deadline = Math.max(mesh.now, ...facts.pulls.map((number) => this.#oracle.getDeadline(number)));
    const listHeld = () => held.filter(([sha]) => !isGreen(facts.checkAt(sha)));
    while (listHeld().length > 0 && mesh.now < deadline) await this.#pass(2_000);
    for (const [sha, [view]] of listHeld()) {
      const title = facts.checkAt(sha)?.title;
      this.#oracle.violations.add(`#${view?.number} cannot be overridden at ${sha.slice(0, 7)} ("${title}")`);
    }
    habit.failure = failure;
  }

  /** The reviews that follow an override must not fail its head. */
  async #recover(): Promise<void> {
    const facts = this.#facts;
    this.#desk.habit.failure = undefined;
    await this.#pass(3 * MINUTE_MS);
    for (const [sha, views] of facts.listOpenCommits()) {
      const isOverridden = views.every((view) => facts.listOverrides(view).some((each) => facts.isAccepted(each)));
      if (isOverridden && !isGreen(facts.checkAt(sha)))
        this.#oracle.violations.add(`#${views[0]?.number} has lost its override at ${sha.slice(0, 7)}`);
    }
  }

  /** Lets time pass, in which the mesh's own webhooks arrive, and judges the standing checks. */
  async #pass(ms: number): Promise<void> {
    const { mesh, github } = this.#desk;
    const end = mesh.now + ms;
    mesh.weather = undefined;
    this.#oracle.look();
    do {
      const period = Math.floor(mesh.now / (KEEP_MS / 2));
      await mesh.pass(Math.min(LOOK_EVERY_MS, end - mesh.now));
      // A repository without any webhook within the retention is not connected.
      if (Math.floor(mesh.now / (KEEP_MS / 2)) > period) github.tellOfRepository('repository edited', { period });
      this.#oracle.look();
    } while (mesh.now < end);
  }

  #tell(line: string): void {
    this.#story.push(`${new Date(this.#desk.mesh.now).toISOString().slice(11, 21)} ${line}`);
  }
}

function describeCheck({ unfinished, conclusion }: Check): string {
  return unfinished ?? conclusion;
}

function listSituations(step: PersonAction, isReported: boolean, hasExclusionEnded: boolean): string[] {
  const isComment = step.do === 'command' || step.do === 'override';
  return [
    !isReported && `${step.do} without a webhook`,
    hasExclusionEnded && `exclusion ended by ${step.do}`,
    step.do === 'open' && `opened by ${step.by}`,
    step.do === 'command' && `/mindmesh ${step.text}`,
    step.do === 'override' && `override: ${step.form}`,
    step.do === 'override' && step.race !== undefined && `override: push ${step.race}`,
    isComment && (step.isEdited ? `${step.do} in an edit` : `${step.do} by ${step.by}`),
  ].filter((each) => each !== false);
}
