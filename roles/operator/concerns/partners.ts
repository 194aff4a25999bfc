import type { Concern } from '../../../protocols/api/operator.ts';
import type { Member } from '../../ports/mesh/roster.ts';
import type { ConnectionProblem, PartnerState } from '../../ports/orgs/border.ts';
import { type ConcernFacts, type PartnerFacts, warning } from './concern.ts';

/** Why a partner is not connected, and what to do. */
export interface PartnerDiagnosis {
  readonly problem: string;
  readonly fix: string;
  /** The clocks may be the cause. */
  readonly clocks?: 'differ' | 'unknown';
}

/** A connection is replaced within moments after a renewal, and partners rarely start at the same second. */
const GRACE_MS = 10_000;
/** A partner redials lost connections every 30 s. */
const UNEXPLAINED_GRACE_MS = 45_000;

export function checkAbsentPartners({ partners, members }: Pick<ConcernFacts, 'partners' | 'members'>): Concern[] {
  if (partners === undefined) return [];
  return partners.states.flatMap((state) => {
    const isKnown = state.obstacles.some(({ cause }) => cause !== 'outside');
    if (state.connections > 0 || state.absentMs < (isKnown ? GRACE_MS : UNEXPLAINED_GRACE_MS)) return [];
    // A missing credential is a concern of its own.
    if (isConnectedElsewhere(state, members) || state.obstacles.some(({ cause }) => cause === 'no-credential'))
      return [];
    const { problem, fix } = diagnosePartner(state, partners.own);
    return [warning('partners', problem, fix)];
  });
}

export function checkPartnerQuotas({ partners }: Pick<ConcernFacts, 'partners'>): Concern[] {
  return [...(partners?.quotas ?? [])].flatMap(([org, { lent, borrowed }]) => {
    const own = `Raise orgs.${org}.quota in orgs.yaml, or leave it: each day has a new quota, from midnight UTC.`;
    const theirs = `Ask ${org} to raise the quota. The tasks go on as soon as it does, or at midnight UTC.`;
    return [
      lent.quotaProblem && warning('partners', `tasks of the partner ${org} are declined: ${lent.quotaProblem}`, own),
      borrowed.quotaProblem &&
        warning('partners', `tasks for the partner ${org} wait: ${borrowed.quotaProblem}`, theirs),
    ].filter((concern) => concern !== undefined && concern !== '');
  });
}

/** A partner that dials in needs only one of our orchestrators. Older builds do not report their connections. */
export function isConnectedElsewhere(
  { name, hasAddresses, obstacles }: PartnerState,
  members: readonly Member[],
): boolean {
  if (hasAddresses || obstacles.some(({ cause }) => cause === 'credential')) return false;
  return members.some(
    ({ live, presence: { card, partners, health } }) =>
      live && card.roles.includes('orchestrator') && (partners?.includes(name) ?? health === undefined),
  );
}

/** Most informative causes first. */
const CAUSES: readonly ConnectionProblem['cause'][] = [
  'no-credential',
  'closed',
  'credential',
  'refused',
  'outside',
  'unanswered',
  'unreachable',
];

export function diagnosePartner(
  { name, obstacles, hasAddresses }: PartnerState,
  own: PartnerFacts['own'],
): PartnerDiagnosis {
  // Anybody may have called from outside, so that explains only the absence of a partner that has to call.
  const relevant = obstacles.filter(({ cause }) => cause !== 'outside' || !hasAddresses);
  const [obstacle] = relevant.toSorted((a, b) => CAUSES.indexOf(a.cause) - CAUSES.indexOf(b.cause));
  const why = obstacle === undefined ? describeSilence(name) : explainObstacle(name, obstacle, own);
  return { ...why, problem: `the partner ${name} is not connected: ${why.problem}` };
}

function describeSilence(org: string): PartnerDiagnosis {
  return {
    problem: 'no inbound connection from it',
    fix: `Ask ${org} to check \`mindmesh status\`: it needs the address of this node's border.port in its orgs.yaml. Or add its addresses to orgs.yaml here.`,
  };
}

function explainObstacle(
  org: string,
  { cause, detail }: ConnectionProblem,
  own: PartnerFacts['own'],
): PartnerDiagnosis {
  switch (cause) {
    case 'no-credential':
      return {
        problem: 'this node has no credential, so its border port is closed',
        fix: 'Create the keys of your org with `mindmesh org init`. If they already exist, `mindmesh org nodes` on an issuer shows how this node gets a credential.',
      };
    case 'closed':
      return {
        problem: `cannot open the border port: ${detail}`,
        fix: 'Correct border.host or border.port, and restart.',
      };
    case 'credential':
      return { problem: `this node rejects its credential: ${detail}`, ...suggestFix(org, detail) };
    case 'refused':
      return {
        problem: `it does not accept the credential of this node (${detail})`,
        fix: `\`mindmesh status\` at ${org} shows why. Its orgs.yaml needs ${own.org} with network: ${own.network} and the \`keys\` in DATA_DIR/org/credential.json of this node, and both clocks must agree.`,
        clocks: 'unknown',
      };
    case 'outside':
      return {
        problem: `no inbound connection from it, but one from ${detail} was refused as outside border.networks`,
        fix: `If that address belongs to ${org}, add it to border.networks and restart this node.`,
      };
    case 'unanswered':
      return {
        problem: detail,
        fix: `Ask ${org} to add the address of this node to its border.networks, and check that its addresses in orgs.yaml point to its border.port.`,
      };
    case 'unreachable':
      return {
        problem: detail,
        fix: `Correct the addresses of ${org} in orgs.yaml. If they are right, ask it to open that port: its orchestrator listens once it has a credential and an orgs.yaml.`,
      };
  }
}

/** @param problem of `findCredentialProblem`, or of the signatures before it */
function suggestFix(org: string, problem: string): Omit<PartnerDiagnosis, 'problem'> {
  const network = /^it is for the network (.+), not for /.exec(problem)?.[1];
  if (network !== undefined) return { fix: `Set network: ${network} for ${org} in orgs.yaml.` };
  if (/ is not valid before /.test(problem)) {
    return { fix: `Synchronize this node and those of ${org} with a time server.`, clocks: 'differ' };
  }
  const renew = `${org} must give its orchestrator a new credential: \`mindmesh status\` there shows how.`;
  if (/ expired at /.test(problem)) {
    return { fix: `${renew} If that time is still in the future, correct the clock of this node.`, clocks: 'unknown' };
  }
  if (/ is revoked$|^it does not have the role /.test(problem)) return { fix: renew };
  // Nothing is proven about such a caller, so its key is never suggested.
  return {
    fix: `Compare the keys of ${org} in orgs.yaml with its root key, by phone or in person: anybody can claim to be ${org}.`,
  };
}
