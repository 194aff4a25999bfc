import { generalOfSlot, type PeerId } from '#protocols/ids.ts';
import type { CredentialRole } from '#protocols/orgs/credential.ts';
import { borrowedName, isBorrowedName } from '#protocols/orgs/lent-work.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { MeshRecord, RecordType } from '#protocols/records/record.ts';
import { PERMISSION_ASKED } from '#protocols/repositories/permission.ts';
import { APPROVAL_GENERAL, SHARED_SLOTS } from '#protocols/reserved-names.ts';

/** What a credential allows its node. */
export interface WriterRights {
  readonly roles: readonly string[];
  /** Generals whose results count; `*` for all. */
  readonly generals: readonly string[];
}

const ORCHESTRATOR: readonly CredentialRole[] = ['orchestrator'];
/** People's requests and the work of other orgs are events that orchestrators write. */
const INGEST: readonly CredentialRole[] = ['aggregator', 'orchestrator'];
const GENERAL: readonly CredentialRole[] = ['general'];
/** Work that either a general or the event's owner ends. */
const GENERAL_OR_ORCHESTRATOR: readonly CredentialRole[] = ['general', 'orchestrator'];
const ANY_ROLE: readonly CredentialRole[] = ['general', 'orchestrator', 'aggregator'];

/** A writer needs one of these roles. A general must also be named in the credential. */
const WRITER_ROLES: { readonly [T in Exclude<RecordType, 'card' | 'kept'>]: readonly CredentialRole[] } = {
  event: INGEST,
  distribution: ORCHESTRATOR,
  settled: ORCHESTRATOR,
  dead: ORCHESTRATOR,
  retried: ORCHESTRATOR,
  dropped: ORCHESTRATOR,
  approval: ORCHESTRATOR,
  override: ORCHESTRATOR,
  'session-order': ORCHESTRATOR,
  'general-status': ORCHESTRATOR,
  'node-forgotten': ORCHESTRATOR,
  'usage-totals': ORCHESTRATOR,
  'run-admitted': ORCHESTRATOR,
  'run-begun': ORCHESTRATOR,
  'run-requested': GENERAL,
  accepted: GENERAL,
  started: GENERAL,
  done: GENERAL,
  failed: GENERAL,
  'handed-back': GENERAL,
  session: GENERAL,
  'approval-asked': GENERAL,
  asked: GENERAL,
  conversation: GENERAL,
  'code-generation': GENERAL,
  superseded: GENERAL_OR_ORCHESTRATOR,
  'run-ended': GENERAL_OR_ORCHESTRATOR,
  // The gateway records the usage of the agents of runs.
  usage: GENERAL_OR_ORCHESTRATOR,
  // Generals add lessons, and orchestrators delete them.
  lesson: GENERAL_OR_ORCHESTRATOR,
  intended: ANY_ROLE,
  effect: ANY_ROLE,
  action: ANY_ROLE,
  // Like effects, by the node that publishes.
  outcomes: ANY_ROLE,
};

/** Task records. Shared slots have none, so these come from a custom general with such a name. */
const TASK_RECORD_TYPES: ReadonlySet<RecordType> = new Set([
  'accepted',
  'started',
  'done',
  'failed',
  'handed-back',
  'superseded',
  'run-requested',
  'run-ended',
]);

/**
 * Returns why a record does not count where credentials are required; undefined if it does. Depends only on the record
 * and its writer's credential, so that all nodes decide alike.
 * @param rights undefined if the writer presented no valid credential
 */
export function findRecordProblem(record: MeshRecord, rights: WriterRights | undefined): string | undefined {
  if (record.type === 'card') return undefined;
  if (rights === undefined) return `its writer had no valid credential for the record ${record.type}`;
  if (record.type === 'kept') {
    // The review of an open pull request must outlive its general's Pod. An orchestrator can override it anyway.
    const isAdopted = record.isCurrent && record.record.type === 'done' && rights.roles.includes('orchestrator');
    return isAdopted ? undefined : findRecordProblem(record.record, rights);
  }
  const isPermissionLookup = record.type === 'action' && record.actionType === PERMISSION_ASKED;
  // They repeat the actions of any general.
  const hasActions = record.type === 'outcomes' && record.actions !== undefined;
  const allowedRoles = isPermissionLookup ? INGEST : hasActions ? ORCHESTRATOR : WRITER_ROLES[record.type];
  if (allowedRoles.some((role) => role !== 'general' && rights.roles.includes(role))) return undefined;
  const general = getRecordGeneral(record);
  if (general !== undefined && isForwarder(general, rights) && !isOwnAnswer(record, general, rights)) return undefined;
  if (!allowedRoles.includes('general') || !rights.roles.includes('general')) {
    return `the credential of its writer does not have the role ${allowedRoles.join(' or ')} for the record ${record.type}`;
  }
  if (general === undefined || (SHARED_SLOTS.has(general) && !TASK_RECORD_TYPES.has(record.type))) return undefined;
  if (coversGeneral(general, rights)) return undefined;
  return `the credential of its writer does not name the general ${general}`;
}

/** Only an orchestrator may copy the records of another node, which it does after that node has left (L10). */
export function findCopyProblem(
  record: MeshRecord,
  writer: PeerId,
  rights: WriterRights | undefined,
): string | undefined {
  if (record.type !== 'kept' || record.of.origin === writer || rights?.roles.includes('orchestrator')) return undefined;
  return 'the credential of its writer does not have the role orchestrator for a copy of the record of another node';
}

function getRecordGeneral(record: MeshRecord): string | undefined {
  if (record.type === 'usage') return record.general;
  return 'slot' in record ? generalOfSlot(record.slot) : undefined;
}

/** Whether a writer's lookup of a person's permission counts. */
export function mayVouch({ roles }: Pick<WriterRights, 'roles'>): boolean {
  return INGEST.some((role) => roles.includes(role));
}

export function coversGeneral(general: string, { generals }: WriterRights): boolean {
  return generals.includes('*') || generals.includes(general);
}

/** Whether the node's records about the tasks of a general count. */
export function mayOffer(general: string, rights: WriterRights): boolean {
  return isForwarder(general, rights) || (rights.roles.includes('general') && coversGeneral(general, rights));
}

/** An orchestrator forwards work to the generals of other orgs, and requests approval for theirs. */
function isForwarder(general: string, { roles }: WriterRights): boolean {
  return roles.includes('orchestrator') && (isBorrowedName(general) || general === APPROVAL_GENERAL);
}

/**
 * Whether a node that may only forward work gives an answer itself. compat: 0.2.0. Nodes with both roles answered
 * under such names without having them in their credential, and their records still count.
 */
function isOwnAnswer(record: MeshRecord, general: string, { roles }: WriterRights): boolean {
  if (record.type !== 'done' || general === APPROVAL_GENERAL || roles.includes('general')) return false;
  const { lentBy, leftOut, review, answer } = record.result;
  // It may report that the repository's settings excluded the change.
  if (leftOut !== undefined && review === undefined && answer.findings.length === 0) return false;
  const org = lentBy?.org;
  return org === undefined || !general.endsWith(borrowedName('', org));
}

/** Returns what a node's credential is missing for the work that its card offers; undefined if nothing. */
export function findCredentialGap(
  { roles, generals }: Pick<NodeCard, 'roles' | 'generals'>,
  rights: WriterRights | undefined,
): string | undefined {
  if (rights === undefined) return 'it has none';
  const role = roles.find((each) => !rights.roles.includes(each));
  if (role !== undefined) return `it does not have the role ${role}`;
  const general = generals.find(({ name }) => !coversGeneral(name, rights) && !isForwarder(name, rights));
  return general && `it does not name the general ${general.name}`;
}
