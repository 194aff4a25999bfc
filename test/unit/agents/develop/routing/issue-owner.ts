import { computeEventTextHash, READY_LABEL } from '../../../../../agents/develop/tables/development-rule.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../protocols/effects/marker.ts';
import type { Issue, MeshEvent } from '../../../../../protocols/events/event.ts';
import { DEVELOPER } from '../../../../../protocols/generals.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { ConversationRecord } from '../../../../../protocols/records/agent-records.ts';
import type { NewRecord } from '../../../../../protocols/records/record.ts';
import type { PeopleOptions } from '../../../../../roles/policy/approvers.ts';
import { PULL_REQUEST_EFFECT } from '../../../../../roles/replica/tables/developed-pulls.ts';
import { codeGenerationRecord, conversationRecord } from '../../../../fakes/agent-records.ts';
import { issueEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { PeopleAdvisers } from '../../../../fakes/people-advisers.ts';
import { AT, distributionRecord, doneRecord, eventId, eventRecord } from '../../../../fakes/records.ts';
import type { ReplicaNode } from '../../../../fakes/replica-node.ts';

export const { subject: SUBJECT } = issueEvent();
export const HASH = computeEventTextHash(issueEvent()) ?? '';
export const CODE = 'c0de'.repeat(16);
const SLOT = buildSlotId(DEVELOPER);

/** Decides about the events of one issue as its owner does, with a new process for each, and plays its developer. */
export class IssueOwner {
  readonly node: ReplicaNode;
  readonly #options: PeopleOptions;
  #count = 0;
  /** Numbers of the events with which a development began. */
  readonly began: number[] = [];

  constructor(node: ReplicaNode, options: PeopleOptions = {}) {
    this.node = node;
    this.#options = options;
  }

  /** Records the product owner's state. */
  async knows(fields: Partial<ConversationRecord>): Promise<void> {
    const about = { conversationId: SUBJECT, issueNumber: 9, textHash: HASH, code: CODE, at: AT + ++this.#count };
    await this.node.replica.append(conversationRecord(1, { ...about, ...fields }));
  }

  says(body: string, issue: Partial<Issue> = {}, fields: Partial<MeshEvent> = {}) {
    const { data } = issueEvent({ labels: [READY_LABEL], ...issue });
    const comment = { id: this.#count, body, author: fields.actor ?? 'ada', url: '' };
    return this.hears({
      ...issueEvent(),
      kind: 'issue_commented',
      actor: 'ada',
      data: { ...data, comment },
      ...fields,
    });
  }

  changes(action: 'closed' | 'reopened' | 'labeled', fields: Partial<MeshEvent> = {}) {
    const event = issueEvent({ labels: [READY_LABEL], state: action === 'closed' ? 'closed' : 'open' });
    const kind = ({ closed: 'issue_closed', reopened: 'issue_updated', labeled: 'issue_labeled' } as const)[action];
    return this.hears({ ...event, kind, data: { ...event.data, action }, ...fields });
  }

  /** Ends the latest development, with a pull request or without. */
  async builds(pull?: number): Promise<void> {
    const number = this.began.at(-1) ?? 0;
    const about = {
      generationId: this.#pullKey(),
      conversationId: SUBJECT,
      textHash: HASH,
      status: 'pr_created',
    } as const;
    if (pull !== undefined) await this.node.replica.append(codeGenerationRecord(number, { ...about, prNumber: pull }));
    await this.node.replica.append(doneRecord(number, { slot: SLOT }));
  }

  changesPull(number: number, action: 'closed' | 'reopened') {
    const head = { ref: 'feature/9-x', sha: 'a'.repeat(40), repository: 'acme/app' };
    const event = pullRequestEvent({ number, head, body: withMarker('Closes #9', { hops: 1, key: this.#pullKey() }) });
    const kind = action === 'closed' ? 'pr_closed' : 'pr_updated';
    return this.hears({ ...event, kind, subject: `acme/app#${number}`, data: { ...event.data, action } });
  }

  /** Returns the records that were written before the decision. */
  async hears(given: MeshEvent, id?: MeshEvent['id']): Promise<readonly NewRecord[]> {
    const { replica, disk: tables } = this.node;
    const number = ++this.#count;
    const event = { ...given, id: id ?? eventId(number) };
    await replica.append({ ...eventRecord(number), event });
    const people = new PeopleAdvisers(this.#options, { journal: replica, tables });
    const records = await people.buildRecords(event, AT + number);
    for (const record of records) await replica.append(record);
    const textHash = people.findDevelopment(event);
    const development = textHash === undefined ? undefined : people.markBegun(event, textHash);
    const candidates = [{ peer: this.node.peer, cluster: 'prod-us', score: 0, rank: 0, reason: 'free' }];
    const slots = development === undefined ? [] : [{ slot: SLOT, general: DEVELOPER, candidates }];
    if (development !== undefined) this.began.push(number);
    await replica.append(
      distributionRecord(number, [], { eventId: event.id, subject: event.subject, slots, development }),
    );
    return records;
  }

  #pullKey() {
    return effectKey(eventId(this.began.at(-1) ?? 0), SLOT, PULL_REQUEST_EFFECT);
  }
}
