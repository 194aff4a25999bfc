import { MeshError } from '../../../protocols/errors.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import type { RunEndedRecord, RunRequestedRecord } from '../../../protocols/records/run-records.ts';
import { runIdOf } from '../../../protocols/run.ts';
import { timestamp } from '../../../protocols/time.ts';
import { tableKey } from '../../ports/tables.ts';
import { getRow, type Row } from '../../replica/tables/rows.ts';
import type { AgentParts } from '../context/agent-parts.ts';
import { type Analysis, noted } from '../workflow/analysis.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { Next, TaskContext, Workflow } from '../workflow/workflow.ts';

/** Number of the execution that requested the run; 0 before that. The records hold everything else. */
type State = number;
export type RunContext = TaskContext & { readonly assignment: NonNullable<TaskContext['assignment']> };

/** What the run gets, and which cluster decides about it. */
export type RequestedRun = Pick<RunRequestedRecord, 'kind' | 'repository' | 'branches' | 'cluster' | 'task' | 'trust'>;

/** Work that a general has a coding agent do. */
export interface DelegatedWork {
  /** Returns why there is nothing to do instead, in a sentence. */
  request(context: RunContext): Promise<RequestedRun | string | Wait>;
  /** Makes the answer of a run that has achieved its purpose. */
  conclude(row: Row<'runs'>, ended: RunEndedRecord | undefined, context: RunContext): Promise<Analysis | Wait>;
}

/** Requests a run, is parked until that has ended, and concludes. The home cluster executes the run (docs/runs.md). */
export function awaitedRun(work: DelegatedWork, parts: AgentParts): Workflow<State> {
  return {
    begin: () => ({ step: 'request', state: 0 }),
    decode: (state) => (typeof state === 'number' ? state : undefined),
    steps: {
      request: (_, context) => request(given(context), work, parts),
      conclude: (asked, context) => conclude(asked, given(context), work, parts),
    },
  };
}

function given(context: TaskContext): RunContext {
  const { assignment } = context;
  if (assignment === undefined) throw new MeshError('internal', { problem: 'a run was given without a task' });
  return { ...context, assignment };
}

async function request(context: RunContext, work: DelegatedWork, parts: AgentParts): Promise<Next<State>> {
  const { eventId, slot, isRepeat, attempt } = context.assignment;
  const known = getRow(parts.tables, 'runs', tableKey(eventId, slot));
  // A failed run is repeated only by a new execution. Any other run is continued.
  const isOver = known?.ended !== undefined && known.ended.outcome !== 'done' && isRepeat;
  if (known === undefined || isOver) {
    const run = await work.request(context);
    if (isWait(run)) return run;
    if (typeof run === 'string') return { end: noted(run) };
    const at = timestamp(parts.runtime);
    const about = { v: WIRE_VERSION, type: 'run-requested', at, eventId, slot } as const;
    await parts.journal.append({ ...about, attempt: (known?.attempt ?? 0) + 1, ...run });
  }
  return { to: 'conclude', state: attempt };
}

/** @throws MeshError `run-failed` */
async function conclude(
  asked: State,
  context: RunContext,
  work: DelegatedWork,
  parts: AgentParts,
): Promise<Next<State>> {
  const { eventId, slot, attempt } = context.assignment;
  const run = runIdOf(eventId, slot);
  const row = getRow(parts.tables, 'runs', tableKey(eventId, slot));
  if (row?.ended === undefined) return { wait: 'run' };
  // The run failed in an earlier execution, which this one retries.
  if (row.ended.outcome !== 'done' && asked !== attempt) return { to: 'request', state: 0 };
  const ended = await recordAt(row.ended, 'run-ended', parts);
  if (row.ended.outcome !== 'done')
    throw new MeshError('run-failed', { run, problem: ended?.message ?? 'it says no more' });
  const end = await work.conclude(row, ended, context);
  return isWait(end) ? end : { end };
}

export async function recordAt<T extends MeshRecord['type']>(
  position: Parameters<AgentParts['journal']['read']>[0],
  type: T,
  { journal }: Pick<AgentParts, 'journal'>,
): Promise<Extract<MeshRecord, { type: T }> | undefined> {
  const decoded = await journal.read(position);
  return decoded?.ok && isOf(decoded.record, type) ? decoded.record : undefined;
}

function isOf<T extends MeshRecord['type']>(record: MeshRecord, type: T): record is Extract<MeshRecord, { type: T }> {
  return record.type === type;
}
