import { buildSlotId, computeDigest, type PeerId } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import { areChecksFinished } from '#roles/policy/forges/forges.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { loadFacts } from '#roles/replica/queries/event-histories.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import type { ReviewPublisherParts } from '../../review/publishing/publisher.ts';
import { RecordDebouncer } from '../../review/publishing/record-debouncer.ts';
import { rankReviewWriters } from '../../review/publishing/writers.ts';
import { listOpenPullsAt } from '../../review/queries/commit-pulls.ts';
import { formatExplanation } from '../../runtime/outputs/explanation.ts';
import { START_WAIT_MS } from '../followers/pull-watch.ts';
import { assessProgress, CI_COMMENT, type CiComment, formatProgress, formatUpdatedComment } from './comment.ts';

type UpdaterParts = Pick<
  ReviewPublisherParts,
  'journal' | 'tables' | 'runtime' | 'roster' | 'service' | 'forge' | 'redact'
>;

/** The credential of this node may not name the general. */
const SHARED_SLOT = buildSlotId('commands');
const TURN_MS = 45_000;

/**
 * Adds the later results of its checks to the explanation of a CI failure, without a model. Events only say when to
 * look: the results come from the forge, so the order of events does not matter.
 */
export class CiCommentUpdater {
  readonly #parts: UpdaterParts;
  readonly #turns: StandbyRunner;
  readonly #debouncer: RecordDebouncer;

  constructor({ self }: { readonly self: PeerId }, parts: UpdaterParts) {
    this.#parts = parts;
    const failure = 'cannot update the explanation of a CI failure';
    this.#turns = new StandbyRunner({ self, turnMs: TURN_MS, failure }, parts);
    this.#debouncer = new RecordDebouncer({ isRelevant, onRecords: (records) => this.#onRecords(records) }, parts);
  }

  async start(): Promise<void> {
    const open = (await rangeRows(this.#parts.tables, 'open_pulls')).map(([subject]) => subject);
    this.#turns.schedule('start', () => this.#enqueue(open), { delayMs: START_WAIT_MS });
  }

  stop(): Promise<void> {
    this.#debouncer.stop();
    return this.#turns.stop();
  }

  #onRecords(records: readonly MeshRecord[]): void {
    for (const record of records) {
      const subject = record.type === 'done' ? record.result.explained?.subject : undefined;
      if (subject !== undefined) this.#turns.schedule(`explained ${subject}`, () => this.#enqueue([subject]));
      if (record.type !== 'event') continue;
      const { event } = record;
      const listPulls = () => listOpenPullsAt(event, event.data.check?.headSha ?? '', this.#parts.tables);
      this.#turns.schedule(event.id, async () => this.#enqueue([event.subject, ...(await listPulls())]));
    }
  }

  async #enqueue(subjects: readonly string[]): Promise<undefined> {
    const { tables, roster, service } = this.#parts;
    if (!service.serves('comment')) return;
    for (const subject of new Set(subjects)) {
      if (getRow(tables, 'pulls', subject) === undefined) continue;
      const load = () => loadSubjectActions(subject, CI_COMMENT, tables);
      for (const key of new Set((await load()).map((each) => each.key))) {
        const run = async () => this.#update((await load()).filter((each) => each.key === key));
        this.#turns.add({ key, order: rankReviewWriters(subject, roster.members()), facts: { subject }, run });
      }
    }
  }

  /** @param versions the explanations that one comment has had, oldest first */
  async #update(versions: readonly CiComment[]): Promise<undefined> {
    const { forge, tables, service, redact } = this.#parts;
    const [newest, { signal }] = [versions.at(-1), this.#turns];
    if (newest === undefined) return;
    const { eventId, key, target, hops } = newest;
    const { sha } = (await forge.pullRequest(target, signal)).head;
    const shown = versions.findLast(({ commit }) => commit === sha) ?? newest;
    const { items } = await forge.checks({ repository: target.repository, sha }, signal);
    const progress = assessProgress(shown.checks, sha, items);
    const news = formatProgress(progress, shown.commit, redact);
    const updates = versions.map(
      (each) => getRow(tables, 'effects', tableKey(each.eventId, SHARED_SLOT, key))?.done?.at ?? 0,
    );
    const [updatedAt = 0, olderUpdatedAt] = [updates.at(-1), Math.max(0, ...updates.slice(0, -1))];
    // A node that did not know the newest explanation yet may have replaced it.
    const isIntact = olderUpdatedAt <= updatedAt && shown === newest;
    // While the checks run, their last results stay.
    if (isIntact && news === '' && (updatedAt === 0 || progress.failing.length === 0)) return;
    const text = await this.#loadText(shown);
    if (text === undefined) return;
    const body = formatUpdatedComment(shown, news, text, progress.isFixed);
    const says = computeDigest([body, String(olderUpdatedAt)], 20);
    const effect = { eventId, slot: SHARED_SLOT, name: CI_COMMENT.type, key, target, hops, body, says };
    await service.perform({ ...effect, kind: 'comment', isStanding: true, isRepeat: false }, signal);
  }

  async #loadText({ eventId, slot }: CiComment): Promise<string | undefined> {
    for (const { record } of await loadFacts(eventId, this.#parts, { types: ['done'] }))
      if (record.type === 'done' && record.slot === slot) return formatExplanation(record.result, this.#parts.redact);
    return undefined;
  }
}

/** A push counts because its event may arrive after those of its checks. */
function isRelevant(record: MeshRecord): boolean {
  if (record.type === 'done') return record.result.explained !== undefined;
  return record.type === 'event' && (areChecksFinished(record.event) || record.event.kind === 'pr_updated');
}
