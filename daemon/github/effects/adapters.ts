import type { EffectAdapters } from '../../../roles/ports/effects.ts';
import type { Config } from '../../config/config.ts';
import { CheckStatusEffect } from '../../forge/effects/check-status.ts';
import { CommentEffect } from '../../forge/effects/comment.ts';
import { IssueEffect } from '../../forge/effects/issue.ts';
import { StatusEffect } from '../../forge/effects/status.ts';
import { toSiteUrl } from '../addresses.ts';
import type { OwnParts } from '../own-login.ts';
import { toOwnAccount } from '../own-login.ts';
import { BranchEffect } from './branch.ts';
import { CheckRunEffect } from './check-run.ts';
import { LabelEffect } from './label.ts';
import { MergeEffect } from './merge.ts';
import { PullRequestEffect } from './pull-request.ts';
import { ReactionEffect } from './reaction.ts';
import { ReadyEffect } from './ready.ts';
import { ReviewEffect } from './review.ts';
import { ReviewDismissalEffect } from './review-dismissal.ts';
import { ReviewThreadEffect } from './review-thread.ts';
import { SubIssueEffect } from './sub-issue.ts';
import { ThreadReplyEffect } from './thread-reply.ts';

/** Returns adapters for the effects that the configuration allows. */
export function createGitHubEffects(
  { effects, github: { app, baseUrl } }: Pick<Config, 'effects' | 'github'>,
  parts: OwnParts,
): EffectAdapters {
  const account = toOwnAccount(parts);
  const check =
    app === undefined ? new CheckStatusEffect({ site: toSiteUrl(baseUrl) }, account) : new CheckRunEffect(parts);
  return {
    ...(effects.comments === 'on' && {
      comment: new CommentEffect(account),
      reply: new ThreadReplyEffect(parts),
      reaction: new ReactionEffect(parts),
    }),
    ...(effects.reviews !== 'off' && {
      review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, parts),
      'resolved-thread': new ReviewThreadEffect(parts),
      dismissal: new ReviewDismissalEffect(parts),
    }),
    ...(effects.labels === 'on' && { label: new LabelEffect(parts) }),
    ...(effects.issues === 'on' && { issue: new IssueEffect(account), 'sub-issue': new SubIssueEffect(parts) }),
    ...(effects.checks === 'on' && { 'check-run': check, status: new StatusEffect(account) }),
    ...(effects.pullRequests === 'on' && {
      branch: new BranchEffect(parts, { isSigned: app !== undefined }),
      'pull-request': new PullRequestEffect(parts),
      'ready-for-review': new ReadyEffect(parts),
    }),
    ...(effects.merges === 'on' && { merge: new MergeEffect(parts) }),
  };
}
