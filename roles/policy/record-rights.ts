import type { RoleOfNode } from '../../protocols/credential.ts';
import { generalOfSlot, type PeerId } from '../../protocols/ids.ts';
import { borrowedName, isBorrowedName } from '../../protocols/lent-work.ts';
import { PERMISSION_ASKED } from '../../protocols/permission.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { MeshRecord, RecordType } from '../../protocols/records/record.ts';
import { APPROVAL_GENERAL, SHARED_SLOTS } from '../../protocols/reserved-names.ts';

/** What a credential allows its node. */
export interface WriterRights {
  readonly roles: readonly string[];
  /** Generals whose results count; `*` for all. */
  readonly generals: readonly string[];
}

const ORCHESTRATOR: readonly RoleOfNode[] = ['orchestrator'];
/** People's requests and the work of other orgs are events that orchestrators write. */
const INGEST: readonly RoleOfNode[] = ['aggregator', 'orchestrator'];
const GENERAL: readonly RoleOfNode[] = ['general'];
/** Work that either a general or the event's owner ends. */
const EITHER: readonly RoleOfNode[] = ['general', 'orchestrator'];
const ANY: readonly RoleOfNode[] = ['general', 'orchestrator', 'aggregator'];

/** Roles of which a writer needs one. A general must also be named in the credential. */
const WRITERS: { readonly [T in Exclude<RecordType, 'card' | 'kept'>]: readonly RoleOfNode[] } = {
  event: INGEST,
  distribution: ORCHESTRATOR,
  settled: ORCHESTRATOR,
  dead: ORCHESTRATOR,
  retried: ORCHESTRATOR,
  dropped: ORCHESTRATOR,
  approval: ORCHESTRATOR,
  'session-order': ORCHESTRATOR,
  'general-status': ORCHESTRATOR,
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
  conversation: GENERAL,
  'code-generation': GENERAL,
  superseded: EITHER,
  'run-ended': EITHER,
  // The gateway records what the agents of runs use.
  usage: EITHER,
  intended: ANY,
  effect: ANY,
  action: ANY,
};

/** Records of tasks. Shared slots have none, so these are of a custom general with such a name. */
const OF_TASKS: ReadonlySet<RecordType> = new Set([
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
 * Returns why a record does not count where credentials are required; undefined if it does. Depends on nothing but the
 * record and its writer's credential, so that all nodes decide alike.
 * @param rights undefined if the writer showed no valid credential
 */
export function recordProblem(record: MeshRecord, rights: WriterRights | undefined): string | undefined {
  if (record.type === 'card') return undefined;
  if (rights === undefined) return `its writer had no valid credential for the record ${record.type}`;
  if (record.type === 'kept') return recordProblem(record.record, rights);
  const isAnswer = record.type === 'action' && record.actionType === PERMISSION_ASKED;
  const wanted = isAnswer ? INGEST : WRITERS[record.type];
  if (wanted.some((role) => role !== 'general' && rights.roles.includes(role))) return undefined;
  const general = generalOf(record);
  if (general !== undefined && passesOn(general, rights) && !isOwnAnswer(record, general, rights)) return undefined;
  if (!wanted.includes('general') || !rights.roles.includes('general')) {
    return `the credential of its writer lacks the role ${wanted.join(' or ')} for the record ${record.type}`;
  }
  if (general === undefined || (SHARED_SLOTS.has(general) && !OF_TASKS.has(record.type))) return undefined;
  if (names(general, rights)) return undefined;
  return `the credential of its writer does not name the general ${general}`;
}

/** Only an orchestrator may copy the records of another node, which it does once that node is gone (L10). */
export function copyProblem(record: MeshRecord, writer: PeerId, rights: WriterRights | undefined): string | undefined {
  if (record.type !== 'kept' || record.of.origin === writer || rights?.roles.includes('orchestrator')) return undefined;
  return 'the credential of its writer lacks the role orchestrator for a copy of the record of another node';
}

function generalOf(record: MeshRecord): string | undefined {
  if (record.type === 'usage') return record.general;
  return 'slot' in record ? generalOfSlot(record.slot) : undefined;
}

function names(general: string, { generals }: WriterRights): boolean {
  return generals.includes('*') || generals.includes(general);
}

/** An orchestrator passes work on to the generals of other orgs, and asks people about theirs. */
function passesOn(general: string, { roles }: WriterRights): boolean {
  return roles.includes('orchestrator') && (isBorrowedName(general) || general === APPROVAL_GENERAL);
}

/**
 * Whether a node that may only pass work on gives an answer itself. Released nodes with both roles have answered under
 * such names without being named, and their records keep counting.
 */
function isOwnAnswer(record: MeshRecord, general: string, { roles }: WriterRights): boolean {
  if (record.type !== 'done' || general === APPROVAL_GENERAL || roles.includes('general')) return false;
  const org = record.result.lentBy?.org;
  return org === undefined || !general.endsWith(borrowedName('', org));
}

/** Returns what a node's credential lacks for the work that its card offers; undefined if nothing. */
export function credentialGap(
  { roles, generals }: Pick<NodeCard, 'roles' | 'generals'>,
  rights: WriterRights | undefined,
): string | undefined {
  if (rights === undefined) return 'it has none';
  const role = roles.find((each) => !rights.roles.includes(each));
  if (role !== undefined) return `it lacks the role ${role}`;
  const general = generals.find(({ name }) => !names(name, rights) && !passesOn(name, rights));
  return general && `it does not name the general ${general.name}`;
}
