import { effectKey, sharedKey } from '#protocols/effects/effects.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { DEVELOPER, hasTrait } from '#protocols/generals.ts';
import { buildSlotId, type EventId, generalOfSlot, type PeerId, type SlotId } from '#protocols/ids.ts';
import { ALLOW_IN_TESTS_FIX } from '#protocols/repositories/repository-settings.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { formatCause, type IncompleteCause } from '#protocols/work/incomplete.ts';
import { StandbyRunner } from '#roles/background/standby-runner.ts';
import type { QueueRuntime } from '#roles/background/work-queue.ts';
import { asksForProofs, parseProofEvent } from '#roles/policy/proof.ts';
import { rendezvousOrder } from '#roles/policy/rendezvous.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, type Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { findLastFailure, type Task } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { formatHeading, joinBlocks } from '../../context/markdown/result-comment.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { hasFixCommand } from '../routing/fix-request.ts';
import { isRepairEvent } from '../routing/repair.ts';
import { isDevelopment } from './handler.ts';
import { asProgress, hasProgressComment, isAboutIssue, PROGRESS_EFFECT } from './progress.ts';
import { STOPS } from './texts.ts';

export interface FailureNotifierOptions {
  readonly self: PeerId;
}

export interface FailureNotifierParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly roster: Roster;
  readonly service: EffectService;
  readonly runtime: QueueRuntime;
  readonly redact: Redact;
  /** Whether this node's credential allows it to act for a general (T2). */
  readonly isPermitted: (general: string) => boolean;
}

/** Long enough for the previous node in the order to have posted, if it could. */
const TURN_MS = 60_000;
/** Older failures have been reported already, or a report is no longer useful. */
const MAX_REPORT_AGE_MS = HOUR_MS;
/** Every credential allows records in it. The comment's key is the same in either slot, so it is posted once. */
const SHARED_SLOT = buildSlotId('commands');
const RUN_REFUSED = `No coding agent was started, because it could read files that \`reviews.paths\` excludes. ${ALLOW_IN_TESTS_FIX} Then ask whoever runs mindmesh to retry.`;
/** The failures that people hear of, by error code. */
const PUBLIC_CAUSES: Readonly<Record<string, IncompleteCause>> = {
  'model-nonsense': 'answer',
  'model-refused': 'model',
  'model-unavailable': 'model',
  'session-over-budget': 'size',
  'budget-too-small': 'budget-size',
  'exclusions-unknown': 'settings',
};

/**
 * Reports on the forge that the task for an approved issue or a review was dead-lettered, once, whichever node it failed
 * on. The live generals take turns, because some of them cannot write.
 */
export class DevelopmentFailureNotifier {
  readonly #parts: FailureNotifierParts;
  readonly #turns: StandbyRunner;

  constructor(options: FailureNotifierOptions, parts: FailureNotifierParts) {
    this.#parts = parts;
    this.#turns = new StandbyRunner(
      { self: options.self, turnMs: TURN_MS, failure: 'cannot comment that the developer agent failed' },
      parts,
    );
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (decoded.ok && decoded.record.type === 'dead') this.#report(decoded.record);
      }
    });
  }

  /** Catches up on tasks that were dead-lettered while this node was offline. */
  async start(): Promise<void> {
    for (const [key, { letter }] of await rangeRows(this.#parts.tables, 'dead')) {
      const [eventId, slot] = key.split(KEY_SEPARATOR) as [EventId, SlotId];
      if (letter !== undefined) this.#report({ eventId, slot, at: letter.at });
    }
  }

  stop(): Promise<void> {
    return this.#turns.stop();
  }

  #report({ eventId, slot, at }: { eventId: EventId; slot: SlotId; at: number }): void {
    const { service, roster, runtime } = this.#parts;
    const isRecent = hasTrait(generalOfSlot(slot), 'develops') && at >= runtime.wall() - MAX_REPORT_AGE_MS;
    if (!isRecent || !service.serves('comment')) return;
    const generals = roster.members().filter(({ live, presence }) => live && presence.card.roles.includes('general'));
    this.#turns.add({
      key: `${eventId} ${slot}`,
      order: rendezvousOrder(
        eventId,
        generals.map(({ peer }) => peer),
      ),
      facts: { eventId },
      run: async ({ signal }) => {
        await this.#write(eventId, slot, signal);
        return undefined;
      },
    });
  }

  async #write(eventId: EventId, slot: SlotId, signal: AbortSignal): Promise<void> {
    const { event, tasks } = await loadEventHistory(eventId, this.#parts);
    const task = tasks.find((each) => each.slot === slot);
    if (event === undefined || task?.state !== 'dead') return;
    const isIssue = isAboutIssue(event);
    // Progress must end, even if a person stopped the task.
    const isFinal = this.#isFinal(event, task);
    if (!isFinal && !(isIssue && hasProgressComment({ eventId, slot }, this.#parts.tables))) return;
    const { repository, number, since } = locateEvent(event);
    if (number === undefined) return;
    const effect = {
      eventId,
      slot: this.#parts.isPermitted(task.general) ? slot : SHARED_SLOT,
      key: effectKey(eventId, slot, PROGRESS_EFFECT),
      name: PROGRESS_EFFECT,
      kind: 'comment',
      hops: event.hops + 1,
      isRepeat: true,
    } as const;
    // Every push may trigger another repair or proof event.
    const name = isRepairEvent(event) ? 'unrepaired' : parseProofEvent(event) && 'unproved';
    const once = name !== undefined && { key: sharedKey(event.subject, name) };
    const target = { repository, number, ...(!once && { since }) };
    const heading = formatHeading({ general: DEVELOPER, redact: this.#parts.redact });
    const body = joinBlocks([heading, isFinal ? formatFailure(event, findLastFailure(task)?.code) : STOPS.cancelled]);
    const progress = isIssue && asProgress({ eventId, slot }, body);
    await this.#parts.service.perform({ ...effect, ...once, ...progress, target, body }, signal);
  }

  /** False if a person cancelled or dropped the task, or withdrew the approval. */
  #isFinal(event: MeshEvent, task: Task): boolean {
    const { slot, attempts } = task;
    const context = { event, assignment: { eventId: event.id, slot, attempt: attempts.length, isRepeat: true } };
    const isApproved = findLastFailure(task)?.code !== 'approval-wanted';
    return (
      task.dead?.dropped === false &&
      isApproved &&
      event.hops + 1 <= MAX_HOPS &&
      (hasFixCommand(event) || asksForProofs(event) || isDevelopment(context, this.#parts))
    );
  }
}

/** Omits the error message, which is for operators. They see it in `mindmesh dlq ls`. */
export function formatFailure(event: MeshEvent, code = ''): string {
  const { data } = event;
  const failure = isRepairEvent(event)
    ? 'This pull request could not be checked or repaired automatically'
    : `This ${data.review === undefined ? 'request' : 'review'} could not be answered automatically`;
  const cause = PUBLIC_CAUSES[code];
  const because = cause === undefined ? '' : `, because ${formatCause({ cause })}`;
  if (code === 'run-refused') return RUN_REFUSED;
  const unproved = `The findings could not be proved${because}. A maintainer can comment \`/mindmesh prove\` to try again.`;
  const undone = isAboutIssue(event)
    ? `This issue could not be implemented automatically${because}. Implement it manually, or ask whoever runs mindmesh to retry.`
    : `${failure}${because}. Make the changes manually, or ask whoever runs mindmesh to retry.`;
  return asksForProofs(event) ? unproved : undone;
}
