import type * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import { asObject } from '#lib/json.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest, type PeerId } from '#protocols/ids.ts';
import {
  type BorderResult,
  BorderResultSchema,
  OFFER_TYPE,
  OfferClaimsSchema,
  RESULT_TYPE,
} from '#protocols/orgs/border.ts';
import type { Attestation, ExpectedSigner } from '#protocols/orgs/proof.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';

/** Returns what a node of another org signed earlier, or why the signature proves nothing. */
export type AttestationOpener = (
  proof: Attestation,
  expected: ExpectedSigner,
) => Promise<{ readonly claims: unknown } | string>;

export interface LentCheck {
  readonly what: 'answer' | 'request';
  readonly org: string;
  readonly peer: PeerId;
  /** Absent if the signature is valid. */
  readonly problem?: string;
}

type DoneRecord = Extract<MeshRecord, { readonly type: 'done' }>;

/** Masks of secrets, like `[a GitHub token]`, and the ellipsis of a truncated text. */
const ALTERATION = /\[[^[\]\n]{3,80}\]|…$/;

/** Checks the signed answer of another org in a record; undefined if this org did the work. */
export async function proveAnswer(
  record: DoneRecord,
  self: string,
  open: AttestationOpener,
): Promise<LentCheck | undefined> {
  const { lentBy, answer } = record.result;
  if (lentBy === undefined) return undefined;
  const { org, peer, task, proof, usage } = lentBy;
  const base = { what: 'answer', org, peer } as const;
  if (proof === undefined) return { ...base, problem: 'the signed answer was too long to store' };
  const expected = { type: RESULT_TYPE, org, peer, at: record.at };
  const claims = await openClaims(BorderResultSchema, proof, expected, open);
  const problem = typeof claims === 'string' ? claims : findMismatch(claims, { iss: org, aud: self, task });
  if (problem !== undefined || typeof claims === 'string') return { ...base, problem: problem ?? '' };
  const mismatch = findEventMismatch(claims, record);
  if (mismatch !== undefined) return { ...base, problem: mismatch };
  const isSame = isSameAnswer(answer, cleanJson(claims.answer).value) && isSameAnswer(usage, claims.usage);
  return isSame ? base : { ...base, problem: `${org} signed an answer that differs from the recorded one` };
}

/** The name of a task is derived from the event, the slot and the shared text. */
function findEventMismatch({ event, task }: BorderResult, { eventId, slot }: DoneRecord): string | undefined {
  return computeDigest([eventId, slot, event], 32) === task ? undefined : 'the signed answer belongs to another event';
}

/** Checks the signed request of another org in an event; undefined for an event without one. */
export async function proveRequest(
  { data: { lentTo } }: MeshEvent,
  at: number,
  self: string,
  open: AttestationOpener,
): Promise<LentCheck | undefined> {
  if (lentTo?.peer === undefined || lentTo.proof === undefined) return undefined;
  const { org, peer, proof, task, general, event } = lentTo;
  const claims = await openClaims(OfferClaimsSchema, proof, { type: OFFER_TYPE, org, peer, at }, open);
  const problem =
    typeof claims === 'string' ? claims : findMismatch(claims, { iss: org, aud: self, task, general, event });
  return { what: 'request', org, peer, problem };
}

async function openClaims<T extends z.ZodType>(
  schema: T,
  proof: Attestation,
  expected: ExpectedSigner,
  open: AttestationOpener,
): Promise<z.output<T> | string> {
  const signed = await open(proof, expected);
  if (typeof signed === 'string') return signed;
  const parsed = schema.safeParse(signed.claims);
  return parsed.success ? parsed.data : 'the signed claims are malformed';
}

function findMismatch(claims: JsonObject, expected: Readonly<Record<string, string>>): string | undefined {
  const wrong = Object.keys(expected).find((name) => claims[name] !== expected[name]);
  return wrong && `the signed ${wrong} is ${claims[wrong]} instead of ${expected[wrong]}`;
}

/**
 * Whether a recorded answer matches the signed one. Secrets may be masked and long texts truncated, as they are before
 * an answer is recorded.
 */
export function isSameAnswer(recorded: unknown, signed: unknown): boolean {
  if (typeof recorded === 'string') return typeof signed === 'string' && isSameText(recorded, signed);
  if (Array.isArray(recorded)) {
    return Array.isArray(signed) && recorded.every((each, at) => isSameAnswer(each, signed[at]));
  }
  if (typeof recorded !== 'object' || recorded === null) return recorded === signed;
  return Object.entries(recorded).every(
    ([name, each]) => ALTERATION.test(name) || isSameAnswer(each, asObject(signed)[name]),
  );
}

/** Every piece between two changes has to be in the signed text, in the same order. */
function isSameText(recorded: string, signed: string): boolean {
  const pieces = recorded.split(ALTERATION);
  if (pieces.length === 1) return recorded === signed || lacksOnlyTags(recorded, signed);
  let from = 0;
  return pieces.every((piece) => {
    const at = signed.indexOf(piece, from);
    from = at + piece.length;
    return at !== -1;
  });
}

/** compat: 0.3.0 also removed tags from code in lists, quotes and indented blocks. */
function lacksOnlyTags(recorded: string, signed: string): boolean {
  let at = 0;
  for (const [index, piece] of signed.split(/(<[A-Za-z/!][^<>]*>)/).entries()) {
    if (recorded.startsWith(piece, at)) at += piece.length;
    else if (index % 2 === 0) return false;
  }
  return at === recorded.length;
}
