import { LabelBodySchema } from '../../protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef } from '../../protocols/effects/effects.ts';
import { parseEffectKey, withMarker } from '../../protocols/effects/marker.ts';
import type { Issue, MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId } from '../../protocols/ids.ts';
import type { EffectAdapters } from '../../roles/ports/effects.ts';
import type { Forge, ForgeComment } from '../../roles/ports/forge/forge.ts';
import { issueEvent } from './events.ts';
import { MemoryForge } from './memory-forge.ts';

/** An issue as a forge stores it: people write to it, agents read it and act on it. */
export class IssueWorld {
  #issue: Issue;
  readonly comments: ForgeComment[] = [];
  /** Writes that changed something, in order. */
  readonly writes: string[] = [];
  /** Every text that a comment of an agent has had, in order. */
  readonly texts: string[] = [];
  #events = 0;

  constructor(issue: Partial<Issue> = {}) {
    this.#issue = { ...(issueEvent().data.issue as Issue), labels: [], ...issue };
  }

  get issue(): Issue {
    return this.#issue;
  }

  /** Comments written by agents. */
  get ofAgents(): readonly ForgeComment[] {
    return this.comments.filter(({ author }) => author === 'mesh-bot');
  }

  opened(): MeshEvent {
    return this.#event('issue_opened', 'opened');
  }

  /** Adds a person's comment. */
  says(author: string, body: string, association = 'MEMBER'): MeshEvent {
    const comment = this.#comment(author, body, association);
    return this.#event('issue_commented', 'created', { id: Number(comment.id), body, author, url: '' }, author);
  }

  /** Edits the last comment of a person. */
  corrects(body: string): MeshEvent {
    const last = this.comments.findLast(({ author }) => author !== 'mesh-bot');
    if (last === undefined) throw new TypeError('nobody has said anything');
    this.comments.splice(this.comments.indexOf(last), 1, { ...last, body, editedAt: '2026-01-02T03:05:00Z' });
    const comment = { id: Number(last.id), body, author: last.author, url: '' };
    return this.#event('issue_updated', 'edited', comment, last.author);
  }

  edited(change: Partial<Issue>): MeshEvent {
    this.#issue = { ...this.#issue, ...change };
    return this.#event('issue_updated', 'edited');
  }

  closed(): MeshEvent {
    this.#issue = { ...this.#issue, state: 'closed' };
    return this.#event('issue_closed', 'closed');
  }

  labeled(label: string): MeshEvent {
    const labels = this.#issue.labels.includes(label) ? this.#issue.labels : [...this.#issue.labels, label];
    this.#issue = { ...this.#issue, labels };
    return this.#event('issue_labeled', 'labeled');
  }

  forge(): Forge {
    const world = this;
    const content = {
      get issue() {
        const { comments: _comments, state, ...rest } = world.#issue;
        return { ...rest, state: state === 'open' ? ('open' as const) : ('closed' as const) };
      },
      get comments() {
        return world.comments;
      },
    };
    const isOutsider = (login: string) =>
      this.comments.some(({ author, association }) => author === login && association === 'NONE');
    return Object.assign(new MemoryForge(content) as Forge, {
      permission: async ({ login }) => (isOutsider(login) ? 'read' : 'write'),
    } satisfies Partial<Forge>);
  }

  adapters(): EffectAdapters {
    const refs = (key: EffectKey): EffectRef[] =>
      this.comments.filter(({ body }) => parseEffectKey(body) === key).map(({ id }) => ({ id }));
    return {
      comment: {
        class: 'converging',
        list: async (_target, key) => refs(key),
        write: async (_target, marker, body) => {
          this.writes.push('comment');
          this.texts.push(String(body));
          return { id: this.#comment('mesh-bot', withMarker(String(body), marker)).id };
        },
        rewrite: async (_target, id, marker, body) => {
          const at = this.comments.findIndex((comment) => comment.id === id);
          this.texts.push(String(body));
          const there = this.comments[at];
          if (there !== undefined) this.comments[at] = { ...there, body: withMarker(String(body), marker) };
        },
        remove: async (_target, id) => {
          const at = this.comments.findIndex((comment) => comment.id === id);
          if (at >= 0) this.comments.splice(at, 1);
        },
      },
      label: {
        class: 'exact',
        create: async (_target, _marker, body) => this.#label(LabelBodySchema.parse(body)),
      },
    };
  }

  #label({ add, remove }: { readonly add: readonly string[]; readonly remove: readonly string[] }) {
    const before = this.#issue.labels;
    const labels = [...new Set([...before, ...add])].filter((label) => !remove.includes(label));
    this.#issue = { ...this.#issue, labels };
    const isSame = labels.join() === before.join();
    if (!isSame) this.writes.push(`labels ${labels.join()}`);
    return { outcome: isSame ? ('exists' as const) : ('created' as const), ref: { id: labels.join() } };
  }

  #comment(author: string, body: string, association = 'MEMBER'): ForgeComment {
    const id = String(this.comments.length + 1);
    const comment = { id, author, association, isBot: false, body, createdAt: '2026-01-02T03:04:05Z' };
    this.comments.push(comment as ForgeComment);
    return comment as ForgeComment;
  }

  #event(
    kind: MeshEvent['kind'],
    action: string,
    comment?: MeshEvent['data']['comment'],
    actor = 'octocat',
  ): MeshEvent {
    const id = buildEventId('github', `issue-${++this.#events}`);
    const data = { action, issue: this.#issue, ...(comment && { comment }) };
    return { ...issueEvent(), id, correlationid: id, kind, actor, data };
  }
}
