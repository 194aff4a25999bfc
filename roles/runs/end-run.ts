import { hasCode, messageOf } from '../../protocols/errors.ts';
import type { EventId } from '../../protocols/ids.ts';
import { askingOrgOf } from '../../protocols/lent-work.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { LentRunEnd, RunEndedRecord } from '../../protocols/records/run-records.ts';
import { type LastPr, LastPrSchema, type RunOutcome } from '../../protocols/run.ts';
import { timestamp } from '../../protocols/time.ts';
import type { Blobs } from '../ports/blobs.ts';
import type { Jobs, SeenJob } from '../ports/jobs.ts';
import type { Journal } from '../ports/journal.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { OpenRow } from '../replica/queries/open-runs.ts';
import { maskInParts } from '../text/secrets/mask-parts.ts';
import { type Redact, redactJson } from '../text/secrets/redact.ts';
import { whyFailed } from './agent-output.ts';
import { maskedPatch, splitOutput } from './output-patch.ts';
import { retryTransient } from './retry-transient.ts';

export interface EndParts {
  readonly journal: Pick<Journal, 'append'>;
  readonly jobs: Pick<Jobs, 'output'>;
  readonly blobs: Pick<Blobs, 'keep'>;
  readonly runtime: Runtime;
  readonly redact: Redact;
  /** Encrypts what a run for another org left. Absent: nothing of it is kept. */
  readonly seal?: (eventId: EventId, left: LentRunEnd) => Promise<Uint8Array>;
}

export interface RunEnd {
  readonly outcome: RunOutcome;
  readonly message?: string;
  /** Absent if the run has no job. */
  readonly job?: SeenJob | undefined;
}

/** Characters kept of a job's output: all of it, unless it repeats itself. Its end shows how the job went, and why. */
const OUTPUT_CHARS = 4 * 2 ** 20;
/** Longest secret: it has to be in one piece to be found. */
const SECRET_CHARS = 65_536;

/**
 * Saves what is worth keeping, then records the end of the run. From then on its branches are free and its token opens
 * nothing.
 */
export async function endRun(row: OpenRow, end: RunEnd, parts: EndParts, signal: AbortSignal): Promise<void> {
  const { eventId, slot, attempt } = row;
  const { outcome, job } = end;
  const { said, patch } = job === undefined ? NOTHING : await readOutput(job, parts, signal);
  const left = job?.left === undefined ? undefined : readLeft(job.left, parts);
  const isLent = askingOrgOf(eventId) !== undefined;
  // If the host knows only that the job failed, its script knows why. That may repeat what another org wrote.
  const isOwnFault = outcome === 'failed' && job !== undefined && (job.problem?.reason ?? 'exit') === 'exit';
  const ownReason = isLent ? LENT_FAILED : whyFailed(said);
  const message = (isOwnFault ? ownReason : undefined) ?? end.message;
  await parts.journal.append({
    v: WIRE_VERSION,
    type: 'run-ended',
    at: timestamp(parts.runtime),
    eventId,
    slot,
    attempt,
    outcome,
    ...(message !== undefined && { message: parts.redact(message) }),
    ...(left && !isLent && { left }),
    ...(await keep(eventId, { said, ...(patch && { patch }), left }, parts)),
  });
  parts.runtime.log.info({ job: job?.name, outcome, message }, 'run ended');
}

interface Output {
  /** What the job printed, without secrets. */
  readonly said: string;
  /** Each character is one byte. */
  readonly patch?: string;
}

const NOTHING: Output = { said: '' };
const LENT_FAILED =
  'Its coding agent failed. The output belongs to another organisation and is not kept: `mindmesh runs logs -f` shows it while a run works.';

/** Saves output and patch. A run ends without them if they cannot be saved, because its result matters more. */
async function keep(
  eventId: EventId,
  { said, patch, left }: Output & { readonly left: LastPr | undefined },
  { blobs, seal, runtime }: EndParts,
): Promise<Pick<RunEndedRecord, 'output' | 'patch' | 'sealed'>> {
  try {
    if (askingOrgOf(eventId) !== undefined) {
      if (seal === undefined || (patch === undefined && left === undefined)) return {};
      const sealed = await seal(eventId, { ...(patch && { patch }), ...(left && { left }) });
      return { sealed: await blobs.keep(sealed, eventId) };
    }
    return {
      ...(said !== '' && { output: await blobs.keep(Buffer.from(said), eventId) }),
      ...(patch && { patch: await blobs.keep(Buffer.from(patch, 'latin1'), eventId) }),
    };
  } catch (error) {
    runtime.log.warn({ eventId, problem: messageOf(error) }, 'cannot save the output of a run');
    return {};
  }
}

/** Returns nothing if the output cannot be read. */
async function readOutput(
  { name }: SeenJob,
  { jobs, runtime, redact }: EndParts,
  signal: AbortSignal,
): Promise<Output> {
  try {
    const read = () => endOf(jobs.output(name, { follow: false, signal }));
    const { said: all, patch } = splitOutput(await retryTransient(read, { runtime, signal }));
    const mask = (text: string) => maskInParts(text, redact, runtime);
    const said = (await mask(all)).slice(-OUTPUT_CHARS);
    return { said, ...(patch && { patch: maskedPatch(patch, await mask(patch)) }) };
  } catch (error) {
    signal.throwIfAborted();
    if (!hasCode(error, 'not-found')) {
      runtime.log.warn({ job: name, problem: messageOf(error) }, 'cannot read the output of a job');
    }
    return NOTHING;
  }
}

async function endOf(output: AsyncIterable<string>): Promise<string> {
  let kept = '';
  for await (const part of output) {
    kept += part;
    if (kept.length > 2 * OUTPUT_CHARS) kept = kept.slice(-OUTPUT_CHARS - SECRET_CHARS);
  }
  // Drops a partial line, which may hold a partial secret.
  return kept.length > OUTPUT_CHARS ? kept.slice(kept.indexOf('\n') + 1) : kept;
}

/** Undefined if the text does not have the expected form: it comes from where a model worked. */
function readLeft(text: string, { redact, runtime }: EndParts): LastPr | undefined {
  try {
    return LastPrSchema.parse(redactJson(JSON.parse(text), redact));
  } catch (error) {
    runtime.log.warn({ problem: messageOf(error) }, 'cannot read what an agent left');
    return undefined;
  }
}
