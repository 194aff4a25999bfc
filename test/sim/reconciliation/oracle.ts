import { MINUTE_MS } from '../../../protocols/time.ts';
import type { Check } from '../month/github.ts';
import { type Facts, isGreen, type View } from './facts.ts';

/** The time that the mesh has to act on a webhook that was delivered. */
export const REACT_MS = MINUTE_MS;
/** The time that it has otherwise: one round of reconciliation, one sweep of the checks, and two minutes of work. */
export const NOTICE_MS = 12 * MINUTE_MS;

type Judgement = { readonly pass: string; readonly problem?: undefined } | { readonly problem: string };

/** A past or present state of a pull request, on which the mesh may act until this time. */
interface Believable {
  readonly view: View;
  until: number;
}

/**
 * Decides whether a check may be green, from the facts alone: it uses no record, table or function of the mesh. A green
 * check needs a reason for every open pull request at its commit, when it is written and for as long as it stands.
 */
export class Oracle {
  readonly violations = new Set<string>();
  /** The reasons for which checks were rightly green. */
  readonly passes = new Set<string>();
  readonly #facts: Facts;
  readonly #now: () => number;
  readonly #views = new Map<number, Believable[]>();
  /** By pull request; 0 stands for all. */
  readonly #deadlines = new Map<number, number>();

  constructor(facts: Facts, now: () => number) {
    this.#facts = facts;
    this.#now = now;
  }

  /** Gives the mesh longer to notice changes: a webhook is lost or late, or a node is down for `downMs`. */
  allowDelay(number = 0, downMs = 0): void {
    this.#deadlines.set(number, Math.max(this.#deadlines.get(number) ?? 0, this.#now() + downMs + NOTICE_MS));
    for (const [each, views] of this.#views) {
      if (number !== 0 && number !== each) continue;
      // A node that dies may not have acted on the changes of the last moments.
      const recent = views.filter(({ until }) => downMs > 0 && until >= this.#now());
      for (const view of recent) view.until = Math.max(view.until, this.getDeadline(each));
    }
  }

  /** Returns the time by which the mesh must have acted on everything that has happened to a pull request. */
  getDeadline(number: number): number {
    return Math.max(this.#now() + REACT_MS, this.#deadlines.get(number) ?? 0, this.#deadlines.get(0) ?? 0);
  }

  /** Judges the checks as they stand. */
  look(): void {
    for (const number of this.#facts.pulls) {
      const view = this.#facts.view(number);
      const views = this.#views.get(number) ?? [{ view: { ...view, isOpen: false }, until: Infinity }];
      const last = views.at(-1);
      if (last !== undefined && JSON.stringify(last.view) !== JSON.stringify(view)) {
        last.until = this.getDeadline(number);
        views.push({ view, until: Infinity });
      }
      const believable = views.filter(({ until }) => until >= this.#now());
      this.#views.set(number, believable);
      const check = this.#facts.checkAt(view.head);
      if (!view.isOpen || check === undefined || !isGreen(check)) continue;
      const judgement = this.#judge(view, check);
      const isExcused = ({ view }: Believable) => !isAt(view, check) || this.#mayPass(view, check);
      if (judgement.problem === undefined) this.passes.add(judgement.pass);
      else if (!believable.some(isExcused)) this.#report(`#${number} is green`, check, judgement.problem);
    }
  }

  /** A delay may explain why a check stays green, but a write needs a pull request that had a reason. */
  judgeWrite(check: Check): void {
    this.look();
    if (!isGreen(check)) return;
    const views = [...this.#views.values()].flat().filter(({ view }) => isAt(view, check));
    if (views.some(({ view }) => this.#mayPass(view, check))) return;
    const last = views.at(-1)?.view;
    const problem = last && this.#judge(last, check).problem;
    this.#report(`#${last?.number ?? '?'} turned green`, check, problem ?? 'no pull request has this head');
  }

  /** The mesh may notice new settings before it notices an earlier change of the pull request. */
  #mayPass(view: View, check: Check): boolean {
    return [view, this.#facts.view(view.number, view.pull)].some((each) => !this.#judge(each, check).problem);
  }

  #judge(view: View, { title, summary }: Check): Judgement {
    const facts = this.#facts;
    if (facts.listOverrides(view).length > 0) return { pass: 'overridden' };
    const [unread] = facts.listUnread(view);
    if (unread !== undefined && (!view.isExcluded || view.isRequested)) {
      const problem = view.isExcluded ? 'a requested review has not read' : 'no exclusion holds, and nobody has read';
      return { problem: `${problem} ${unread.path}: ${unread.sign}${unread.text}` };
    }
    // An answer may be lost with its node, so only a posted finding holds back an excluded pull request.
    const flaws = facts.listFlaws(view).filter((flaw) => !view.isExcluded || view.posted.includes(flaw));
    for (const flaw of flaws) {
      const dismissals = [...facts.listDismissals(view, flaw), ...facts.listDismissalsElsewhere(view, flaw)];
      const names = dismissals.map(({ by }) => by);
      if (names.length === 0) return { problem: `${flaw} is open` };
      if (!names.some((name) => new RegExp(`\\b${name}\\b`).test(`${title} ${summary}`)))
        return { problem: `it does not name ${names.join(' or ')}, who dismissed ${flaw}` };
    }
    return { pass: flaws.length > 0 ? 'dismissed' : unread === undefined ? 'read' : 'excluded' };
  }

  #report(what: string, { sha, title }: Check, problem: string): void {
    this.violations.add(`${what} at ${sha.slice(0, 7)} ("${title}"), but ${problem}`);
  }
}

function isAt({ isOpen, head }: View, { sha }: Check): boolean {
  return isOpen && head === sha;
}
