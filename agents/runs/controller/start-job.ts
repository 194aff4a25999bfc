import type { RunRequestedRecord } from '#protocols/records/run-records.ts';
import { timestamp } from '#protocols/time.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import { buildRunToken, hashRunToken } from '#roles/policy/run-token.ts';
import type { JobName, JobSpec, Jobs } from '#roles/ports/runs/jobs.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import type { OpenRunRow } from '#roles/replica/queries/open-runs.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { loadRunRequest } from '../queries/run-request.ts';
import { retryTransient } from './retry-transient.ts';

/** A job spec without the fields that name it. */
export type PreparedJob = Omit<JobSpec, 'name' | 'run' | 'attempt'>;

export interface StartJobParts {
  readonly journal: Pick<Journal, 'append' | 'read'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly jobs: Pick<Jobs, 'create'>;
  readonly runtime: Runtime;
  /**
   * Prepares the job of a run.
   * @param token authenticates at the model gateway
   * @throws MeshError if the job cannot be prepared, or not now
   */
  prepare(requested: RunRequestedRecord, token: string): Promise<PreparedJob>;
  /** Returns an unguessable random string. */
  secret(): string;
}

/**
 * Records that the job begins, then creates it. If the node dies between the two, the run's job is missing, and the
 * next attempt gets a new token.
 * @throws MeshError a non-retryable one
 */
export async function startJob(row: OpenRunRow, parts: StartJobParts, signal: AbortSignal): Promise<void> {
  const { journal, tables, jobs, runtime } = parts;
  const { eventId, slot, attempt } = row;
  const requested = await loadRunRequest(row, parts);
  const run = deriveRunId(eventId, slot);
  const name = jobNameOf(row);
  const token = buildRunToken(name, parts.secret());
  const prepared = await retryTransient(() => parts.prepare(requested, token), { runtime, signal });
  const at = timestamp(runtime);
  const tokenHash = hashRunToken(token);
  await journal.append({ type: 'run-begun', at, eventId, slot, attempt, job: name, tokenHash });
  // If two nodes lead at once, the older record counts, and its author creates the job with the token in it.
  if (getRow(tables, 'runs', tableKey(eventId, slot))?.begun?.tokenHash !== tokenHash) return;
  await retryTransient(() => jobs.create({ ...prepared, name, run, attempt }, signal), { runtime, signal });
  runtime.log.info({ run, job: name, repository: requested.repository }, 'created job for run');
}

export function jobNameOf({ eventId, slot, attempt }: Pick<OpenRunRow, 'eventId' | 'slot' | 'attempt'>): JobName {
  return `${deriveRunId(eventId, slot)}-${attempt}`;
}
