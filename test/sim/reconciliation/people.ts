import { filler, flaw } from '../../fakes/flaw-finder.ts';
import type { TeamGitHub } from '../month/github.ts';
import { HANDLERS, ROOT, writeHandlers } from '../month/history.ts';
import type { OfficeMesh } from '../month/office.ts';
import { BOT } from '../month/payloads.ts';
import type { Command, Facts } from './facts.ts';
import { isGreen } from './facts.ts';
import { type Action, type Edit, LABEL } from './plan.ts';
import { findReportedFlaw, nit } from './reviewer.ts';
import { formatSettings } from './settings.ts';

export type PersonAction = Exclude<Action, { do: 'restart' | 'model' | 'rename' | 'expire' | 'rescue' }>;
type Of<K extends Action['do']> = Extract<Action, { do: K }>;

export const MAINTAINER = 'bob';
export const REASON = 'the release cannot wait';
/** How much later than its push the webhook of a racing comment arrives. */
const RACE_MS = 3_000;

/** Performs the people's actions on the forge, and notes their commands in the facts. */
export class People {
  readonly #mesh: OfficeMesh;
  readonly #github: TeamGitHub;
  readonly #facts: Facts;
  #edits = 0;
  #moves = 0;

  constructor(mesh: OfficeMesh, facts: Facts) {
    this.#mesh = mesh;
    this.#github = mesh.github;
    this.#facts = facts;
  }

  /** @returns the pull request that has changed, 0 for all, or undefined if the action was impossible */
  act(action: PersonAction): number | undefined {
    const github = this.#github;
    const { pulls } = this.#facts;
    if (action.do === 'settings') {
      // A finished request does not extend to files that the new settings select.
      const isRead = (number: number) => this.#facts.listUnread(this.#facts.view(number)).length === 0;
      for (const number of pulls.filter(isRead)) this.#outdateCommands(number);
      github.pushSettings(MAINTAINER, formatSettings(action.reviews));
      return 0;
    }
    const branch = `work-${pulls.length}`;
    if (action.do === 'open') {
      const { by = 'ada', base, isDraft } = action;
      pulls.push(github.openPull(by, { branch, base, isDraft, files: this.#edit('main', action) }));
      return pulls.at(-1);
    }
    const number = pulls[action.pull % pulls.length];
    if (number === undefined) return undefined;
    const { isOpen, head, author } = github.stateOf(number);
    if (action.do === 'copy') {
      pulls.push(github.openPull('ada', { branch, head, base: action.base }));
      return pulls.at(-1);
    }
    const by = action.by === 'author' ? author : (action.by ?? MAINTAINER);
    if (action.do === 'close') {
      this.#outdateCommands(number);
      if (isOpen) github.close(number, by);
      else github.reopen(number, by);
      return number;
    }
    return isOpen && this.#actOnOpen(action, number, by) !== false ? number : undefined;
  }

  /** Writes a command in a new comment. */
  command(number: number, by: string, text: string, meaning: Pick<Command, 'overrides' | 'dismisses'> = {}): void {
    const comment = this.#github.comment(number, by, `/mindmesh ${text}`);
    this.#facts.commands.push({ comment, number, by, text, ...meaning });
  }

  #actOnOpen(action: PersonAction, number: number, by: string): unknown {
    const github = this.#github;
    const { head, isDraft, labels, author } = github.stateOf(number);
    switch (action.do) {
      case 'push':
        return this.#push(number, this.#edit(head, action), action.by);
      case 'move':
      case 'executable':
      case 'link':
        return this.#push(number, this.#commitSubtly(head, action.do, action.amends));
      case 'merge':
        return isGreen(this.#facts.checkAt(head)) && github.close(number, by, true);
      case 'force push': {
        const earlier = github.headsOf(number).at(-2);
        return earlier !== undefined && this.#push(number, earlier);
      }
      case 'draft':
        return github.setDraft(number, author, !isDraft);
      case 'label':
        return labels.includes(LABEL) ? github.unlabel(number, by, LABEL) : github.label(number, by, LABEL);
      case 'base':
        return this.#retarget(number, by, action.base);
      case 'threads':
        return this.#toggleThreads(number, by);
      case 'command':
        return action.isEdited ? this.#editIn(number, by, action.text) : this.command(number, by, action.text);
      case 'override':
        return this.#override(number, by, action);
      default:
        return false;
    }
  }

  #edit(ref: string, { change, path = 'src/cart.ts' }: Edit): Record<string, string> {
    const name = `${change}${++this.#edits}`;
    const before = this.#github.textAt(ref, path);
    const added = change === 'flaw' ? flaw(name) : change === 'nit' ? nit(name) : filler(name, 1);
    return { [path]: (change === 'fix' ? before.replaceAll(/^.*FLAW.*\n/gm, '') : before) + added };
  }

  /** @param amends whether the commit replaces all earlier ones */
  #commitSubtly(head: string, change: 'move' | 'executable' | 'link', amends = false): string {
    const { history } = this.#github;
    const [files, modes] = [{ ...history.filesAt(head) }, { ...history.modesAt(head) }];
    const path = Object.keys(files).at(-1) ?? '';
    if (change === 'move') files[HANDLERS] = writeHandlers(++this.#moves % 3);
    else modes[path] = modes[path] === change ? undefined : change;
    return history.commit(amends ? ROOT : head, files, head, modes);
  }

  #push(number: number, files: Record<string, string> | string, by?: string): void {
    this.#outdateCommands(number);
    this.#github.push(number, files, by);
  }

  #retarget(number: number, by: string, name: Of<'base'>['base']): boolean {
    const github = this.#github;
    const { base, head } = github.stateOf(number);
    const [first = ''] = github.headsOf(number);
    const branch = name === 'stack' ? `stack-${number}` : name;
    // GitHub rejects a base that has all commits of the pull request.
    if (branch === base.ref || (name === 'stack' && github.history.listCommits(first, head).length === 0)) return false;
    if (name === 'stack') github.history.branches.set(branch, first);
    this.#outdateCommands(number);
    github.retarget(number, by, branch);
    return true;
  }

  #listSeriousThreads(number: number) {
    return this.#github.threadsOf(number).filter(({ text, resolver }) => findReportedFlaw(text) && resolver !== BOT);
  }

  #toggleThreads(number: number, by: string): boolean {
    const threads = this.#listSeriousThreads(number);
    const open = threads.filter(({ resolver }) => resolver === undefined);
    for (const thread of open.length > 0 ? open : threads) this.#github.setResolved(thread, by, open.length > 0);
    return threads.length > 0;
  }

  #override(number: number, by: string, { form, race, isEdited }: Of<'override'>): boolean {
    const github = this.#github;
    const seen = github.stateOf(number);
    const thread = this.#listSeriousThreads(number).at(-1);
    const finding = this.#findListedFlaw(number);
    if ((form === 'thread' && thread === undefined) || (form === 'finding' && finding === undefined)) return false;
    const pushFlaw = () => this.#push(number, this.#edit(seen.head, { change: 'flaw' }));
    if (race === 'before') pushFlaw();
    const { weather } = this.#mesh;
    if (race !== undefined) this.#mesh.weather = () => (weather?.() ?? [0]).map((ms) => ms + RACE_MS);
    const word = { hash: `${seen.head.slice(0, 12)} `, finding: `${finding?.id} `, 'no hash': '', thread: '' }[form];
    const text = `override ${word}${REASON}`;
    const head = form === 'hash' ? seen.head : github.stateOf(number).head;
    if (isEdited) this.#editIn(number, by, text);
    else if (form === 'thread' && thread !== undefined) {
      const comment = github.reply(thread, by, `/mindmesh ${text}`);
      this.#facts.commands.push({ comment, number, by, text, dismisses: findReportedFlaw(thread.text) });
    } else if (form === 'finding') this.command(number, by, text, { dismisses: finding?.flaw });
    // Without a hash, the writer can only mean a head whose check they could see.
    else if (form === 'no hash' && this.#facts.checkAt(head) === undefined) this.command(number, by, text);
    else this.command(number, by, text, { overrides: { head, base: seen.base.ref } });
    this.#mesh.weather = weather;
    if (race === 'after') pushFlaw();
    return true;
  }

  /** Returns the first serious finding that a comment of the mesh lists with its id. */
  #findListedFlaw(number: number): { readonly id: string; readonly flaw: string } | undefined {
    const comments = this.#github.comments.filter((each) => each.number === number && each.by === BOT);
    for (const row of comments.flatMap(({ body }) => body.split('\n'))) {
      const [id, flaw] = [/\bF-[0-9a-f]{6}\b/.exec(row)?.[0], findReportedFlaw(row)];
      if (id !== undefined && flaw !== undefined) return { id, flaw };
    }
    return undefined;
  }

  #editIn(number: number, by: string, text: string): void {
    this.#github.editComment(this.#github.comment(number, by, 'One moment.'), `/mindmesh ${text}`);
  }

  #outdateCommands(number: number): void {
    for (const command of this.#facts.commandsOn(number)) command.isOutdated = true;
  }
}
