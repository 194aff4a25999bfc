import type { Concern } from '../../../protocols/api/operator.ts';
import { type CheckConcerns, type ConcernFacts, error, errorsFirst } from './concern.ts';
import { credentialTrouble } from './credential.ts';
import {
  ingestTrouble,
  missingAggregator,
  missingCopies,
  missingSweep,
  refusedDeliveries,
  sweepTrouble,
  uselessForward,
} from './ingest.ts';
import { expiringKeys, missingGitHubCredential, refusedKeys } from './keys.ts';
import {
  absentPeers,
  differingOrchestrators,
  driftingClocks,
  lonelyNode,
  shuttingDown,
  staleOverlay,
  twinNodes,
  undeliveredWork,
  unlistedNodes,
} from './mesh.ts';
import { takenNames } from './names.ts';
import { absentPartners } from './partners.ts';
import { heldRetention } from './retention.ts';
import { unenforcedRevocations } from './revocations.ts';
import { modelTrouble, noticeTrouble, policyTrouble, silentGenerals, untoldTrouble } from './services.ts';
import { ballastTrouble, damagedStore, diskTrouble, logTrouble, notReady } from './store.ts';
import {
  awayServices,
  bareAgents,
  contestedBranches,
  deadLetters,
  failingGenerals,
  longWaiting,
  missingOrchestrator,
  unofferedGenerals,
} from './work.ts';

/** Returns what this node finds wrong, errors first, each with its fix. A healthy node has no concerns. */
export function findConcerns(facts: ConcernFacts): Concern[] {
  return runChecks([...ROSTER_CHECKS, ...NODE_CHECKS, ...WORK_CHECKS], facts);
}

/** Returns the concerns that only this node can know of. They travel with its presence. */
export function findNodeConcerns(facts: ConcernFacts): Concern[] {
  return runChecks(NODE_CHECKS, facts);
}

function runChecks(checks: readonly CheckConcerns[], facts: ConcernFacts): Concern[] {
  // Whatever else is wrong with a revoked node follows from that.
  if (facts.revocation !== undefined) return [error('org', facts.revocation.message, facts.revocation.fix)];
  return errorsFirst(checks.flatMap((check) => check(facts)));
}

const NODE_CHECKS: readonly CheckConcerns[] = [
  damagedStore,
  lonelyNode,
  staleOverlay,
  undeliveredWork,
  unlistedNodes,
  uselessForward,
  unofferedGenerals,
  twinNodes,
  refusedKeys,
  expiringKeys,
  missingGitHubCredential,
  refusedDeliveries,
  missingSweep,
  modelTrouble,
  silentGenerals,
  ingestTrouble,
  sweepTrouble,
  noticeTrouble,
  untoldTrouble,
  policyTrouble,
  ({ settings = [] }) => [...settings],
  credentialTrouble,
  unenforcedRevocations,
  absentPartners,
  takenNames,
  missingCopies,
  diskTrouble,
  ballastTrouble,
  logTrouble,
  heldRetention,
  notReady,
  bareAgents,
];

/** Each node finds these itself. They come first, because an absent node explains much of the rest. */
const ROSTER_CHECKS: readonly CheckConcerns[] = [
  shuttingDown,
  absentPeers,
  driftingClocks,
  missingAggregator,
  missingOrchestrator,
  differingOrchestrators,
];

/** Each node finds these itself, in its tables. */
const WORK_CHECKS: readonly CheckConcerns[] = [
  contestedBranches,
  awayServices,
  failingGenerals,
  deadLetters,
  longWaiting,
];
