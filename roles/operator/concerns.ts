import type { Concern } from '../../protocols/operator.ts';
import { type CheckConcerns, type ConcernFacts, warning } from './concerns/concern.ts';
import { credentialTrouble } from './concerns/credential.ts';
import { ingestTrouble, missingCopies, sweepTrouble, uselessForward } from './concerns/ingest.ts';
import { absentPeers, driftingClocks, lonelyNode, undeliveredWork, unlistedNodes } from './concerns/mesh.ts';
import { modelTrouble, noticeTrouble, policyTrouble, silentGenerals, untoldTrouble } from './concerns/services.ts';
import { ballastTrouble, damagedStore, diskTrouble, logTrouble, notReady } from './concerns/store.ts';
import {
  awayServices,
  bareAgents,
  contestedBranches,
  deadLetters,
  failingGenerals,
  longWaiting,
  missingOrchestrator,
  unofferedGenerals,
} from './concerns/work.ts';

/** Returns what is wrong, errors first, each with its fix. A healthy node has no concerns. */
export function findConcerns(facts: ConcernFacts): Concern[] {
  const found = CHECKS.flatMap((check) => check(facts));
  return [...found.filter(({ level }) => level === 'error'), ...found.filter(({ level }) => level === 'warning')];
}

const CHECKS: readonly CheckConcerns[] = [
  damagedStore,
  ({ draining, damage }) =>
    draining && damage === undefined
      ? [
          warning(
            'node',
            'this node is shutting down: it accepts no new work',
            'Wait, or start it again once it has stopped.',
          ),
        ]
      : [],
  lonelyNode,
  undeliveredWork,
  unlistedNodes,
  absentPeers,
  driftingClocks,
  missingOrchestrator,
  uselessForward,
  unofferedGenerals,
  modelTrouble,
  silentGenerals,
  ingestTrouble,
  sweepTrouble,
  noticeTrouble,
  untoldTrouble,
  policyTrouble,
  credentialTrouble,
  missingCopies,
  diskTrouble,
  ballastTrouble,
  logTrouble,
  notReady,
  contestedBranches,
  bareAgents,
  awayServices,
  failingGenerals,
  deadLetters,
  longWaiting,
];
