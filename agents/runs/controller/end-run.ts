import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { EventId } from '#protocols/ids.ts';
import { parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import type { LentRunEnd, RunEndedRecord } from '#protocols/records/run-records.ts';
import { timestamp } from '#protocols/time.ts';
import { type LastPr, LastPrSchema, type RunOutcome } from '#protocols/work/run.ts';
import type { Jobs, ObservedJob } from '#roles/ports/runs/jobs.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { OpenRunRow } from '#roles/replica/queries/open-runs.ts';
import { maskInParts } from '#roles/text/secrets/mask-parts.ts';
import { type Redact, redactJson } from '#roles/text/secrets/redact.ts';
import { findFailureReason } from './agent-output.ts';
import { annotateMaskedPatch, splitOutput } from './output-patch.ts';
import { retryTransient } from './retry-transient.ts';

export interface EndRunParts {
  readonly journal: Pick<Journal, 'append'>;
  readonly jobs: Pick<Jobs, 'output'>;
  readonly blobs: Pick<Blobs, 'keep'>;
  readonly runtime: Runtime;
  readonly redact: Redact;
  /** Encrypts the result of a run for another org. If absent, the result is not kept. */
  readonly seal?: (eventId: EventId, left: LentRunEnd) => Promise<Uint8Array>;
}

export interface RunEnd {
  readonly outcome: RunOutcome;
  readonly message?: string;
  /** Absent if the run has no job. */
  readonly job?: ObservedJob;
}

/** Characters kept from the end of a job's output, which shows the outcome. Normally that is all of it. */
export const MAX_OUTPUT_CHARS = 4 * 2 ** 20;
/** Longest secret: it must not be split, or it is not found. */
const MAX_SECRET_CHARS = 65_536;

/**
 * Saves the artifacts, then records the end of the run. From then on its branches are free and its token is invalid.
 */
export async function endRun(row: OpenRunRow, end: RunEnd, parts: EndRunParts, signal: AbortSignal): Promise<void> {
  const { eventId, slot, attempt } = row;
  const { outcome, job } = end;
  const { printed, patch } = job === undefined ? EMPTY_OUTPUT : await readOutput(job, parts, signal);
  const left = job?.left === undefined ? undefined : parseLastPr(job.left, parts);
  const isLent = parseRequestingOrg(eventId) !== undefined;
  // If the host knows only that the job failed, its script knows why. That may repeat what another org wrote.
  const isOwnFault = outcome === 'failed' && job !== undefined && (job.problem?.reason ?? 'exit') === 'exit';
  const ownReason = isLent ? LENT_FAILURE_MESSAGE : findFailureReason(printed);
  const message = (isOwnFault ? ownReason : undefined) ?? end.message;
  await parts.journal.append({
    type: 'run-ended',
    at: timestamp(parts.runtime),
    eventId,
    slot,
    attempt,
    outcome,
    ...(message !== undefined && { message: parts.redact(message) }),
    ...(left && !isLent && { left }),
    ...(await saveArtifacts(eventId, { printed, ...(patch && { patch }), left }, parts)),
  });
  parts.runtime.log.info({ job: job?.name, outcome, message }, 'run ended');
}

interface JobOutput {
  /** What the job printed, without secrets. */
  readonly printed: string;
  /** Each character is one byte. */
  readonly patch?: string;
}

const EMPTY_OUTPUT: JobOutput = { printed: '' };
const LENT_FAILURE_MESSAGE =
  'The coding agent failed. Its output belongs to another org and is not stored. Use `mindmesh runs logs -f` to follow the output while a run is active.';

/** Saves output and patch. A run ends without them if they cannot be saved, because its result matters more. */
async function saveArtifacts(
  eventId: EventId,
  { printed, patch, left }: JobOutput & { readonly left: LastPr | undefined },
  { blobs, seal, runtime }: EndRunParts,
): Promise<Pick<RunEndedRecord, 'output' | 'patch' | 'sealed'>> {
  try {
    if (parseRequestingOrg(eventId) !== undefined) {
      if (seal === undefined || (patch === undefined && left === undefined)) return {};
      const sealed = await seal(eventId, { ...(patch && { patch }), ...(left && { left }) });
      return { sealed: await blobs.keep(sealed, eventId) };
    }
    return {
      ...(printed !== '' && { output: await blobs.keep(Buffer.from(printed), eventId) }),
      ...(patch && { patch: await blobs.keep(Buffer.from(patch, 'latin1'), eventId) }),
    };
  } catch (error) {
    runtime.log.warn(
      { eventId, problem: errorMessage(error) },
      'cannot save the output of a run; its output and patch are lost',
    );
    return {};
  }
}

/** Returns nothing if the output cannot be read. */
async function readOutput(
  { name }: ObservedJob,
  { jobs, runtime, redact }: EndRunParts,
  signal: AbortSignal,
): Promise<JobOutput> {
  try {
    const read = () => readTail(jobs.output(name, { follow: false, signal }));
    const { printed: all, patch } = splitOutput(await retryTransient(read, { runtime, signal }));
    const mask = (text: string) => maskInParts(text, redact, runtime);
    const printed = (await mask(all)).slice(-MAX_OUTPUT_CHARS);
    return { printed, ...(patch && { patch: annotateMaskedPatch(patch, await mask(patch)) }) };
  } catch (error) {
    signal.throwIfAborted();
    if (!hasCode(error, 'not-found')) {
      runtime.log.warn(
        { job: name, problem: errorMessage(error) },
        'cannot read the output of a job; the run ends without its output and patch',
      );
    }
    return EMPTY_OUTPUT;
  }
}

async function readTail(output: AsyncIterable<string>): Promise<string> {
  let tail = '';
  for await (const part of output) {
    tail += part;
    if (tail.length > 2 * MAX_OUTPUT_CHARS) tail = tail.slice(-MAX_OUTPUT_CHARS - MAX_SECRET_CHARS);
  }
  // Drops a partial line, which may hold a partial secret.
  return tail.length > MAX_OUTPUT_CHARS ? tail.slice(tail.indexOf('\n') + 1) : tail;
}

/** Undefined if the text is malformed: it is untrusted, because a model controls it. */
function parseLastPr(text: string, { redact, runtime }: EndRunParts): LastPr | undefined {
  try {
    return LastPrSchema.parse(redactJson(JSON.parse(text), redact));
  } catch (error) {
    runtime.log.warn(
      { problem: errorMessage(error) },
      'cannot parse the result of a coding agent; no pull request is opened or answered, so check its branch for pushed commits',
    );
    return undefined;
  }
}
