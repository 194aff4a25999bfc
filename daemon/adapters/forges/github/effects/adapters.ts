import type { EffectAdapters } from '#roles/ports/effects.ts';
import type { Clones } from '#roles/ports/forge/clones.ts';
import type { Config } from '../../../../node/config/config.ts';
import { selectAllowed } from '../../shared/effects/allowed.ts';
import { CheckStatusEffect } from '../../shared/effects/check-status.ts';
import { CommentEffect } from '../../shared/effects/comment.ts';
import { updateDescription } from '../../shared/effects/description.ts';
import { toExactAdapter } from '../../shared/effects/exact.ts';
import { IssueEffect } from '../../shared/effects/issue.ts';
import { setRemarkNote } from '../../shared/effects/remark-note.ts';
import { setStatus } from '../../shared/effects/status.ts';
import { createGitHubAddresses } from '../addresses.ts';
import type { OwnParts } from '../own-login.ts';
import { toOwnAccount } from '../own-login.ts';
import { writeBranch } from './branch.ts';
import { CheckRunEffect } from './check-run.ts';
import { setLabels } from './label.ts';
import { createLineCommentRoutes } from './line-comments.ts';
import { mergePull } from './merge.ts';
import { openPull } from './pull-request.ts';
import { addReaction } from './reaction.ts';
import { markReady } from './ready.ts';
import { ReviewEffect } from './review.ts';
import { dismissReview } from './review-dismissal.ts';
import { resolveThread } from './review-thread.ts';
import { linkSubIssue } from './sub-issue.ts';
import { ThreadReplyEffect } from './thread-reply.ts';

/** Returns adapters for the effects that the configuration allows. */
export function createGitHubEffects(
  { effects, github: { app, baseUrl } }: Pick<Config, 'effects' | 'github'>,
  parts: OwnParts & { readonly clones: Clones | undefined },
): EffectAdapters {
  const { github, clones } = parts;
  const account = toOwnAccount(parts);
  const addresses = createGitHubAddresses(baseUrl);
  const check = app === undefined ? new CheckStatusEffect(addresses, account) : new CheckRunEffect(addresses, parts);
  return selectAllowed(effects, {
    comment: new CommentEffect(account),
    reply: new ThreadReplyEffect(parts),
    reaction: toExactAdapter(addReaction, github),
    review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, parts),
    'remark-note': toExactAdapter(setRemarkNote, { ...account, routes: createLineCommentRoutes(account.api) }),
    'resolved-thread': toExactAdapter(resolveThread, github),
    dismissal: toExactAdapter(dismissReview, github),
    label: toExactAdapter(setLabels, github),
    issue: new IssueEffect(account),
    'sub-issue': toExactAdapter(linkSubIssue, github),
    'check-run': check,
    status: toExactAdapter(setStatus, account),
    ...(clones && { branch: toExactAdapter(writeBranch, { github, clones, isSigned: app !== undefined }) }),
    'pull-request': toExactAdapter(openPull, parts),
    description: toExactAdapter(updateDescription, account),
    'ready-for-review': toExactAdapter(markReady, github),
    merge: toExactAdapter(mergePull, github),
  });
}
