import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { computeDigest, generalOfSlot } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { isNewHead } from '#roles/policy/forges/forges.ts';
import { MAX_AUTOMATIC_PROOFS, PROOF_STARTED, PROOFS_WANTED } from '#roles/policy/proof.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import { loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import { bySeverityDesc } from '../publishing/plan.ts';
import { SUMMARY_SLOT } from '../queries/history.ts';
import { loadProofs } from '../queries/proofs.ts';
import { hasId, isOpenRemark, type Remark } from './remarks.ts';
import type { VerdictParts } from './verdicts.ts';

interface PublishedReview {
  readonly subject: string;
  /** The newest event that was reviewed. */
  readonly event: MeshEvent;
  readonly pull: ForgePullRequest;
  /** `reviews.prove` */
  readonly least: Severity | undefined;
  /** Those that people can see, and have not resolved. */
  readonly remarks: readonly Remark[];
}

/** Returns the open defects that a model found in a file, most severe first. */
export function selectProvable<R extends Remark>(remarks: readonly R[]): readonly R[] {
  return remarks
    .filter((each) => isOpenRemark(each) && each.path !== undefined)
    .filter(({ isByRules, isWish, isRestored }) => !(isByRules || isWish || isRestored))
    .sort(bySeverityDesc);
}

/** Records which remarks `reviews.prove` wants proved. A remark that has a proof gets no second one after a push. */
export async function requestProofs(
  { subject, event, pull, least, remarks }: PublishedReview,
  { journal, tables, runtime }: EventHistoryParts & Pick<VerdictParts, 'runtime'>,
): Promise<void> {
  // Only saves an event: the developer decides whose code may run.
  if (least === undefined || pull.head.repository !== pull.repository || pull.author.endsWith('[bot]')) return;
  if ((await loadSubjectActions(subject, PROOF_STARTED, tables)).length >= MAX_AUTOMATIC_PROOFS) return;
  const head = pull.head.sha;
  const earlier = await loadSubjectActions(subject, PROOFS_WANTED, tables);
  const requested = earlier.flatMap((each) => (each.head === head ? each.remarks : []));
  const known = [...requested, ...(await loadProofs(subject, tables)).map(({ remark }) => remark)];
  const ids = selectProvable(remarks)
    .filter((each) => isAtLeast(each.severity, least) && !known.some((id) => hasId(each, id)))
    .slice(0, Math.max(0, MAX_AUTOMATIC_PROOFS - requested.length))
    .map(({ id }) => id);
  if (ids.length === 0 || (await isPushedByBot(subject, head, { journal, tables }))) return;
  await journal.append({
    at: timestamp(runtime),
    type: 'action',
    eventId: event.id,
    slot: SUMMARY_SLOT,
    actionId: `${PROOFS_WANTED.idPrefix}${computeDigest([subject, head, ...ids], 20)}`,
    conversationId: subject,
    agentType: generalOfSlot(SUMMARY_SLOT),
    actionType: PROOFS_WANTED.type,
    payload: { eventId: event.id, head, remarks: ids },
    actor: event.actor,
  });
}

/** Reads the events of the pushes: the reviewed event may be a later one, or one that the mesh derived. */
async function isPushedByBot(subject: string, head: string, parts: EventHistoryParts): Promise<boolean> {
  for (const { eventId } of (await loadDecidedEvents(subject, parts.tables)).filter(isNewHead)) {
    const { event } = await loadEventHistory(eventId, parts);
    if (event?.actortype === 'bot' && event.data.pullRequest?.head.sha === head) return true;
  }
  return false;
}
