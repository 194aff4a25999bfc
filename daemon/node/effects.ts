import { type Assembled, assembleEffects } from '../../roles/effects/assemble.ts';
import { maskingAdapters } from '../../roles/effects/masking-adapters.ts';
import { UnbuiltNotices } from '../../roles/general/agents/developer/unbuilt.ts';
import { Voice } from '../../roles/general/review/publisher.ts';
import { SettingsChecks } from '../../roles/general/settings/settings-checks.ts';
import { CommandReplies } from '../../roles/people/command-replies.ts';
import type { ApproverOptions } from '../../roles/policy/approvers.ts';
import type { EffectAdapters } from '../../roles/ports/effects.ts';
import type { ReviewThreads } from '../../roles/ports/review-threads.ts';
import type { Config } from '../config/config.ts';
import type { GitHub } from '../github/client.ts';
import { BranchEffect } from '../github/effects/branch.ts';
import { CheckRunEffect } from '../github/effects/check-run.ts';
import { CheckStatusEffect } from '../github/effects/check-status.ts';
import { CommentEffect } from '../github/effects/comment.ts';
import { LabelEffect } from '../github/effects/label.ts';
import { MergeEffect } from '../github/effects/merge.ts';
import { PullRequestEffect } from '../github/effects/pull-request.ts';
import { ReactionEffect } from '../github/effects/reaction.ts';
import { ReadyEffect } from '../github/effects/ready.ts';
import { ReviewEffect } from '../github/effects/review.ts';
import { ReviewDismissalEffect } from '../github/effects/review-dismissal.ts';
import { ReviewThreadEffect } from '../github/effects/review-thread.ts';
import { StatusEffect } from '../github/effects/status.ts';
import { gitUrlOf } from '../github/git-url.ts';
import { ownLogin } from '../github/own-login.ts';
import { GitHubReviewThreads } from '../github/review-threads.ts';
import type { Core } from './core.ts';

export interface ComposedEffects extends Assembled {
  /** Why findings do not reach people at GitHub; undefined if they do. */
  problem(): { readonly text: string; readonly fix: string } | undefined;
}

/** Reads the review threads below remarks on lines. */
export function composeReviewThreads({ github: { app } }: Pick<Config, 'github'>, github: GitHub): ReviewThreads {
  return new GitHubReviewThreads({ github, self: ownLogin({ as: app === undefined ? 'token' : 'app' }, { github }) });
}

/** Builds what this node writes outside the mesh; undefined if the configuration allows nothing. */
export function composeEffects(config: Config, core: Core, approvers: ApproverOptions): ComposedEffects | undefined {
  const { card, replica, store, runtime, metrics, github, forge, roster, redact } = core;
  if (github === undefined || forge === undefined) return undefined;
  const adapters = githubEffects(config, github);
  if (Object.keys(adapters).length === 0) return undefined;
  const parts = { journal: replica, tables: store.tables, runtime, meter: metrics };
  const masked = maskingAdapters(adapters, redact);
  const { service, start, stop } = assembleEffects({ self: card.peer }, { adapters: masked, ...parts });
  const unbuilt = new UnbuiltNotices({ self: card.peer, cluster: card.cluster }, { ...parts, roster, service, redact });
  const replies = new CommandReplies({ self: card.peer, approvers }, { ...parts, roster, service });
  const settings = new SettingsChecks({ self: card.peer }, { ...parts, roster, service, forge });
  const voice = new Voice(
    { self: card.peer, verdicts: config.effects.reviews === 'verdicts' },
    { ...parts, roster, service, redact, forge, threads: composeReviewThreads(config, github) },
  );
  return {
    service: service,
    problem: () => voice.problem,
    start: async () => {
      await start();
      await unbuilt.start();
      await replies.start();
      await settings.start();
      voice.start();
    },
    stop: async () => {
      await Promise.all([unbuilt.stop(), replies.stop(), settings.stop(), voice.stop()]);
      await stop();
    },
  };
}

/** Returns adapters for the effects that the configuration allows. */
export function githubEffects(
  { effects, github: { app, baseUrl } }: Pick<Config, 'effects' | 'github'>,
  github: GitHub,
): EffectAdapters {
  // Texts by the account that GitHub knows us as are ours.
  const self = ownLogin({ as: app === undefined ? 'token' : 'app' }, { github });
  const parts = { github, self };
  const check =
    app === undefined ? new CheckStatusEffect({ site: gitUrlOf(baseUrl) }, parts) : new CheckRunEffect(parts);
  return {
    ...(effects.comments === 'on' && { comment: new CommentEffect(parts), reaction: new ReactionEffect(parts) }),
    ...(effects.reviews !== 'off' && {
      review: new ReviewEffect({ verdicts: effects.reviews === 'verdicts' }, parts),
      'resolved-thread': new ReviewThreadEffect(parts),
      dismissal: new ReviewDismissalEffect(parts),
    }),
    ...(effects.labels === 'on' && { label: new LabelEffect(parts) }),
    ...(effects.checks === 'on' && { 'check-run': check, status: new StatusEffect(parts) }),
    ...(effects.pullRequests === 'on' && {
      branch: new BranchEffect(parts),
      'pull-request': new PullRequestEffect(parts),
      'ready-for-review': new ReadyEffect(parts),
    }),
    ...(effects.merges === 'on' && { merge: new MergeEffect(parts) }),
  };
}
