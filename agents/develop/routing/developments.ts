import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import type { DistributionRecord, NewRecord } from '#protocols/records/record.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import type { Advice, Adviser, DecisionDraft, RecordBuilder, Standing } from '#roles/orchestrator/adviser.ts';
import type { Demand } from '#roles/orchestrator/routing/demand.ts';
import type { RoutingResult } from '#roles/orchestrator/routing/routes.ts';
import type { PeopleOptions } from '#roles/policy/approvers.ts';
import { COMMANDS } from '#roles/policy/command-table.ts';
import { highestPriority } from '#roles/policy/priority.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { canActorApprove, getNewCommentOrReview } from '#roles/replica/queries/permissions.ts';
import { isAboutProposal, isProposalIssue } from '#roles/replica/queries/proposals.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { isForDeveloper } from '../../repository/issues/pull-feedback.ts';
import { computeEventTextHash, decideDevelopment, RELAY_SOURCE } from '../tables/development-rule.ts';
import { developmentKey } from '../tables/developments.ts';
import { findEarlyApproval, isAddedByNonApprover } from './additions.ts';
import { isEarly } from './approvals.ts';
import { isFixRequest } from './fix-request.ts';
import { isProofRequest } from './proof-request.ts';
import { buildRelayRecords, findRelays } from './relay.ts';
import { isRepairEvent } from './repair.ts';
import { buildStopRecords, isIssueClosing } from './stop-work.ts';

/** Decides when the development of an issue begins or stops, and which events are for the developer. */
export class Developments implements Adviser {
  readonly #options: PeopleOptions;
  readonly #parts: EventHistoryParts;
  /** The event with which the development of a text began in this process. Its record may not be in the tables yet. */
  readonly #begun = new Map<string, EventId>();

  constructor(options: PeopleOptions, parts: EventHistoryParts) {
    this.#options = options;
    this.#parts = parts;
  }

  planRecords(event: MeshEvent): RecordBuilder | undefined {
    const lapsed = this.#findLapsedApproval(event);
    const relays = findRelays(event, this.#parts.tables);
    if (lapsed === undefined && relays.length === 0 && !isIssueClosing(event)) return undefined;
    return async (at) => {
      const records = lapsed === undefined ? [] : [buildLapseRecord(event, lapsed, at)];
      if (isIssueClosing(event)) records.push(...(await buildStopRecords(event, { at }, this.#parts)));
      for (const relay of relays) records.push(...(await buildRelayRecords(relay, { cause: event, at }, this.#parts)));
      return records;
    };
  }

  describe(event: MeshEvent): Partial<Standing> {
    return { development: this.findDevelopment(event) === undefined ? this.#findStep(event) : 'begins' };
  }

  /**
   * Nobody refines or sorts a proposal. Its builds and repairs have a low priority, also where they are not background
   * work: for `output: issue`, or before the brief's record has arrived.
   */
  adjustRouting(routing: RoutingResult, event: MeshEvent): RoutingResult {
    const { tables } = this.#parts;
    if (!(isRepairEvent(event) ? isAboutProposal(event, tables) : isProposalIssue(event, tables))) return routing;
    const isRelay = event.id.startsWith(`${RELAY_SOURCE}:`);
    const demands = routing.demands.flatMap((demand): Demand[] => {
      if (hasTrait(demand.general, 'develops')) return [{ ...demand, priority: 'low' }];
      if (isRelay) return hasTrait(demand.general, 'refines-issues') ? [demand] : [];
      return isIssueSorter(demand.general) || isWaiverEvent(event.id) ? [] : [demand];
    });
    return { ...routing, demands, priority: highestPriority(['low', ...demands.map(({ priority }) => priority)]) };
  }

  decide({ event, standing, isPaused }: DecisionDraft): Advice | undefined {
    const textHash = standing.development === 'begins' && !isPaused ? this.findDevelopment(event) : undefined;
    return textHash === undefined ? undefined : { development: this.markBegun(event, textHash) };
  }

  /** Returns the hash of the text whose development begins with this event; undefined if none does. */
  findDevelopment(event: MeshEvent): string | undefined {
    const { tables } = this.#parts;
    const answer = decideDevelopment({
      event,
      isWanted: (this.#options.isWanted?.(event.repository) ?? true) || isProposalIssue(event, tables),
      verdictOn: (hash) => {
        const approval = getRow(tables, 'approvals', tableKey(event.subject, hash));
        // Approving a plan means that the issue must not be implemented as a whole.
        return approval?.plan === undefined ? approval?.verdict : 'denied';
      },
      approvesAnnounced: this.#approvesAnnounced(event),
      hasBegun: (hash) => {
        const key = developmentKey(event.subject, hash, this.#getRound(event, hash));
        const by = this.#begun.get(key) ?? getRow(tables, 'developments', key)?.eventId;
        // The same event may be decided again if its decision could not be written.
        return by !== undefined && by !== event.id;
      },
    });
    return answer.may ? answer.textHash : undefined;
  }

  #findStep(event: MeshEvent): Standing['development'] {
    const { tables } = this.#parts;
    if (isFixRequest(event, tables, this.#options)) return COMMANDS.fix.match.development;
    if (isProofRequest(event, tables, this.#options)) return COMMANDS.prove.match.development;
    if (isRepairEvent(event)) return 'repair';
    const { review, issue } = event.data;
    // Comments on lines arrive once more, with their review.
    const statement = event.kind === 'review_commented' ? undefined : getNewCommentOrReview(event);
    if (statement === undefined || lookupEventPull(event, tables) === undefined) return undefined;
    if (!canActorApprove(event, statement, tables, this.#options)) return undefined;
    if (review === undefined) {
      const isAsked = issue?.state === 'open' && isForDeveloper(statement.body, issue.author);
      return isAsked ? 'reviewed' : undefined;
    }
    if (review.state !== 'approved') return 'reviewed';
    return this.#options.isMergeWanted?.(event.repository) ? 'approved' : undefined;
  }

  /** Remembers a development whose decision is about to be recorded, and returns it for that record. */
  markBegun(event: Pick<MeshEvent, 'id' | 'subject'>, textHash: string): DistributionRecord['development'] {
    const round = this.#getRound(event, textHash);
    this.#begun.set(developmentKey(event.subject, textHash, round), event.id);
    return { textHash, round };
  }

  #getRound({ subject }: Pick<MeshEvent, 'subject'>, textHash: string): number | undefined {
    return getRow(this.#parts.tables, 'approvals', tableKey(subject, textHash))?.round;
  }

  /** The product owner comments before it sets the label, and records its code before it comments. */
  #approvesAnnounced(event: MeshEvent): boolean {
    const conversation =
      event.kind === 'issue_commented' ? getConversation(event.subject, this.#parts.tables) : undefined;
    if (conversation === undefined || conversation.textHash !== computeEventTextHash(event)) return false;
    const { status, textHash, code } = conversation;
    const approval = getRow(this.#parts.tables, 'approvals', tableKey(event.subject, textHash));
    const isAnnounced = !isEarly(event, textHash, this.#parts.tables) || (status === 'analyzing' && code !== undefined);
    return isAnnounced && approval?.eventId === event.id;
  }

  /**
   * Returns the hash of a text that was approved before its questions were answered, and to which someone who may not
   * approve has now added.
   */
  #findLapsedApproval(event: MeshEvent): string | undefined {
    const { tables } = this.#parts;
    const textHash = isAddedByNonApprover(event, tables, this.#options) ? findEarlyApproval(event, tables) : undefined;
    if (textHash === undefined) return undefined;
    return this.#begun.has(developmentKey(event.subject, textHash, this.#getRound(event, textHash)))
      ? undefined
      : textHash;
  }
}

function buildLapseRecord({ subject, id: eventId }: MeshEvent, textHash: string, at: number): NewRecord {
  const reason = 'a user who may not approve added to the issue before it was ready';
  const decision = { verdict: 'denied', lapsed: true, by: 'mindmesh', via: 'comment', eventId, reason } as const;
  return { type: 'approval', at, subject, textHash, ...decision };
}

/** Whether a built-in general analyses or labels every new issue. */
function isIssueSorter(general: string): boolean {
  return hasTrait(general, 'refines-issues') || hasTrait(general, 'sorts-issues');
}
