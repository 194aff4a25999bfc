import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';

export const DEPLOYMENT: RuleProfile = {
  view: 'Deployment',
  weights: {
    damage: [0, 'Check whether the last deployment caused it, and roll it back if so.'],
    'deployment-failed': [
      0,
      'Check which version is running, and roll back to the last good one before looking for the cause.',
    ],
    production: [1, 'Watch error rate and latency for the first half hour.'],
    failed: [1, 'Hold the rollout until the failing check is green or explained.'],
    stopped: [1, 'Do not ship while a check has not finished.'],
    'still-running': [0],
    succeeded: [0],
    'ci-files': [1, 'Try the changed pipeline on a branch before you rely on it.'],
    'infra-files': [1, 'Roll out infrastructure separately, before the code that needs it.'],
    'schema-files': [1, 'Run the migration first, in a form that the running version can handle.'],
    'dependency-files': [0, 'Rebuild the image from a clean cache.'],
    'lock-without-manifest': [0],
    'manifest-without-lock': [1, 'Commit the lockfile: without it, builds are not reproducible.'],
    'secret-files': [
      0,
      'Make sure that the environment gets its secrets from a secret store, not from the repository.',
    ],
    size: [0, 'Ship the change in steps or behind a feature flag.'],
    breaking: [1, 'Announce the date, and keep the old version until consumers have migrated.'],
    bypass: [1, 'Do not ship a change that skipped its checks.'],
    revert: [0, 'Check that the revert loses no data.'],
    urgent: [0, 'Use the fast track for this fix only.'],
    'default-target': [1, 'Check what a merge to the main branch triggers.'],
    merged: [1, 'Follow the rollout that the merge started, and be ready to roll back.'],
    'closed-unmerged': [0],
    draft: [0],
    'tag-pushed': [1, 'Check that the tag points to the tested commit.'],
    forced: [0, 'Rebuild: artefacts of the old history no longer match the branch.'],
    'direct-push': [0, 'Check whether this push was already deployed.'],
    'ref-deleted': [0],
    prerelease: [0],
    'no-notes': [0, 'Write upgrade steps before anybody installs the release.'],
    'alert-open': [0, 'Compare the start of the alert with the last rollout.'],
    severity: [-1],
  },
  blindSpot: 'how the rollout affects running systems, and how long a rollback takes',
  judge,
};

function judge({ event, has }: EventSignals): Judgement {
  const { pullRequest, deployment, push, defaultBranch } = event.data;
  if (deployment !== undefined)
    return {
      headline: `The deployment to ${deployment.environment} has the status “${deployment.state ?? 'unknown'}”.`,
    };
  if (pullRequest !== undefined) {
    const held = has('draft') || has('failed') || has('changes-requested');
    const rolloutState = pullRequest.merged
      ? 'is being rolled out'
      : held
        ? 'should be held'
        : 'will be rolled out once it is merged';
    return { headline: `The change to ${pullRequest.base.ref} ${rolloutState}.` };
  }
  if (push !== undefined && push.ref === `refs/heads/${defaultBranch}`) {
    return { headline: 'The main branch moved: everything that follows it is being rebuilt.' };
  }
  return {};
}
