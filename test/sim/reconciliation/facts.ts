import { REVIEW_CHECK } from '../../../protocols/work/review-state.ts';
import { getAccount, isBot } from '../month/accounts.ts';
import type { Check, PullView, TeamGitHub } from '../month/github.ts';
import { BOT } from '../month/payloads.ts';
import { type ChangedLine, findFlaw, findReportedFlaw, type Reviewer, toModeLine, withPosition } from './reviewer.ts';
import { isExcluded, isPostponed, isSelected, parseSettings } from './settings.ts';

/** A new comment with a command, and what its writer saw. An edit is none. */
export interface Command {
  readonly comment: string;
  readonly number: number;
  readonly by: string;
  readonly text: string;
  /** Set if it overrides a head. */
  readonly overrides?: { readonly head: string; readonly base: string };
  /** The flaw that it dismisses. */
  readonly dismisses?: string;
  /** Set once the pull request has another head or base or was closed, or the settings changed after it was read. */
  isOutdated?: boolean;
}

/** A pull request at one moment. */
export interface View {
  readonly number: number;
  readonly pull: PullView;
  readonly isOpen: boolean;
  readonly head: string;
  readonly base: string;
  readonly isExcluded: boolean;
  readonly isPostponed: boolean;
  /** Whether the mesh has accepted `/mindmesh review` for this head. */
  readonly isRequested: boolean;
  /** The lines to review. */
  readonly lines: readonly ChangedLine[];
  /** The flaws that the mesh has ever posted on it. */
  readonly posted: readonly string[];
  /** The flaws whose thread a person has resolved. */
  readonly resolved: readonly { readonly flaw: string; readonly by: string }[];
}

export function isGreen(check: Check | undefined): boolean {
  return check !== undefined && check.conclusion !== 'failure' && check.unfinished === undefined;
}

export function mayApprove(login: string): boolean {
  return !isBot(login) && getAccount(login).permission === 'write';
}

/** What can be known without the mesh: the forge, the people's comments, and the prompts that the model answered. */
export class Facts {
  readonly pulls: number[] = [];
  readonly commands: Command[] = [];
  readonly #github: TeamGitHub;
  readonly #reviewer: Reviewer;
  /** `NUMBER FLAW`. A summary is rewritten, so it does not keep them. */
  readonly #posted = new Set<string>();
  /** A thread may be reopened after another pull request has taken over its dismissal. */
  readonly #everResolved = new Map<string, { readonly number: number; readonly flaw: string; readonly by: string }>();

  constructor(github: TeamGitHub, reviewer: Reviewer) {
    this.#github = github;
    this.#reviewer = reviewer;
  }

  checkAt(sha: string): Check | undefined {
    return this.#github.checks.findLast((each) => each.name === REVIEW_CHECK && each.sha === sha);
  }

  /** @param pull an earlier state, to which the present settings are applied */
  view(number: number, pull = this.#github.stateOf(number)): View {
    const github = this.#github;
    const { isOpen, head, base } = pull;
    const settings = parseSettings(github.settings);
    const files = github.history.diff(base.sha, head).filter(({ path }) => isSelected(settings.paths, [path]));
    const threads = github.threadsOf(number);
    const comments = github.comments.filter((each) => each.number === number && each.by === BOT);
    for (const { body } of [...comments, ...threads.map(({ root }) => root)])
      for (const [, flaw] of body.matchAll(/\bFlaw (\w+)/g)) this.#posted.add(`${number} ${flaw}`);
    const resolved = threads.flatMap(({ text, resolver: by }) =>
      by === undefined || by === BOT ? [] : [{ flaw: findReportedFlaw(text) ?? '', by }],
    );
    for (const { flaw, by } of resolved) this.#everResolved.set(`${number} ${flaw} ${by}`, { number, flaw, by });
    const lines = files.flatMap(({ path, patch = '', mode, previousMode }) => [
      ...listChangedLines(path, patch).map((line) =>
        withPosition(line, github.textAt(head, path).split('\n').indexOf(line.text) + 1),
      ),
      ...(mode === undefined || mode === previousMode ? [] : [toModeLine(path, mode)]),
    ]);
    return {
      number,
      pull,
      isOpen,
      head,
      base: base.ref,
      isExcluded: isExcluded(settings, pull),
      isPostponed: isPostponed(settings, pull, github.history.listCommits(base.sha, head).length),
      isRequested: this.commandsOn(number).some(
        (each) => each.text.startsWith('review') && !each.isOutdated && this.isAccepted(each),
      ),
      lines,
      posted: [...this.#posted].flatMap((each) => (each.startsWith(`${number} `) ? each.split(' ').slice(1) : [])),
      resolved,
    };
  }

  /** Returns the open pull requests by their head. */
  listOpenCommits(): Map<string, View[]> {
    const open = this.pulls.map((number) => this.view(number)).filter(({ isOpen }) => isOpen);
    return Map.groupBy(open, ({ head }) => head);
  }

  commandsOn(number: number): Command[] {
    return this.commands.filter((each) => each.number === number);
  }

  /** Whether the mesh has reacted to it, or confirmed its override before the next one was written. */
  isAccepted({ comment, number, overrides }: Command): boolean {
    const { reactions, comments } = this.#github;
    if (overrides === undefined) return reactions.some((each) => each.comment === comment);
    const later = comments.filter((each) => each.number === number && Number(each.id) > Number(comment));
    const next = later.find(({ body }) => /^(Overrode the check|\/mindmesh override)/.test(body));
    return next?.by === BOT && next.body.includes(overrides.head.slice(0, 7));
  }

  listUnread({ number, lines }: View): ChangedLine[] {
    return lines.filter((line) => !this.#reviewer.hasRead(number, line));
  }

  listFlaws({ lines }: View): string[] {
    return lines.flatMap((line) => findFlaw(line) ?? []);
  }

  /** Returns the comments by which people who may approve have overridden this head on this base. */
  listOverrides({ number, head, base }: View): Command[] {
    return this.commandsOn(number).filter(
      ({ by, overrides }) => mayApprove(by) && overrides?.head === head && overrides.base === base,
    );
  }

  /** Returns who has dismissed a flaw, and with which comment, if any. */
  listDismissals({ number, resolved }: View, flaw: string): ({ readonly by: string } | Command)[] {
    const commands = this.commandsOn(number).filter(({ by, dismisses }) => mayApprove(by) && dismisses === flaw);
    return [...resolved.filter((each) => each.flaw === flaw), ...commands];
  }

  /** Returns who has dismissed a flaw on another pull request. A later review takes that over. */
  listDismissalsElsewhere({ number }: View, flaw: string): { readonly by: string }[] {
    const commands = this.commands.filter(({ by, dismisses }) => mayApprove(by) && dismisses === flaw);
    const resolved = [...this.#everResolved.values()].filter((each) => each.flaw === flaw);
    return [...resolved, ...commands].filter((each) => each.number !== number);
  }
}

/** The stand-in's patch has one hunk, which may remove and add an unchanged line. */
function listChangedLines(path: string, patch: string): ChangedLine[] {
  const rows = patch.split('\n');
  return rows.flatMap((row) => {
    const [sign, text] = [row[0], row.slice(1)];
    const isChanged = !(rows.includes(`+${text}`) && rows.includes(`-${text}`));
    return (sign === '+' || sign === '-') && isChanged ? [{ path, sign, text }] : [];
  });
}
