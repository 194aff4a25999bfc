import { ReviewPublisher, type ReviewPublisherParts } from '../../agents/review/publishing/publisher.ts';
import { RemarkNoteBodySchema } from '../../protocols/effects/effect-bodies.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { GeneralLoad } from '../../protocols/presence.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import type { Finding } from '../../protocols/work/result.ts';
import { assembleEffects } from '../../roles/effects/assemble.ts';
import type { CreationOutcome, EffectAdapters, EffectKind } from '../../roles/ports/effects.ts';
import type { ForgePullRequest } from '../../roles/ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '../../roles/ports/forge/review-threads.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { peerNamed } from './cards.ts';
import { type Door, OutsideWorld } from './effect-world.ts';
import { pullRequestEvent } from './events.ts';
import { type ManualClock, manualRuntime } from './manual-runtime.ts';
import { memberOf } from './members.ts';
import { MemoryDisk } from './memory-disk.ts';
import { MemoryForge } from './memory-forge.ts';
import { distributionRecord, doneRecord, eventId, eventRecord, settledRecord } from './records.ts';
import { startedNode } from './replica-node.ts';
import { FAULT, HEADS, type ReviewFields, reviewOf } from './reviews.ts';

/** The pull request acme/app#7 at a forge, with everything written there, by kind. */
export class PullWorld {
  readonly written = { comment: new OutsideWorld(), review: new OutsideWorld(), 'check-run': new OutsideWorld() };
  readonly resolved = new OutsideWorld();
  readonly dismissed = new OutsideWorld();
  /** Every edit of an inline comment, oldest first. */
  readonly notes: { readonly remark: string; readonly text: string }[] = [];
  readonly pull: { -readonly [K in keyof ForgePullRequest]?: ForgePullRequest[K] } = {
    head: { ref: 'work', sha: HEADS[0], repository: 'acme/app' },
  };
  readonly threads: ReviewThread[] = [];
  readonly published: ReviewThreads = {
    ours: async () => this.threads,
    summary: async () => this.texts('comment')[0],
    requestsForChanges: async () =>
      this.written.review.items
        .filter(({ body }) => Object(body).verdict === 'request-changes')
        .map(({ id }) => `${id}`),
  };
  readonly files: Record<string, string> = {};
  readonly forge = new MemoryForge({
    files: this.files,
    pullRequest: this.pull,
    changed: [
      { path: 'src/login.ts', status: 'added', additions: 3, deletions: 0, patch: '@@ -0,0 +1,3 @@\n+a\n+b\n+c' },
    ],
  });

  adapters(kinds: readonly EffectKind[], door?: Door): EffectAdapters {
    const { comment, review } = this.written;
    const all: EffectAdapters = {
      comment: comment.adapter(door),
      review: review.adapter(door),
      'check-run': this.written['check-run'].adapter(door),
      'remark-note': {
        class: 'exact',
        create: async (_target, _marker, body) => door?.pass('create', () => this.#note(body)) ?? this.#note(body),
      },
      'resolved-thread': this.resolved.exact(door),
      dismissal: this.dismissed.exact(door),
    };
    return Object.fromEntries(Object.entries(all).filter(([kind]) => kinds.includes(kind as EffectKind)));
  }

  #note(body: unknown): CreationOutcome {
    const note = RemarkNoteBodySchema.parse(body);
    const isThere = this.notes.findLast(({ remark }) => remark === note.remark)?.text === note.text;
    if (!isThere) this.notes.push(note);
    return { outcome: isThere ? 'exists' : 'created', ref: { id: note.remark } };
  }

  /** Returns the texts that people read, by kind. */
  texts(kind: keyof PullWorld['written']): string[] {
    return this.written[kind].items.map(({ body }) => (typeof body === 'string' ? body : textIn(body)));
  }
}

function textIn(body: unknown): string {
  const { text = '', summary = '', comments = [] } = Object(body);
  return [text, summary, ...comments.map((each: { text: string }) => each.text)].join('\n');
}

export interface ReviewNodeOptions {
  readonly clock: ManualClock;
  readonly world: PullWorld;
  readonly disk?: MemoryDisk;
  readonly door?: Door;
  readonly kinds?: readonly EffectKind[];
  /** Names of the nodes that may write. The first one writes, because weights follow the order of need. */
  readonly writers?: readonly string[];
  /** Default: findings are published unchecked. */
  readonly checking?: Pick<ReviewPublisherParts, 'model' | 'templates'>;
}

/** Starts a node that writes to pull requests, with the real log and the real effects. */
export async function reviewNode(name: string, options: ReviewNodeOptions) {
  const { clock, world, disk = new MemoryDisk(), door, writers = [name] } = options;
  const kinds = options.kinds ?? ['comment', 'review', 'remark-note', 'resolved-thread'];
  const runtime = manualRuntime({ clock });
  const node = await startedNode(name, { disk, runtime });
  const parts = { journal: node.replica, tables: disk, runtime };
  const adapters = world.adapters(kinds, door);
  const { service } = assembleEffects({ self: node.peer }, { ...parts, adapters, meter: node.meter });
  const live = new Set(writers);
  const load: GeneralLoad[] = [];
  const members = () =>
    [...live].map((each) =>
      memberOf(each, { asksGitHub: true, writes: ['comment', 'review'] }, { presence: { load } }),
    );
  const publisher = new ReviewPublisher(
    { self: node.peer, verdicts: kinds.includes('dismissal') },
    {
      ...parts,
      ...options.checking,
      service,
      reviewDefaults: NO_REVIEW_DEFAULTS,
      forge: world.forge,
      redact: maskSecrets,
      roster: { members },
      threads: world.published,
    },
  );
  return { ...node, runtime, publisher, live, load };
}

export type ReviewNode = Awaited<ReturnType<typeof reviewNode>>;

export interface Said extends ReviewFields {
  readonly findings?: readonly Finding[];
  /** Wall-clock time of the result, where its order among people's decisions matters. */
  readonly at?: number;
}

/** Records the `number`-th event of the pull request, assigned to these generals. */
export async function asks(
  { replica, peer }: ReviewNode,
  number: number,
  generals: readonly string[],
  fields: Parameters<typeof pullRequestEvent>[1] = {},
): Promise<void> {
  const event = pullRequestEvent({}, { id: eventId(number), correlationid: eventId(number), ...fields });
  await replica.append({ ...eventRecord(number), event });
  const candidates = [peer, peerNamed('other')].map((each: PeerId, rank) => ({
    peer: each,
    cluster: 'prod-us',
    score: 1,
    rank,
    reason: 'free',
  }));
  const slots = generals.map((name) => ({ slot: reviewOf(name, []).slot, general: `${name}-general`, candidates }));
  await replica.append(distributionRecord(number, [], { slots }));
}

/** Records the findings of one general, and with `isLast` the end of the event. */
export async function says(
  { replica }: ReviewNode,
  number: number,
  name: string,
  { findings = [FAULT], at, ...fields }: Said = {},
  isLast = false,
): Promise<void> {
  const { general, slot, engine, model, answer, note: review, incomplete, degraded } = reviewOf(name, findings, fields);
  const { result, ...done } = doneRecord(number, { slot });
  const usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
  const said = { ...result, general, engine, model, answer, usage, review, incomplete, degraded };
  await replica.append({ ...done, at: at ?? done.at, result: said });
  if (isLast) await replica.append(settledRecord(number));
}
