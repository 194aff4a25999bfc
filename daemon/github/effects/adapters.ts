import type { EffectAdapters } from '../../../roles/ports/effects.ts';
import type { Config } from '../../config/config.ts';
import { toSiteUrl } from '../addresses.ts';
import type { OwnParts } from '../own-login.ts';
import { BranchEffect } from './branch.ts';
import { CheckRunEffect } from './check-run.ts';
import { CheckStatusEffect } from './check-status.ts';
import { CommentEffect } from './comment.ts';
import { IssueEffect } from './issue.ts';
import { LabelEffect } from './label.ts';
import { MergeEffect } from './merge.ts';
import { PullRequestEffect } from './pull-request.ts';
import { ReactionEffect } from './reaction.ts';
import { ReadyEffect } from './ready.ts';
import { ReviewEffect } from './review.ts';
import { ReviewDismissalEffect } from './review-dismissal.ts';
import { ReviewThreadEffect } from './review-thread.ts';
import { StatusEffect } from './status.ts';
import { SubIssueEffect } from './sub-issue.ts';
import { ThreadReplyEffect } from './thread-reply.ts';

/** Returns adapters for the effects that the configuration allows. */
export function createGitHubEffects(
  { effects, github: { app, baseUrl } }: Pick<Config, 'effects' | 'github'>,
  parts: OwnParts,
): EffectAdapters {
  const check =
    app === undefined ? new CheckStatusEffect({ site: toSiteUrl(baseUrl) }, parts) : new CheckRunEffect(parts);
  return {
    ...(effects.comments === 'on' && {
      comment: new CommentEffect(parts),
      reply: new ThreadReplyEffect(parts),
      reaction: new ReactionEffect(parts),
    }),
    ...(effects.reviews !== 'off' && {
      review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, parts),
      'resolved-thread': new ReviewThreadEffect(parts),
      dismissal: new ReviewDismissalEffect(parts),
    }),
    ...(effects.labels === 'on' && { label: new LabelEffect(parts) }),
    ...(effects.issues === 'on' && { issue: new IssueEffect(parts), 'sub-issue': new SubIssueEffect(parts) }),
    ...(effects.checks === 'on' && { 'check-run': check, status: new StatusEffect(parts) }),
    ...(effects.pullRequests === 'on' && {
      branch: new BranchEffect(parts, { isSigned: app !== undefined }),
      'pull-request': new PullRequestEffect(parts),
      'ready-for-review': new ReadyEffect(parts),
    }),
    ...(effects.merges === 'on' && { merge: new MergeEffect(parts) }),
  };
}
