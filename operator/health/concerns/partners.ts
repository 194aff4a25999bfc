import { plural } from '#lib/plural.ts';
import type { Concern } from '#protocols/api/operator.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { ConnectionProblem, PartnerState } from '#roles/ports/orgs/border.ts';
import { type ConcernFacts, type PartnerFacts, warning, withSubject } from './concern.ts';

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
    return [withSubject(state.name, warning('partners', problem, fix))];
  });
}

export function checkPartnerQuotas({ partners }: Pick<ConcernFacts, 'partners'>): Concern[] {
  return [...(partners?.quotas ?? [])].flatMap(([org, { lent, borrowed }]) => {
    const own = `Raise orgs.${org}.quota in orgs.yaml, or wait until the quota resets at midnight UTC.`;
    const theirs = `Ask ${org} to raise the quota. The tasks resume as soon as it does, or at midnight UTC.`;
    return [
      lent.quotaProblem && warning('partners', `tasks of the partner ${org} are declined: ${lent.quotaProblem}`, own),
      borrowed.quotaProblem &&
        warning('partners', `tasks for the partner ${org} are waiting: ${borrowed.quotaProblem}`, theirs),
    ].filter((concern) => concern !== undefined && concern !== '');
  });
}

export function checkRejectedOffers({ partners }: Pick<ConcernFacts, 'partners'>): Concern[] {
  return (partners?.rejections ?? []).map(({ org, count, reason }) => {
    const problem = `this node rejected ${plural(count, 'task')} of the partner ${org}, most recently because ${reason}`;
    const fix = `To accept such tasks, change orgs.${org} in orgs.yaml. Otherwise ask ${org} to stop sending them.`;
    return withSubject(org, warning('partners', problem, fix));
  });
}

export function checkUnapprovedTasks({ unapprovedTasks = 0 }: Pick<ConcernFacts, 'unapprovedTasks'>): Concern[] {
  if (unapprovedTasks === 0) return [];
  const problem = `partners are waiting for your approval of ${plural(unapprovedTasks, 'task')}`;
  const fix =
    'Run `mindmesh approvals ls`, and approve or deny each. To skip approvals, add `approval: none` to the accept rule in orgs.yaml.';
  return [warning('partners', problem, fix)];
}

/** A partner that dials in needs only one of our orchestrators. */
export function isConnectedElsewhere(
  { name, hasAddresses, obstacles }: PartnerState,
  members: readonly Member[],
): boolean {
  if (hasAddresses || obstacles.some(({ cause }) => cause === 'credential')) return false;
  return members.some(
    ({ live, presence: { card, partners } }) => live && card.roles.includes('orchestrator') && partners?.includes(name),
  );
}

/** Most informative causes first. */
const CAUSES: readonly ConnectionProblem['cause'][] = [
  'ended',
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
  // Anyone can dial in from outside, so that only explains the absence of a partner that has to dial in.
  const relevant = obstacles.filter(({ cause }) => cause !== 'outside' || !hasAddresses);
  const [obstacle] = relevant.toSorted((a, b) => CAUSES.indexOf(a.cause) - CAUSES.indexOf(b.cause));
  const why = obstacle === undefined ? describeSilence(name) : explainObstacle(name, obstacle, own);
  return { ...why, problem: `the partner ${name} is not connected: ${why.problem}` };
}

function describeSilence(org: string): PartnerDiagnosis {
  return {
    problem: 'the partner has not dialled this node',
    fix: `Ask ${org} to run \`mindmesh status\` and to list this node's address and border.port in its orgs.yaml. Or add the addresses of ${org} to orgs.yaml on this node.`,
  };
}

function explainObstacle(org: string, obstacle: ConnectionProblem, own: PartnerFacts['own']): PartnerDiagnosis {
  const { cause, detail } = obstacle;
  switch (cause) {
    case 'ended':
      return {
        problem: 'it has ended the partnership',
        fix: `Remove ${org} from orgs.yaml and from your routes. Until then, every task for ${org} is cancelled.`,
      };
    case 'no-credential':
      return {
        problem: 'this node has no credential, so its port for partner orgs is closed',
        fix: 'Create the keys of your org with `mindmesh org init`. If they already exist, `mindmesh org nodes` on an issuer shows how this node gets a credential.',
      };
    case 'closed':
      return {
        problem: `cannot open the port for partner orgs: ${detail}`,
        fix: 'Correct border.host or border.port, and restart the node.',
      };
    case 'credential':
      return { problem: `this node rejects its credential: ${detail}`, ...suggestFix(org, obstacle) };
    case 'refused':
      return {
        problem: `it rejects the credential of this node (${detail})`,
        fix: `Ask ${org} to run \`mindmesh status\` for the reason. Its orgs.yaml needs ${own.org} with network: ${own.network} and the \`keys\` in DATA_DIR/org/credential.json of this node, and both clocks must agree.`,
        clocks: 'unknown',
      };
    case 'outside':
      return {
        problem: `it has not dialled this node, but a connection from ${detail} was rejected as outside border.networks`,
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
        fix: `Correct the addresses of ${org} in orgs.yaml. If they are right, ask ${org} to open that port: its orchestrator only listens when it has a credential and an orgs.yaml that names a partner.`,
      };
  }
}

function suggestFix(org: string, { reason, network }: ConnectionProblem): Omit<PartnerDiagnosis, 'problem'> {
  const renew = `Ask ${org} to give its orchestrator a new credential: \`mindmesh status\` there shows how.`;
  switch (reason) {
    case 'wrong-network':
      return { fix: `Set network: ${network} for ${org} in orgs.yaml.` };
    case 'not-yet-valid':
      return { fix: `Synchronize this node and those of ${org} with a time server.`, clocks: 'differ' };
    case 'expired':
      return {
        fix: `${renew} If the expiry time is in the future, correct the clock of this node.`,
        clocks: 'unknown',
      };
    case 'revoked':
    case 'missing-role':
      return { fix: renew };
    case undefined:
      // The caller is not authenticated, so its key is never suggested.
      return {
        fix: `Compare the keys of ${org} in orgs.yaml with its root key, by phone or in person: anybody can claim to be ${org}.`,
      };
  }
}
