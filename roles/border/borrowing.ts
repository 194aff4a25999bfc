import * as z from 'zod';
import { exponentialBackoff } from '#lib/backoff.ts';
import { sleep } from '#lib/sleep.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import { createParser } from '#protocols/compiled-parser.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, SlotId, TaskId } from '#protocols/ids.ts';
import {
  type BorderReply,
  type BorderRequest,
  type BorderResult,
  BorderResultSchema,
  digestSharedEvent,
  OFFER_TYPE,
  type OfferClaims,
  RESULT_TYPE,
} from '#protocols/orgs/border.ts';
import { deriveLentTaskId } from '#protocols/orgs/lent-work.ts';
import { createAttestation } from '#protocols/orgs/proof.ts';
import { DAY_MS, timestamp } from '#protocols/time.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { type Answer, IncompleteSchema, type LentBy, OtherFilesSchema, type Result } from '#protocols/work/result.ts';
import { deriveRunId, type RunId } from '#protocols/work/run.ts';
import { fitAnswer } from '../policy/fit-answer.ts';
import { computeOfferDeadline } from '../policy/offer-deadline.ts';
import { parsePriority } from '../policy/priority.ts';
import { buildOrderRecords } from '../policy/session-order.ts';
import type { Border } from '../ports/orgs/border.ts';
import type { Credentials } from '../ports/orgs/credentials.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Blobs } from '../ports/store/blobs.ts';
import type { Journal } from '../ports/store/journal.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import { selectTasksForOrder } from '../replica/queries/session-orders.ts';
import { getRow } from '../replica/tables/rows.ts';
import { cleanJson } from '../text/markdown/untrusted.ts';
import { type Redact, redactJson } from '../text/secrets/redact.ts';
import { loadDiffAttachment, type SharedDiffParts } from './diff/attach-diff.ts';
import { combineGaps } from './ending/incomplete.ts';
import { describeDeparture } from './ending/revoked-tasks.ts';
import type { PartnerApprovals } from './partner-approvals.ts';
import type { QuotaPauses } from './quota-pauses.ts';
import { buildReviewNote, type ReviewNoteParts } from './review-note.ts';

export interface BorrowingOptions {
  /** This org. */
  readonly self: string;
  /** The org whose general does the work. */
  readonly org: string;
  /** Name of the general there. */
  readonly general: string;
}

export interface BorrowingParts extends SharedDiffParts, ReviewNoteParts {
  readonly border: Pick<Border, 'ask'>;
  readonly credentials: Pick<Credentials, 'own' | 'sign' | 'check' | 'open'>;
  readonly undecided: PartnerApprovals;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'after'>;
  /** Pauses further offers while a quota is exhausted. If absent, this task waits for the requested delay. */
  readonly pauses?: Pick<QuotaPauses, 'pause'>;
  /** Stores patches. If absent, they are dropped. */
  readonly blobs?: Pick<Blobs, 'keep'>;
}

/** The part of a task's context that matters here. */
export interface BorrowingContext {
  readonly event: MeshEvent;
  /** Absent if a client waits on a connection. */
  readonly assignment?: TaskId;
  readonly signal: AbortSignal;
}

/**
 * The offer that was sent to the other org. Stored in the session, so that a restart polls for the result of the same
 * task.
 */
export const OfferStateSchema = z.object({
  task: z.string(),
  event: z.string(),
  rule: z.string(),
  /** Whether the pull request shows the findings. */
  publish: z.boolean().default(false),
  /** How often the other org did not know the task. */
  lost: z.int().nonnegative().default(0),
  /** The commit whose diff was sent. */
  head: z.string().optional(),
  /** The part of a shared diff that could not be sent to the other org. */
  gap: IncompleteSchema.optional(),
  /** The files of that diff whose changed values were masked. */
  masked: z
    .object({ caveats: z.array(z.string()), otherFiles: OtherFilesSchema })
    .partial()
    .optional(),
});
type OfferState = z.infer<typeof OfferStateSchema>;

const parseResult = createParser(BorderResultSchema);

type BorrowedResult = Pick<
  Result,
  | 'answer'
  | 'engine'
  | 'model'
  | 'agent'
  | 'usage'
  | 'lentBy'
  | 'review'
  | 'incomplete'
  | 'read'
  | 'leftOut'
  | 'caveats'
>;
type BorrowingTransition =
  | { readonly end: BorrowedResult }
  | { readonly wait: 'partner' }
  | {
      readonly to: 'offer' | 'fetch';
      readonly state: OfferState;
      readonly skipCheckpoint?: boolean;
      readonly actions?: readonly { type: string; name: string; payload: Record<string, unknown> }[];
    };

const INITIAL_STATE: OfferState = { task: '', event: '', rule: '', publish: false, lost: 0 };
/** The other org holds a request for up to 30 s while the task runs. This limits the rate if it answers earlier. */
const MIN_POLL_MS = 1_000;
const MAX_POLL_MS = 300_000;
/** An org asks for a longer delay only when a quota is exhausted. */
const MAX_BUSY_MS = 30_000;
/** Kept short, because the quota pause is what holds the task back. */
const PAUSED_RETRY_MS = 5_000;
const ZERO_USAGE = { promptTokens: 0, completionTokens: 0, costUsd: 0 } as const;
/** A signed answer of this size still fits into a record beside the answer itself. */
const MAX_ATTESTATION_CHARS = 64 * 1024;

/**
 * The workflow of a general that another org runs (W7): offers the task with what the policy shares at that moment,
 * then fetches the signed result. The task's name is derived from the event, the slot and the shared text, so offers
 * are idempotent.
 */
export function createBorrowingWorkflow(options: BorrowingOptions, parts: BorrowingParts) {
  return {
    begin: () => ({ step: 'offer', state: INITIAL_STATE }),
    decode: (state: unknown): OfferState | undefined => OfferStateSchema.safeParse(state).data,
    steps: {
      offer: (previous: OfferState, context: BorrowingContext) => sendOffer(previous, context, options, parts),
      fetch: (offered: OfferState, context: BorrowingContext) => fetchResult(offered, context, options, parts),
    },
  };
}

async function sendOffer(
  { lost }: OfferState,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<BorrowingTransition> {
  const { event, assignment, signal } = context;
  const { org, general } = options;
  // Work that ends with its connection would leave an orphaned task at the other org.
  if (assignment === undefined)
    throw new MeshError(
      'not-allowed',
      { who: 'a connection', action: `ask ${org}` },
      { fix: 'Send the event through an orchestrator, which can track a task of another org.' },
    );
  const attachment = await loadDiffAttachment({ org, general, event, signal }, parts);
  if ('leftOut' in attachment) return { end: toLeftOutResult(attachment) };
  // After the forge has answered, because the policy may have changed meanwhile.
  const shared = parts.policy.share(org, general, event);
  if (!shared.allowed) throw new MeshError('org-unshared', { org, reason: shared.reason }, { fix: shared.fix });
  const { diff, ...attached } = shared.diff === true ? attachment : {};
  const sent = diff === undefined ? shared.event : { ...shared.event, data: { ...shared.event.data, diff } };
  const digest = digestSharedEvent(sent);
  const task = deriveLentTaskId(assignment, digest);
  const offered = { task, event: digest, rule: shared.rule, publish: shared.publish === true, lost, ...attached };
  const terms = await loadTerms(assignment, parts);
  const proof = await signRequest({ iss: options.self, aud: org, task, general, event: digest }, parts);
  const request = { type: 'offer', task, general, ...terms, event: sent, ...proof } as const;
  const reply = await parts.border.ask(org, request, signal);
  if (reply.type === 'accepted' || reply.type === 'open') {
    const payload = { org, general, task, event: digest, rule: shared.rule };
    return { to: 'fetch', state: offered, actions: [{ type: 'shared-with-org', name: `offer-${task}`, payload }] };
  }
  return handleFinalReply(reply, offered, context, options, parts);
}

function toLeftOutResult({ leftOut, because }: { leftOut: string; because: string }): BorrowedResult {
  const summary = `Not reviewed: ${leftOut} excludes this pull request, because ${because}.`;
  const answer = { summary, findings: [], recommendations: [], confidence: 1 };
  return { answer, engine: 'offline-rules', usage: ZERO_USAGE, leftOut };
}

/** Signs the request, so that the other org can prove who asked. */
async function signRequest(claims: Omit<OfferClaims, 'iat'>, { credentials, runtime }: BorrowingParts) {
  const credential = credentials.own();
  if (credential === undefined) return {};
  const signed = await credentials.sign(OFFER_TYPE, { ...claims, iat: Math.floor(runtime.wall() / 1_000) });
  return { proof: createAttestation(signed, credential) };
}

/** The task's priority and deadline also apply at the other org. */
async function loadTerms({ eventId, slot }: { eventId: EventId; slot: SlotId }, parts: BorrowingParts) {
  const { distribution } = await loadEventHistory(eventId, parts);
  const plan = distribution?.slots.find((each) => each.slot === slot);
  const priority = parsePriority(plan?.priority ?? distribution?.priority ?? 'normal');
  const now = timestamp(parts.runtime);
  return { priority, deadline: computeOfferDeadline(distribution?.deadline ?? now + DAY_MS, now) };
}

async function fetchResult(
  offered: OfferState,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<BorrowingTransition> {
  const { assignment, signal } = context;
  const { runtime, border, undecided } = parts;
  const { org } = options;
  const request: BorderRequest = { type: 'result', task: offered.task };
  const requestedAt = runtime.monotonic();
  const reply = await border.ask(org, request, signal);
  if (reply.type === 'open' && reply.state === 'waiting' && assignment !== undefined) {
    undecided.add(assignment, { org, task: offered.task });
    return { wait: 'partner' };
  }
  if (reply.type === 'open' || reply.type === 'accepted') {
    await sleep(runtime, Math.max(0, MIN_POLL_MS - (runtime.monotonic() - requestedAt)), signal);
    return { to: 'fetch', state: offered, skipCheckpoint: true };
  }
  // The other org has lost the task, for instance with its disk. Offers it again with exponential backoff.
  if (reply.type === 'refused' && !reply.final) {
    await sleep(runtime, exponentialBackoff(offered.lost, MIN_POLL_MS, MAX_POLL_MS), signal);
    return { to: 'offer', state: { ...offered, lost: offered.lost + 1 }, skipCheckpoint: true };
  }
  return handleFinalReply(reply, offered, context, options, parts);
}

/** @throws MeshError `org-busy`, `org-refused`, `org-denied`, `org-result-invalid` */
async function handleFinalReply(
  reply: BorderReply,
  offered: OfferState,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<BorrowingTransition> {
  const { org } = options;
  switch (reply.type) {
    case 'done': {
      const answered = await verifyResult(reply, offered, context, options, parts);
      const { event, signal } = context;
      const result = { ...answered, ...describeReading(answered, event, offered) };
      const published = { org, general: options.general, event, head: offered.head, result, signal };
      const review = offered.publish ? await buildReviewNote(published, parts) : undefined;
      const { caveats, otherFiles } = (result.read === 'model' && offered.masked) || {};
      return { end: { ...result, caveats, review: review && { ...review, otherFiles } } };
    }
    case 'busy': {
      const { retryAfterMs: ms, reason = 'no capacity', limits } = reply;
      const pauses = ms > MAX_BUSY_MS ? parts.pauses : undefined;
      pauses?.pause(org, { ms, reason, limits });
      const retryAt = parts.runtime.wall() + (pauses === undefined ? Math.min(ms, DAY_MS) : PAUSED_RETRY_MS);
      throw new MeshError('org-busy', { org, reason }, { retryAt });
    }
    case 'refused':
      if (reply.ended) await cancelTask(context, describeDeparture(org), parts);
      if (reply.denied) throw new MeshError('org-denied', { org, reason: reply.reason });
      throw new MeshError(reply.final ? 'org-refused' : 'org-busy', { org, reason: reply.reason });
    case 'failed':
      throw new MeshError(
        'org-refused',
        { org, reason: reply.reason },
        { fix: `Ask the operators of ${org} why the task failed, then run \`mindmesh dlq retry EVENT\`.` },
      );
    case 'accepted':
    case 'open':
    case 'generals':
    case 'code':
      throw new MeshError('org-result-invalid', { org, problem: `unexpected response type ${reply.type}` });
  }
}

/** A dead letter would ask for a retry that cannot succeed. */
async function cancelTask({ assignment }: BorrowingContext, by: string, parts: BorrowingParts): Promise<void> {
  if (assignment === undefined) return;
  const open = selectTasksForOrder(await loadEventHistory(assignment.eventId, parts), 'cancel');
  const task = open.find(({ slot }) => slot === assignment.slot);
  const records = task ? buildOrderRecords(task, { order: 'cancel', by, at: timestamp(parts.runtime) }) : [];
  await Promise.all(records.map((record) => parts.journal.append(record)));
}

async function verifyResult(
  reply: Extract<BorderReply, { type: 'done' }>,
  offered: OfferState,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<BorrowedResult> {
  const { signed, peer, credential } = reply;
  const { credentials, redact } = parts;
  const { org } = options;
  const signer = await credentials.check(credential, peer).catch((error: unknown) => {
    // Retryable: another credential or a corrected clock can fix this.
    throw hasCode(error, 'credential-refused')
      ? new MeshError(
          'org-busy',
          { org, reason: error.message },
          { fix: `The task is retried. If this persists, ask ${org} to renew its credential, and check the clocks.` },
        )
      : error;
  });
  if (signer.org !== org) throw invalidResultError(org, `it was signed by a node of ${signer.org}`);
  const claims = await credentials.open(signed, RESULT_TYPE, peer);
  const parsed = parseResult(claims);
  if (!parsed.success) throw invalidResultError(org, 'it is malformed');
  const result = parsed.data;
  const problem = findMismatch(result, offered, options);
  if (problem !== undefined) throw invalidResultError(org, problem);
  const { cluster, usage, engine, model, agent, answer } = result;
  const proof = signed.length > MAX_ATTESTATION_CHARS ? {} : { proof: createAttestation(signed, credential) };
  const run = await storePatch(reply.patch, result, context, parts);
  const lentBy: LentBy = {
    org,
    cluster,
    peer,
    task: offered.task,
    rule: offered.rule,
    usage,
    run,
    ...proof,
  };
  const incomplete = combineGaps(offered.gap, result.incomplete);
  return { answer: sanitizeAnswer(answer, redact), engine, model, agent, usage: ZERO_USAGE, lentBy, incomplete };
}

/**
 * Stores the patch of a coding agent like that of a local run, so that people find it in the same way. It is data:
 * nothing here applies it.
 */
async function storePatch(
  patch: string | undefined,
  { iss: org, patch: signed }: BorderResult,
  { assignment }: BorrowingContext,
  { blobs, journal, tables, runtime }: BorrowingParts,
): Promise<RunId | undefined> {
  if (signed === undefined || assignment === undefined || blobs === undefined) return undefined;
  const bytes = Buffer.from(patch ?? '', 'base64');
  if (computeBlobName(bytes) !== signed) throw invalidResultError(org, 'the patch does not match the signature');
  const { eventId, slot } = assignment;
  const attempt = (getRow(tables, 'runs', tableKey(eventId, slot))?.attempt ?? 0) + 1;
  const blob = await blobs.keep(bytes, eventId);
  const common = { at: timestamp(runtime), eventId, slot, attempt } as const;
  await journal.append({ ...common, type: 'run-ended', outcome: 'done', patch: blob });
  return deriveRunId(eventId, slot);
}

/** Only a model reads a shared diff, and `head` is set only if one was sent. */
function describeReading({ incomplete, ...by }: BorrowedResult, { data }: MeshEvent, { head }: OfferState) {
  if (data.pullRequest === undefined && data.issue?.isPullRequest !== true) return {};
  const isRead = head !== undefined && getAnswerer(by).decidesCheck && incomplete?.state !== 'not-done';
  return { read: isRead ? 'model' : 'nothing' } as const;
}

function invalidResultError(org: string, problem: string): MeshError {
  return new MeshError('org-result-invalid', { org, problem });
}

/** Returns why a result does not match the request. */
function findMismatch(
  result: BorderResult,
  { task, event }: OfferState,
  options: BorrowingOptions,
): string | undefined {
  const expected = { iss: options.org, aud: options.self, task, event, general: options.general };
  const wrong = (Object.keys(expected) as (keyof typeof expected)[]).find((name) => result[name] !== expected[name]);
  return wrong && `the field ${wrong} is ${result[wrong]} instead of ${expected[wrong]}`;
}

/**
 * Treats the answer like model output and as untrusted text: masks secrets, removes invisible content, then truncates.
 * Labels and settled remarks are dropped, because they act on a repository.
 */
function sanitizeAnswer({ labels: _labels, settled: _settled, ...answer }: Answer, redact: Redact): Answer {
  return fitAnswer(cleanJson(redactJson(answer, redact)).value as Answer);
}
