import type { MeshEvent } from '#protocols/events/event.ts';
import { buildEventId, computeDigest } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { timestamp } from '#protocols/time.ts';
import { parseBrief } from '#protocols/work/proposal.ts';
import { WAIVER_SOURCE } from '#protocols/work/waiver.ts';
import { Follower } from '#roles/background/follower.ts';
import type { FollowerParts } from '#roles/orchestrator/capability.ts';
import { isEventPaused } from '#roles/policy/definitions/pause.ts';
import type { CommittedRecord } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, tableKey } from '#roles/ports/store/tables.ts';
import type { ConversationRow } from '#roles/replica/queries/conversation.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { getVerdict, isWaivedBy, matchesWaiver } from '#roles/replica/queries/proposals.ts';
import { createBlankIssue, createIssueEvent } from '../routing/issue-event.ts';
import { countDevelopments } from '../tables/rounds.ts';
import { DEBOUNCE_MS, writeDueEvents } from './pull-watch.ts';

/** Starts each text of a brief once, if a live node announces a waiver for it. It records no approval (T13). */
export class BriefStarter extends Follower {
  readonly #parts: FollowerParts;
  #announced = '[]';

  constructor(parts: FollowerParts) {
    super('cannot start a brief whose approval is waived', parts.runtime);
    this.#parts = parts;
    parts.routes.onChange(() => this.schedule('all', () => this.catchUp()));
  }

  protected async catchUp(): Promise<void> {
    if (this.#listWaiving().length === 0) return;
    const rows = await this.#parts.tables.range('conversations_status', { prefix: tableKey('ready_for_dev', '') });
    for (const [key] of rows) this.#enqueue(key.slice(key.indexOf(KEY_SEPARATOR) + 1));
  }

  onCommit({ decoded }: CommittedRecord): void {
    if (decoded.ok && decoded.record.type === 'conversation' && parseBrief(decoded.record) !== undefined)
      this.#enqueue(decoded.record.conversationId);
  }

  override onRosterChange(): void {
    const announced = JSON.stringify(this.#listWaiving().map(({ waives }) => waives));
    if (announced !== this.#announced) this.schedule('all', () => this.catchUp());
    this.#announced = announced;
  }

  #listWaiving(): NodeCard[] {
    const { roster, clusterView } = this.#parts;
    return roster
      .members()
      .flatMap(({ live, presence: { card } }) => (live && card.waives && card.org === clusterView.org ? [card] : []));
  }

  #enqueue(subject: string): void {
    this.schedule(subject, () => this.#start(subject), DEBOUNCE_MS);
  }

  async #start(subject: string): Promise<number | undefined> {
    const { tables, routes } = this.#parts;
    const conversation = getConversation(subject, tables);
    if (conversation?.status !== 'ready_for_dev') return undefined;
    const text = { subject, textHash: conversation.textHash };
    if (getVerdict(text, tables) !== undefined || countDevelopments(text, tables) > 0) return undefined;
    const card = this.#listWaiving().find((each) => matchesWaiver(each, text, tables));
    if (card === undefined || !(await isWaivedBy(card, text, tables))) return undefined;
    const event = this.#createEvent(conversation);
    return isEventPaused(routes.current(), event) ? undefined : writeDueEvents(subject, [event], this.#parts);
  }

  #createEvent(conversation: ConversationRow): MeshEvent {
    const { id: subject, eventId, textHash, repo_full_name: repository, updated_at: recordedAt } = conversation;
    const { clusterView, runtime } = this.#parts;
    const id = buildEventId(WAIVER_SOURCE, computeDigest([subject, textHash], 24));
    const data = { defaultBranch: parseBrief(conversation)?.base };
    return createIssueEvent(
      { id: eventId, source: 'mindmesh', org: clusterView.org, repository, correlationid: id, data },
      { id, type: 'dev.mindmesh.waiver', subject, actor: 'mindmesh', time: new Date(timestamp(runtime)).toISOString() },
      {
        action: 'waived',
        issue: createBlankIssue(conversation.issue_number),
        facts: { textHash, recordedAt },
      },
    );
  }
}
