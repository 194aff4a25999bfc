import type { CheckBody } from '#protocols/effects/effect-bodies.ts';
import { NO_USAGE } from '#roles/general/workflow/analysis.ts';
import type { ForgeCheck } from '#roles/ports/forge/forge.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { buildCheckBody } from '../../runtime/outputs/check.ts';
import { toFinding } from '../remarks/earlier-remarks.ts';
import { isFoundIn, isOpenRemark, type Review } from '../remarks/remarks.ts';
import { bySeverityDesc, type RemarkAtForge } from './plan.ts';

export interface CorrectedChecksInput {
  /** The reviews that count at the newest commit. */
  readonly reviews: readonly Review[];
  readonly remarks: readonly RemarkAtForge[];
  /** Reads the checks of that commit. */
  readonly loadChecks: () => Promise<readonly ForgeCheck[]>;
  readonly redact: Redact;
}

export interface CorrectedCheck {
  readonly review: Review;
  readonly body: CheckBody;
}

/**
 * Returns corrected checks for generals whose check counted a remark that has since been rejected, withdrawn or
 * overridden, or a file that has since been accepted. A resolved thread corrects none, because it can be reopened.
 */
export async function correctChecks(input: CorrectedChecksInput): Promise<readonly CorrectedCheck[]> {
  const corrected: CorrectedCheck[] = [];
  let shown: readonly ForgeCheck[] | undefined;
  for (const review of input.reviews.filter(({ hasCheck, isDead }) => hasCheck && !isDead)) {
    const own = input.remarks.filter(({ by }) => by.includes(review.general));
    const dismissed = own.filter(
      ({ dismissal, isRejected }) => isRejected || (dismissal !== undefined && dismissal.how !== 'resolved'),
    );
    if (dismissed.length === 0 && !review.hasLaterAcceptance) continue;
    const body = buildCorrectedBody(review, own, input.redact);
    if (!review.hasLaterAcceptance && !dismissed.some((remark) => isFoundIn(review, remark))) {
      // A remark about an earlier commit counted only if the general did not know of its dismissal yet.
      shown ??= await input.loadChecks();
      const conclusion = shown.find(({ name }) => name === review.general)?.conclusion;
      if ((conclusion !== 'failure' && conclusion !== 'neutral') || conclusion === body.conclusion) continue;
    }
    corrected.push({ review, body });
  }
  return corrected;
}

/** Omits the model's summary and recommendations, which may be based on a dismissed remark. */
function buildCorrectedBody(review: Review, remarks: readonly RemarkAtForge[], redact: Redact): CheckBody {
  const open = remarks.filter(isOpenRemark).sort(bySeverityDesc);
  const answer = { ...review.answer, summary: '', recommendations: [], findings: open.map(toFinding) };
  const analysis = { ...review, answer, usage: NO_USAGE, isBlocked: open.some(({ isBlocking }) => isBlocking) };
  return buildCheckBody(analysis, { name: review.general, redact, isPullRequest: true });
}
