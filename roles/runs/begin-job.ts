import { MeshError } from '../../protocols/errors.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { RunRequestedRecord } from '../../protocols/records/run-records.ts';
import { runIdOf } from '../../protocols/run.ts';
import { timestamp } from '../../protocols/time.ts';
import { runToken, tokenHashOf } from '../policy/run-token.ts';
import type { JobName, JobOrder, Jobs } from '../ports/jobs.ts';
import type { Journal } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import type { OpenRow } from '../replica/queries/open-runs.ts';
import { getRow } from '../replica/tables/rows.ts';
import { retryTransient } from './retry-transient.ts';

/** A job order without the fields that name it. */
export type PreparedJob = Omit<JobOrder, 'name' | 'run' | 'attempt'>;

export interface BeginParts {
  readonly journal: Pick<Journal, 'append' | 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly jobs: Pick<Jobs, 'create'>;
  readonly runtime: Runtime;
  /**
   * Prepares the job of a run.
   * @param token opens the model gateway
   * @throws MeshError if the job cannot be made, or not now
   */
  prepare(requested: RunRequestedRecord, token: string): Promise<PreparedJob>;
  /** Returns random characters that cannot be guessed. */
  secret(): string;
}

/**
 * Records that the job begins, then creates it. If the node ends between the two, the run's job is missing, and the
 * next attempt gets a new token.
 * @throws MeshError a final one
 */
export async function beginJob(row: OpenRow, parts: BeginParts, signal: AbortSignal): Promise<void> {
  const { journal, tables, jobs, runtime } = parts;
  const { eventId, slot, attempt } = row;
  const requested = await requestOf(row, parts);
  const run = runIdOf(eventId, slot);
  const name = jobNameOf(row);
  const token = runToken(name, parts.secret());
  const prepared = await retryTransient(() => parts.prepare(requested, token), { runtime, signal });
  const at = timestamp(runtime);
  const tokenHash = tokenHashOf(token);
  await journal.append({ v: WIRE_VERSION, type: 'run-begun', at, eventId, slot, attempt, job: name, tokenHash });
  // If two nodes lead at once, the older record counts, and its author creates the job with the token in it.
  if (getRow(tables, 'runs', tableKey(eventId, slot))?.begun?.tokenHash !== tokenHash) return;
  await retryTransient(() => jobs.create({ ...prepared, name, run, attempt }, signal), { runtime, signal });
  runtime.log.info({ run, job: name, repository: requested.repository }, 'job of a run created');
}

export function jobNameOf({ eventId, slot, attempt }: Pick<OpenRow, 'eventId' | 'slot' | 'attempt'>): JobName {
  return `${runIdOf(eventId, slot)}-${attempt}`;
}

/** @throws MeshError `not-found` */
export async function requestOf(row: OpenRow, { journal }: Pick<BeginParts, 'journal'>): Promise<RunRequestedRecord> {
  const decoded = await journal.read(row.requested);
  if (decoded?.ok && decoded.record.type === 'run-requested') return decoded.record;
  throw new MeshError('not-found', { what: 'request of the run', id: runIdOf(row.eventId, row.slot) });
}
