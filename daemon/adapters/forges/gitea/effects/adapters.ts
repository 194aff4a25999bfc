import type { EffectAdapters } from '../../../../../roles/ports/effects.ts';
import type { Clones } from '../../../../../roles/ports/forge/clones.ts';
import type { Forge } from '../../../../../roles/ports/forge/forge.ts';
import type { Config } from '../../../../node/config/config.ts';
import { selectAllowed } from '../../shared/effects/allowed.ts';
import { CheckStatusEffect } from '../../shared/effects/check-status.ts';
import { CommentEffect } from '../../shared/effects/comment.ts';
import { DescriptionEffect } from '../../shared/effects/description.ts';
import { IssueEffect } from '../../shared/effects/issue.ts';
import { RemarkNoteEffect } from '../../shared/effects/remark-note.ts';
import { StatusEffect } from '../../shared/effects/status.ts';
import type { OwnAccount } from '../../shared/own-account.ts';
import { createGiteaAddresses } from '../addresses.ts';
import { BranchEffect } from './branch.ts';
import { LabelEffect } from './label.ts';
import { createLineCommentRoutes } from './line-comments.ts';
import { MergeEffect } from './merge.ts';
import { PullRequestEffect } from './pull-request.ts';
import { ReactionEffect } from './reaction.ts';
import { ReadyEffect } from './ready.ts';
import { ReviewEffect } from './review.ts';
import { ReviewDismissalEffect } from './review-dismissal.ts';
import { ReviewThreadEffect } from './review-thread.ts';
import { ReviewWriter } from './review-writer.ts';
import { SubIssueEffect } from './sub-issue.ts';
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
    reaction: new ReactionEffect(api),
    review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, { ...parts, writer }),
    'remark-note': new RemarkNoteEffect(createLineCommentRoutes(api), parts),
    'resolved-thread': new ReviewThreadEffect(api),
    dismissal: new ReviewDismissalEffect(parts),
    label: new LabelEffect(api),
    issue: new IssueEffect(parts),
    'sub-issue': new SubIssueEffect(api),
    'check-run': new CheckStatusEffect(createGiteaAddresses(siteUrl), parts),
    status: new StatusEffect(parts),
    ...(clones && { branch: new BranchEffect(clones) }),
    'pull-request': new PullRequestEffect(parts),
    description: new DescriptionEffect(parts),
    'ready-for-review': new ReadyEffect(api),
    merge: new MergeEffect(api),
  });
}
