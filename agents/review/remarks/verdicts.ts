import { computeDigest, type EventId, type SlotId } from '#protocols/ids.ts';
import { ACTION_PAYLOAD_BYTES, type ActionRecord } from '#protocols/records/agent-records.ts';
import { timestamp } from '#protocols/time.ts';
import { type Judgement, REMARKS_JUDGED, type Verdict } from '#protocols/work/verdicts.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { JUDGEMENT_ID_PREFIX } from '../queries/judgements.ts';
import type { Decision } from './remarks.ts';

export interface VerdictParts {
  readonly journal: Pick<Journal, 'append'>;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly redact: Redact;
}

/** The task that judges. */
export interface Judge {
  /** The pull request, as `owner/name#7`. */
  readonly subject: string;
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  /** Login of the person whose action led to it. */
  readonly actor: string;
}

const MAX_TEXT_CHARS = 500;

/** Withdraws a remark. The publisher then updates the pull request. Idempotent. */
export function withdrawRemark(
  { remark, title, reason, ...judge }: Judge & Pick<Verdict, 'remark' | 'title' | 'reason'>,
  parts: VerdictParts,
): Promise<void> {
  const verdicts: Verdict[] = [{ remark, outcome: 'withdrawn', title, reason }];
  return recordJudgement(judge, `withdrawn ${remark}`, { by: judge.actor, remarks: [], verdicts }, parts);
}

/** @param name deduplicates judgements: of several with the same name on a pull request, the first applies */
export function recordJudgement(judge: Judge, name: string, judgement: Judgement, parts: VerdictParts): Promise<void> {
  const actionId = `${JUDGEMENT_ID_PREFIX}${computeDigest([judge.subject, name], 20)}`;
  const payload = fitJudgement(judgement, parts.redact);
  return recordRemarkAction(judge, { actionId, actionType: REMARKS_JUDGED, payload }, parts);
}

/** Records an action on the pull request's subject, where the publisher finds it. */
export async function recordRemarkAction(
  { subject, eventId, slot, general, actor }: Judge,
  action: Pick<ActionRecord, 'actionId' | 'actionType' | 'payload'>,
  { journal, runtime }: VerdictParts,
): Promise<void> {
  await journal.append({
    at: timestamp(runtime),
    type: 'action',
    eventId,
    slot,
    conversationId: subject,
    agentType: general,
    actor,
    ...action,
  });
}

/** Truncates texts but never drops a verdict. Masks first, because a partial secret is not recognised. */
function fitJudgement(judgement: Judgement, redact: Redact): Judgement {
  for (let chars = MAX_TEXT_CHARS; ; chars = Math.floor(chars / 2)) {
    const shorten = (text: string) => redact(text).slice(0, chars).toWellFormed();
    const verdicts = judgement.verdicts.map((each) => ({
      ...each,
      title: shorten(each.title),
      reason: shorten(each.reason),
    }));
    const unchecked = judgement.unchecked && { ...judgement.unchecked, problem: shorten(judgement.unchecked.problem) };
    const fitted = { ...judgement, verdicts, unchecked };
    if (chars === 0 || Buffer.byteLength(JSON.stringify(fitted)) <= ACTION_PAYLOAD_BYTES) return fitted;
  }
}

/** Returns the verdicts of checks that count, oldest first. If two nodes have checked a remark, the first check decides. */
export function selectVerdicts(judgements: readonly Judgement[]): readonly Decision[] {
  const checked = new Set<string>();
  return judgements.flatMap(({ remarks, verdicts, compared = [] }) => {
    const comparisons = remarks
      .filter((id) => compared.includes(id))
      .map((remark): Decision => ({ remark, outcome: 'compared', others: compared }));
    const counting = [...verdicts, ...comparisons].filter(
      ({ remark, outcome }) => outcome !== 'withdrawn' && !checked.has(remark),
    );
    for (const id of remarks) checked.add(id);
    return counting;
  });
}
