import type { EffectAdapters } from '#roles/ports/effects.ts';
import type { Clones } from '#roles/ports/forge/clones.ts';
import type { Forge } from '#roles/ports/forge/forge.ts';
import type { Config } from '../../../../node/config/config.ts';
import { selectAllowed } from '../../shared/effects/allowed.ts';
import { CheckStatusEffect } from '../../shared/effects/check-status.ts';
import { CommentEffect } from '../../shared/effects/comment.ts';
import { updateDescription } from '../../shared/effects/description.ts';
import { toExactAdapter } from '../../shared/effects/exact.ts';
import { IssueEffect } from '../../shared/effects/issue.ts';
import { setRemarkNote } from '../../shared/effects/remark-note.ts';
import { setStatus } from '../../shared/effects/status.ts';
import type { OwnAccount } from '../../shared/own-account.ts';
import { createGiteaAddresses } from '../addresses.ts';
import { writeBranch } from './branch.ts';
import { setLabels } from './label.ts';
import { createLineCommentRoutes } from './line-comments.ts';
import { mergePull } from './merge.ts';
import { openPull } from './pull-request.ts';
import { addReaction } from './reaction.ts';
import { markReady } from './ready.ts';
import { ReviewEffect } from './review.ts';
import { dismissReview } from './review-dismissal.ts';
import { resolveThread } from './review-thread.ts';
import { ReviewWriter } from './review-writer.ts';
import { linkSubIssue } from './sub-issue.ts';
import { ThreadReplyEffect } from './thread-reply.ts';

interface EffectsParts extends OwnAccount {
  readonly forge: Forge;
  readonly clones: Clones | undefined;
}

/** Returns adapters for the effects that the configuration allows. */
export function createGiteaEffects(
  { siteUrl, effects }: Pick<Config, 'effects'> & { readonly siteUrl: string },
  parts: EffectsParts,
): EffectAdapters {
  const { api, clones } = parts;
  const writer = new ReviewWriter({}, parts);
  return selectAllowed(effects, {
    comment: new CommentEffect(parts),
    reply: new ThreadReplyEffect(api, writer),
    reaction: toExactAdapter(addReaction, api),
    review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, { ...parts, writer }),
    'remark-note': toExactAdapter(setRemarkNote, { ...parts, routes: createLineCommentRoutes(api) }),
    'resolved-thread': toExactAdapter(resolveThread, api),
    dismissal: toExactAdapter(dismissReview, parts),
    label: toExactAdapter(setLabels, api),
    issue: new IssueEffect(parts),
    'sub-issue': toExactAdapter(linkSubIssue, api),
    'check-run': new CheckStatusEffect(createGiteaAddresses(siteUrl), parts),
    status: toExactAdapter(setStatus, parts),
    ...(clones && { branch: toExactAdapter(writeBranch, clones) }),
    'pull-request': toExactAdapter(openPull, parts),
    description: toExactAdapter(updateDescription, parts),
    'ready-for-review': toExactAdapter(markReady, api),
    merge: toExactAdapter(mergePull, api),
  });
}
