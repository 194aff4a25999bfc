import type { Concern } from '#protocols/api/operator.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import { isReservedName } from '#protocols/reserved-names.ts';
import { checkAbsentNodes } from './absent-nodes.ts';
import { type ConcernCheck, type ConcernFacts, error, sortErrorsFirst, warning } from './concern.ts';
import { checkCredential, checkIssuingKey, checkUnprovenNodes } from './credential.ts';
import {
  checkIngest,
  checkLateCopies,
  checkLatePolls,
  checkMissingAggregator,
  checkMissingCopies,
  checkMissingSweep,
  checkPollGaps,
  checkPolls,
  checkRefusedDeliveries,
  checkSweeps,
  checkUselessForward,
} from './ingest.ts';
import { checkRefusedJoins } from './joins.ts';
import {
  checkExpiringKeys,
  checkGiteaCredentials,
  checkGitHubCredentials,
  checkPermissionLookups,
  checkRefusedKeys,
  checkUnreadableChecks,
} from './keys.ts';
import {
  checkClockDrift,
  checkDuplicateNodes,
  checkIsolation,
  checkOverlay,
  checkRefusedInvitees,
  checkRejections,
  checkSettingsDrift,
  checkShutdown,
  checkTooOldNodes,
  checkUndeliveredWork,
  checkUnlistedNodes,
} from './mesh.ts';
import { checkAbsentPartners, checkPartnerQuotas, checkRejectedOffers, checkUnapprovedTasks } from './partners.ts';
import { checkRetentionHolds } from './retention.ts';
import { checkReconciliation, checkStalledReviews } from './reviews.ts';
import { checkRevocations } from './revocations.ts';
import { checkSandbox } from './sandbox.ts';
import {
  checkDisabledEffects,
  checkEndpoints,
  checkMissingModel,
  checkModel,
  checkNotices,
  checkPolicy,
  checkPublishing,
  checkSilentServices,
  checkSplitReviewers,
} from './services.ts';
import { checkBallast, checkDiskSpace, checkLogs, checkReadiness, checkStoreDamage } from './store.ts';
import {
  checkContestedBranches,
  checkDeadLetters,
  checkLimitedAlerts,
  checkMissingOrchestrator,
  checkOldestOpenEvent,
  checkPostponedTasks,
  checkStrandedRuns,
  checkUnavailableServices,
  checkUnofferedGenerals,
  checkUnsandboxedAgents,
} from './work.ts';

/** By the first part of the ids of their concerns, which chat channels remember. */
type Checks = Readonly<Record<string, ConcernCheck>>;

/** Returns the problems that this node detects, errors first, each with its fix. A healthy node has none. */
export function findConcerns(facts: ConcernFacts): Concern[] {
  return runChecks({ ...ROSTER_CHECKS, ...NODE_CHECKS, ...WORK_CHECKS }, facts);
}

/** Returns the concerns that only this node can detect. They are gossiped with its presence. */
export function findNodeConcerns(facts: ConcernFacts): Concern[] {
  return runChecks(NODE_CHECKS, facts);
}

function runChecks(checks: Checks, facts: ConcernFacts): Concern[] {
  // All other problems of a revoked node are consequences of the revocation.
  if (facts.revocation !== undefined) return [error('org', facts.revocation.message, facts.revocation.fix)];
  const found = Object.entries(checks).flatMap(([name, check]) =>
    check(facts).map((concern) => ({ ...concern, id: [name, concern.about, concern.id].filter(Boolean).join('/') })),
  );
  return sortErrorsFirst(found);
}

/** For setup that only real repositories require. The demo omits it on purpose, and says so when it starts. */
function exceptInDemo(check: ConcernCheck): ConcernCheck {
  return (facts) => (facts.isDemo ? [] : check(facts));
}

const NODE_CHECKS: Checks = {
  'store-damage': checkStoreDamage,
  isolation: checkIsolation,
  overlay: checkOverlay,
  'undelivered-work': checkUndeliveredWork,
  'unlisted-nodes': checkUnlistedNodes,
  'useless-forward': checkUselessForward,
  'unoffered-generals': checkUnofferedGenerals,
  'duplicate-nodes': checkDuplicateNodes,
  'refused-keys': checkRefusedKeys,
  'expiring-keys': checkExpiringKeys,
  'unreadable-checks': checkUnreadableChecks,
  'github-credentials': exceptInDemo(checkGitHubCredentials),
  'gitea-credentials': checkGiteaCredentials,
  'permission-lookups': checkPermissionLookups,
  'refused-deliveries': checkRefusedDeliveries,
  'missing-sweep': exceptInDemo(checkMissingSweep),
  'missing-model': exceptInDemo(checkMissingModel),
  model: checkModel,
  endpoints: checkEndpoints,
  'silent-services': checkSilentServices,
  'disabled-effects': exceptInDemo(checkDisabledEffects),
  ingest: checkIngest,
  sweeps: checkSweeps,
  polls: checkPolls,
  'late-polls': checkLatePolls,
  'poll-gaps': checkPollGaps,
  reconciliation: checkReconciliation,
  notices: checkNotices,
  publishing: checkPublishing,
  policy: checkPolicy,
  settings: ({ settings = [] }) => [...settings],
  'issuing-key': checkIssuingKey,
  credential: checkCredential,
  'unproven-nodes': checkUnprovenNodes,
  revocations: checkRevocations,
  'absent-partners': checkAbsentPartners,
  'partner-quotas': checkPartnerQuotas,
  'rejected-offers': checkRejectedOffers,
  'name-collisions': checkNameCollisions,
  'missing-copies': checkMissingCopies,
  'late-copies': checkLateCopies,
  'disk-space': checkDiskSpace,
  ballast: checkBallast,
  logs: checkLogs,
  'retention-holds': checkRetentionHolds,
  readiness: checkReadiness,
  sandbox: checkSandbox,
  'unsandboxed-agents': checkUnsandboxedAgents,
  'refused-joins': checkRefusedJoins,
  'refused-invitees': checkRefusedInvitees,
  // Last, because another concern often names its cause.
  'failing-work': ({ failingWork = [] }) => [...failingWork],
};

/** Every node detects these from its roster and connections. They come first, because they explain many others. */
const ROSTER_CHECKS: Checks = {
  shutdown: checkShutdown,
  'too-old': checkTooOldNodes,
  rejections: checkRejections,
  'absent-nodes': checkAbsentNodes,
  'clock-drift': checkClockDrift,
  'missing-aggregator': checkMissingAggregator,
  'missing-orchestrator': checkMissingOrchestrator,
  'settings-drift': checkSettingsDrift,
  'split-reviewers': checkSplitReviewers,
};

/** Every node detects these from its own tables. */
const WORK_CHECKS: Checks = {
  'contested-branches': checkContestedBranches,
  'stranded-runs': checkStrandedRuns,
  'unavailable-services': checkUnavailableServices,
  'postponed-tasks': checkPostponedTasks,
  'dead-letters': checkDeadLetters,
  'limited-alerts': checkLimitedAlerts,
  'stalled-reviews': checkStalledReviews,
  'unapproved-tasks': checkUnapprovedTasks,
  'oldest-open-event': checkOldestOpenEvent,
};

/** Finds custom generals whose slots collide with those of the mesh itself or of a partner's general (W7). */
export function checkNameCollisions({ members, partners }: Pick<ConcernFacts, 'partners' | 'members'>): Concern[] {
  const offered = members.flatMap(({ live, presence }) => (live ? presence.card.generals : []));
  const isPartnerName = (general: string) =>
    partners?.states.some(({ name }) => general.endsWith(borrowedName('', name)));
  const colliding = offered.filter(({ name, own }) => own && (isReservedName(name) || isPartnerName(name)));
  return [...new Set(colliding.map(({ name }) => name))].map((name) =>
    warning(
      'work',
      `the name of the custom general ${name} is reserved ${isReservedName(name) ? 'by the mesh' : 'for a partner’s general'}, so their tasks collide`,
      'Rename the general in its directory, in `generals` and in the routes.',
    ),
  );
}
