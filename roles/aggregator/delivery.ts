import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';
import { isObject, type JsonObject } from '#lib/json.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import { type ErrorCode, errorMessage, type Facts, MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isForm } from '#protocols/events/media-type.ts';
import type { Delivery, DeliveryOptions, DeliveryRefusal, DeliveryRequest } from '../ports/ingest.ts';
import { hashAct } from './github/act-hash.ts';
import { parseFormPayload } from './github/form-payload.ts';
import { NORMALIZERS } from './normalize.ts';
import { type DeliveryIdentity, PING } from './sender.ts';
import { SENDERS } from './senders.ts';

type EventDelivery = Extract<Delivery, { status: 'event' }>;

/** A parser's message is truncated to this length, because it quotes the body. */
const MAX_PROBLEM_CHARACTERS = 160;
/** `Buffer.toString` and `TextDecoder` first copy a body that is in shared memory. */
const UTF8 = new StringDecoder('utf8');

/**
 * Turns a request into a delivery: verifies its signature, and only then reads it. Pure and synchronous, with plain
 * values in and out, so that it can run in a worker thread. Never throws, whatever a sender sends.
 */
export function readDelivery(request: DeliveryRequest, options: DeliveryOptions): Delivery {
  const { verify, identify } = SENDERS[request.source];
  const verification = verify(request, options.secrets);
  if (verification.status === 'missing') return refuse('signature-missing', {});
  if (verification.status === 'wrong') return refuse('signature-wrong', {});
  // The signature covers the form, but the JSON in it is what is read and kept.
  const body = isForm(request.headers['content-type'] ?? '') ? parseFormPayload(request.body) : request.body;
  if (body === undefined) return refuse('body-not-json', { problem: 'the form has no `payload` field' });
  const payload = readBody(body);
  if (typeof payload === 'string') return refuse('body-not-json', { problem: payload });
  const identity = identify(request, payload);
  if (typeof identity === 'string') return refuse('header-missing', { header: identity });
  if (identity.event === PING) return { status: 'ping' };
  return normalize({ ...request, body }, options, { ...identity, payload, mac: verification.mac });
}

interface VerifiedDelivery extends DeliveryIdentity {
  readonly payload: JsonObject;
  readonly mac: string;
}

function normalize(request: DeliveryRequest, options: DeliveryOptions, verified: VerifiedDelivery): Delivery {
  const { event, id, payload, mac } = verified;
  try {
    const normalized = NORMALIZERS[request.source](event, id, payload, {
      org: options.org,
      host: options.host,
      siteUrl: options.siteUrl,
      receivedAt: request.receivedAt,
      isDelivery: true,
    });
    if (normalized.status !== 'event') return normalized;
    const { repeats, alerts, partial } = normalized;
    const dedupKey = repeats ? `${mac} ${id}` : mac;
    const act = request.source === 'github' && !repeats && { act: hashAct(event, request.body, payload) };
    return {
      ...attachFullBody(normalized.event, request.body),
      status: 'event',
      mac: dedupKey,
      ...act,
      ...(alerts && { alerts, notification: request.body }),
      ...(partial && { partial }),
    };
  } catch (error) {
    if (error instanceof MeshError) return { status: 'refused', code: error.code, facts: error.facts };
    throw error;
  }
}

/** Keeps the full body of a truncated event, so that the missing parts can be read there. */
export function attachFullBody(event: MeshEvent, body: Uint8Array): Pick<EventDelivery, 'event' | 'whole'> {
  if (event.data.truncated === undefined) return { event };
  return { event: { ...event, dataref: computeBlobName(body) }, whole: body };
}

/** Returns the parsed object, or the reason why the body is invalid. */
function readBody(body: Uint8Array): JsonObject | string {
  // A decoder would silently replace invalid UTF-8, and the text read would differ from the text signed.
  if (!isUtf8(body)) return 'invalid UTF-8';
  try {
    const json: unknown = JSON.parse(UTF8.end(body));
    return isObject(json) ? json : 'expected an object';
  } catch (error) {
    return errorMessage(error).slice(0, MAX_PROBLEM_CHARACTERS);
  }
}

function refuse<C extends ErrorCode>(code: C, facts: Facts<C>): DeliveryRefusal {
  return { status: 'refused', code, facts };
}
