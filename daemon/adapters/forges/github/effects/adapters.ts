import type { EffectAdapters } from '../../../../../roles/ports/effects.ts';
import type { Config } from '../../../../node/config/config.ts';
import { selectAllowed } from '../../shared/effects/allowed.ts';
import { CheckStatusEffect } from '../../shared/effects/check-status.ts';
import { CommentEffect } from '../../shared/effects/comment.ts';
import { DescriptionEffect } from '../../shared/effects/description.ts';
import { IssueEffect } from '../../shared/effects/issue.ts';
import { RemarkNoteEffect } from '../../shared/effects/remark-note.ts';
import { StatusEffect } from '../../shared/effects/status.ts';
import { createGitHubAddresses } from '../addresses.ts';
import type { OwnParts } from '../own-login.ts';
import { toOwnAccount } from '../own-login.ts';
import { BranchEffect } from './branch.ts';
import { CheckRunEffect } from './check-run.ts';
import { LabelEffect } from './label.ts';
import { createLineCommentRoutes } from './line-comments.ts';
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
  const addresses = createGitHubAddresses(baseUrl);
  const check = app === undefined ? new CheckStatusEffect(addresses, account) : new CheckRunEffect(addresses, parts);
  return selectAllowed(effects, {
    comment: new CommentEffect(account),
    reply: new ThreadReplyEffect(parts),
    reaction: new ReactionEffect(parts),
    review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, parts),
    'remark-note': new RemarkNoteEffect(createLineCommentRoutes(account.api), account),
    'resolved-thread': new ReviewThreadEffect(parts),
    dismissal: new ReviewDismissalEffect(parts),
    label: new LabelEffect(parts),
    issue: new IssueEffect(account),
    'sub-issue': new SubIssueEffect(parts),
    'check-run': check,
    status: new StatusEffect(account),
    branch: new BranchEffect(parts, { isSigned: app !== undefined }),
    'pull-request': new PullRequestEffect(parts),
    description: new DescriptionEffect(account),
    'ready-for-review': new ReadyEffect(parts),
    merge: new MergeEffect(parts),
  });
}
