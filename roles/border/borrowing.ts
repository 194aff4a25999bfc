import * as z from 'zod';
import { blobNameOf } from '../../protocols/blob-name.ts';
import {
  type BorderReply,
  type BorderRequest,
  type BorderResult,
  BorderResultSchema,
  digestOfShared,
  OFFER_TYPE,
  type OfferClaims,
  RESULT_TYPE,
} from '../../protocols/border.ts';
import { compiled } from '../../protocols/compiled.ts';
import { hasCode, MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import { generalKind } from '../../protocols/generals.ts';
import type { EventId, SlotId } from '../../protocols/ids.ts';
import { lentTaskOf } from '../../protocols/lent-work.ts';
import { MAX_HOPS } from '../../protocols/marker.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import { proofOf } from '../../protocols/proof.ts';
import type { Answer, LentBy, Result, ReviewNote } from '../../protocols/result.ts';
import { type RunId, runIdOf } from '../../protocols/run.ts';
import { DAY_MS, timestamp } from '../../protocols/time.ts';
import { fitAnswer } from '../policy/fit-answer.ts';
import { priorityOf } from '../policy/priority.ts';
import type { Blobs } from '../ports/blobs.ts';
import type { Border } from '../ports/border.ts';
import type { Credentials } from '../ports/credentials.ts';
import type { Journal } from '../ports/journal.ts';
import type { OrgPolicy } from '../ports/org-policy.ts';
import { pause } from '../ports/pause.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { loadStory } from '../replica/queries/event-histories.ts';
import { getRow } from '../replica/tables/rows.ts';
import { cleanJson } from '../text/markdown/untrusted.ts';
import { type Redact, redactJson } from '../text/secrets/redact.ts';
import type { Undecided } from './undecided.ts';

export interface BorrowingOptions {
  /** This org. */
  readonly self: string;
  /** The org whose general does the work. */
  readonly org: string;
  /** Name of the general there. */
  readonly general: string;
}

export interface BorrowingParts {
  readonly policy: Pick<OrgPolicy, 'share'>;
  readonly border: Pick<Border, 'ask'>;
  readonly credentials: Pick<Credentials, 'own' | 'sign' | 'check' | 'open'>;
  readonly undecided: Undecided;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'after'>;
  readonly redact: Redact;
  /** Keeps patches. Absent: they are dropped. */
  readonly blobs?: Pick<Blobs, 'keep'>;
}

/** The part of a task's context that matters here. */
export interface BorrowingContext {
  readonly event: MeshEvent;
  /** Absent if a client waits on a connection. */
  readonly assignment?: { readonly eventId: EventId; readonly slot: SlotId };
  readonly signal: AbortSignal;
}

/** What the other org was asked. Kept in the session, so that a restart asks for the result of the same task. */
export const OfferedSchema = z.object({
  task: z.string(),
  event: z.string(),
  rule: z.string(),
  /** Whether the pull request shows the findings. */
  publish: z.boolean().default(false),
  /** How often the other org did not know the task. */
  lost: z.int().nonnegative().default(0),
});
type Offered = z.infer<typeof OfferedSchema>;

const parseResult = compiled(BorderResultSchema);

type Answered = Pick<Result, 'answer' | 'engine' | 'model' | 'agent' | 'usage' | 'lentBy' | 'review'>;
type Next =
  | { readonly end: Answered }
  | { readonly wait: 'partner' }
  | {
      readonly to: 'offer' | 'fetch';
      readonly state: Offered;
      readonly isCheap?: boolean;
      readonly actions?: readonly { type: string; name: string; payload: Record<string, unknown> }[];
    };

const NOTHING_OFFERED: Offered = { task: '', event: '', rule: '', publish: false, lost: 0 };
/** The other org answers only after up to 30 s while the task runs. One that answers earlier is not asked more often. */
const LEAST_POLL_MS = 1_000;
const MOST_POLL_MS = 300_000;
/** A signed answer of this size still fits into a record beside the answer itself. */
const PROOF_CHARS = 64 * 1024;

/**
 * The workflow of a general that another org runs (W7): offers the task with what the policy shares at that moment, then
 * fetches the signed result. The name of the task follows from the event, the slot and the shared text, so a repeated
 * offer is the same task there.
 */
export function borrowing(options: BorrowingOptions, parts: BorrowingParts) {
  return {
    begin: () => ({ step: 'offer', state: NOTHING_OFFERED }),
    decode: (state: unknown): Offered | undefined => OfferedSchema.safeParse(state).data,
    steps: {
      offer: (before: Offered, context: BorrowingContext) => offer(before, context, options, parts),
      fetch: (offered: Offered, context: BorrowingContext) => fetchResult(offered, context, options, parts),
    },
  };
}

async function offer(
  { lost }: Offered,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<Next> {
  const { event, assignment, signal } = context;
  const { org, general } = options;
  // Work that ends with its connection would leave the task behind at the other org.
  if (assignment === undefined) throw new MeshError('not-allowed', { who: 'a connection', action: `ask ${org}` });
  const shared = parts.policy.share(org, general, event);
  if (!shared.allowed) throw new MeshError('org-unshared', { org, reason: shared.reason }, { fix: shared.fix });
  const digest = digestOfShared(shared.event);
  const task = lentTaskOf(assignment, digest);
  const offered = { task, event: digest, rule: shared.rule, publish: shared.publish === true, lost };
  const terms = await termsOf(assignment, parts);
  const proof = await signedRequest({ iss: options.self, aud: org, task, general, event: digest }, parts);
  const request = { type: 'offer', task, general, ...terms, event: shared.event, ...proof } as const;
  const reply = await parts.border.ask(org, request, signal);
  if (reply.type === 'accepted' || reply.type === 'open') {
    const payload = { org, general, task, event: digest, rule: shared.rule };
    return { to: 'fetch', state: offered, actions: [{ type: 'shared-with-org', name: `offer-${task}`, payload }] };
  }
  return concluded(reply, offered, context, options, parts);
}

/** Signs the request, so that the other org can prove who asked. */
async function signedRequest(about: Omit<OfferClaims, 'iat'>, { credentials, runtime }: BorrowingParts) {
  const credential = credentials.own();
  if (credential === undefined) return {};
  const signed = await credentials.sign(OFFER_TYPE, { ...about, iat: Math.floor(runtime.wall() / 1_000) });
  return { proof: proofOf(signed, credential) };
}

/** Priority and deadline of the task here also hold there. */
async function termsOf({ eventId, slot }: { eventId: EventId; slot: SlotId }, parts: BorrowingParts) {
  const { distribution } = await loadStory(eventId, parts);
  const plan = distribution?.slots.find((each) => each.slot === slot);
  const priority = priorityOf(plan?.priority ?? distribution?.priority ?? 'normal');
  return { priority, deadline: distribution?.deadline ?? timestamp(parts.runtime) + DAY_MS };
}

async function fetchResult(
  offered: Offered,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<Next> {
  const { assignment, signal } = context;
  const { runtime, border, undecided } = parts;
  const { org } = options;
  const request: BorderRequest = { type: 'result', task: offered.task };
  const askedAt = runtime.monotonic();
  const reply = await border.ask(org, request, signal);
  if (reply.type === 'open' && reply.state === 'waiting' && assignment !== undefined) {
    undecided.add(assignment, { org, task: offered.task });
    return { wait: 'partner' };
  }
  if (reply.type === 'open' || reply.type === 'accepted') {
    await pause(runtime, LEAST_POLL_MS - (runtime.monotonic() - askedAt), signal);
    return { to: 'fetch', state: offered, isCheap: true };
  }
  // The other org has lost the task, for instance with its disk. One that always does so is seldom asked.
  if (reply.type === 'refused' && !reply.final) {
    await pause(runtime, Math.min(MOST_POLL_MS, LEAST_POLL_MS * 2 ** offered.lost), signal);
    return { to: 'offer', state: { ...offered, lost: offered.lost + 1 }, isCheap: true };
  }
  return concluded(reply, offered, context, options, parts);
}

/** @throws MeshError `org-busy`, `org-refused`, `org-result-invalid` */
async function concluded(
  reply: BorderReply,
  offered: Offered,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<Next> {
  const { org } = options;
  switch (reply.type) {
    case 'done': {
      const answered = await answerOf(reply, offered, context, options, parts);
      return { end: { ...answered, ...noteOf(context.event, offered, options) } };
    }
    case 'busy': {
      const retryAt = parts.runtime.wall() + Math.min(reply.retryAfterMs, DAY_MS);
      throw new MeshError('org-busy', { org, reason: reply.reason ?? 'it is busy' }, { retryAt });
    }
    case 'refused':
      throw new MeshError(reply.final ? 'org-refused' : 'org-busy', { org, reason: reply.reason });
    case 'failed':
      throw new MeshError('org-refused', { org, reason: reply.reason });
    case 'accepted':
    case 'open':
    case 'generals':
    case 'code':
      throw new MeshError('org-result-invalid', { org, problem: `it answered ${reply.type}` });
  }
}

async function answerOf(
  reply: Extract<BorderReply, { type: 'done' }>,
  offered: Offered,
  context: BorrowingContext,
  options: BorrowingOptions,
  parts: BorrowingParts,
): Promise<Answered> {
  const { signed, peer, credential } = reply;
  const { credentials, redact } = parts;
  const { org } = options;
  const signer = await credentials.check(credential, peer).catch((error: unknown) => {
    // Another credential, or a clock that is corrected, can change this.
    throw hasCode(error, 'credential-refused') ? new MeshError('org-busy', { org, reason: error.message }) : error;
  });
  if (signer.org !== org) throw invalid(org, `a node of ${signer.org} signed it`);
  const claims = await credentials.open(signed, RESULT_TYPE, peer);
  const read = parseResult(claims);
  if (!read.success) throw invalid(org, 'it has no known form');
  const result = read.data;
  const problem = mismatchOf(result, offered, options);
  if (problem !== undefined) throw invalid(org, problem);
  const { cluster, usage, engine, model, agent, answer } = result;
  const proof = signed.length > PROOF_CHARS ? {} : { proof: proofOf(signed, credential) };
  const run = await keepPatch(reply.patch, result, context, parts);
  const lentBy: LentBy = {
    org,
    cluster,
    peer,
    task: offered.task,
    rule: offered.rule,
    usage,
    ...(run && { run }),
    ...proof,
  };
  const free = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
  const by = { engine, ...(model !== undefined && { model }), ...(agent !== undefined && { agent }) };
  return { answer: ownForm(answer, redact), ...by, usage: free, lentBy };
}

/**
 * Keeps the patch of a coding agent like that of a run here, so that people find it in the same way. It is data: nothing
 * here applies it.
 */
async function keepPatch(
  patch: string | undefined,
  { iss: org, patch: signed }: BorderResult,
  { assignment }: BorrowingContext,
  { blobs, journal, tables, runtime }: BorrowingParts,
): Promise<RunId | undefined> {
  if (signed === undefined || assignment === undefined || blobs === undefined) return undefined;
  const bytes = Buffer.from(patch ?? '', 'base64');
  if (blobNameOf(bytes) !== signed) throw invalid(org, 'its patch is not the one that was signed');
  const { eventId, slot } = assignment;
  const attempt = (getRow(tables, 'runs', tableKey(eventId, slot))?.attempt ?? 0) + 1;
  const kept = await blobs.keep(bytes, eventId);
  const about = { v: WIRE_VERSION, at: timestamp(runtime), eventId, slot, attempt } as const;
  await journal.append({ ...about, type: 'run-ended', outcome: 'done', patch: kept });
  return runIdOf(eventId, slot);
}

/**
 * Returns what the node that writes at pull requests for all generals needs to show the findings. They are never put on
 * lines and never request changes, because another org wrote them.
 */
function noteOf({ hops, data }: MeshEvent, { publish }: Offered, { org, general }: BorrowingOptions) {
  const { state, head } = data.pullRequest ?? {};
  if (!publish || head === undefined || state !== 'open' || hops + 1 > MAX_HOPS) return {};
  const title = `${generalKind(general)?.title ?? general} at ${org}`;
  const review: ReviewNote = { title, head: head.sha, least: 'low', onLines: false };
  return { review };
}

function invalid(org: string, problem: string): MeshError {
  return new MeshError('org-result-invalid', { org, problem });
}

/** Returns why a result does not answer what was asked. */
function mismatchOf(result: BorderResult, { task, event }: Offered, options: BorrowingOptions): string | undefined {
  const wanted = { iss: options.org, aud: options.self, task, event, general: options.general };
  const wrong = (Object.keys(wanted) as (keyof typeof wanted)[]).find((name) => result[name] !== wanted[name]);
  return wrong && `its ${wrong} is ${result[wrong]} instead of ${wanted[wrong]}`;
}

/**
 * Treats the answer like that of an own model, and like a stranger's text: masks secrets, then removes what people do
 * not see, then cuts texts. Labels and settled remarks are left
 * out, because they act on a repository.
 */
function ownForm({ labels: _labels, settled: _settled, ...answer }: Answer, redact: Redact): Answer {
  return fitAnswer(cleanJson(redactJson(answer, redact)).value as Answer);
}
