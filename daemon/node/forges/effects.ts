import { SettingsChecks } from '#agents/context/settings/settings-checks.ts';
import { CiCommentUpdater } from '#agents/develop/ci/comment-updater.ts';
import { DevelopmentFailureNotifier } from '#agents/develop/developer/failure-notifier.ts';
import { CommandReplies } from '#agents/people/command-replies.ts';
import { MergeChecks } from '#agents/review/merge-check/merge-checks.ts';
import { ReviewPublisher, type ReviewPublisherParts } from '#agents/review/publishing/publisher.ts';
import { type AssembledEffects, assembleEffects } from '#roles/effects/assemble.ts';
import { withMasking } from '#roles/effects/masking-adapters.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import { isGeneralPermitted } from '../orgs/org-nodes.ts';

export interface ComposedEffects extends AssembledEffects {
  /** Why findings cannot be published on the forge; undefined if they can. */
  problem(): { readonly text: string; readonly fix: string } | undefined;
}

/** Composes the effects, this node's writes outside the mesh; undefined if the configuration enables none. */
export async function composeEffects(
  config: Config,
  core: Core,
  approvers: ApproverOptions,
  reviewing: Pick<ReviewPublisherParts, 'model' | 'templates' | 'syntax' | 'reads'>,
): Promise<ComposedEffects | undefined> {
  const { card, replica, store, runtime, metrics, platform, roster, redact, definitions: sets } = core;
  const { client } = platform;
  if (client === undefined) return undefined;
  const repositories = { forge: client.forge, reviewDefaults: core.orgSettings.reviewDefaults };
  const adapters = await client.loadEffects();
  if (Object.keys(adapters).length === 0) return undefined;
  const parts = { journal: replica, tables: store.tables, runtime, meter: metrics };
  const masked = withMasking(adapters, redact);
  const { service, start, stop } = assembleEffects(
    { self: card.peer },
    { ...parts, adapters: masked, stalls: core.stalls },
  );
  const failureNotifier = new DevelopmentFailureNotifier(
    { self: card.peer },
    { ...parts, roster, service, redact, isPermitted: (general) => isGeneralPermitted(core, general) },
  );
  const replies = new CommandReplies({ self: card.peer, approvers }, { ...parts, roster, service, redact });
  const settings = new SettingsChecks(
    { self: card.peer },
    { ...parts, ...repositories, roster, service, redact, sets },
  );
  const publishing = {
    ...parts,
    ...reviewing,
    ...repositories,
    roster,
    service,
    redact,
    threads: await client.loadThreads(),
  };
  const publisher = new ReviewPublisher(
    { self: card.peer, verdicts: config.effects.reviews === 'verdicts' },
    publishing,
  );
  const ciComments = new CiCommentUpdater({ self: card.peer }, publishing);
  const checks = service.serves('check-run')
    ? new MergeChecks(
        { self: card },
        { ...publishing, sets, knownSince: core.knownSince, isReady: () => core.isReady() },
      )
    : undefined;
  return {
    service,
    problem: () => publisher.problem ?? checks?.problem,
    start: async () => {
      await start();
      await failureNotifier.start();
      await replies.start();
      await settings.start();
      await ciComments.start();
      publisher.start();
      await checks?.start();
    },
    stop: async () => {
      await Promise.all(
        [failureNotifier, replies, settings, ciComments, publisher, checks].map((each) => each?.stop()),
      );
      await stop();
    },
  };
}
