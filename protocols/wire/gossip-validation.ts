import { parseJson } from '#lib/json.ts';
import { createParser, type ParseResult } from '../compiled-parser.ts';
import { LIMITS, TOPICS, type Topic, WIRE_VERSION } from '../names.ts';
import { type Presence, PresenceSchema } from '../presence.ts';
import { type HeadsMessage, HeadsSchema } from './log-sync.ts';

/**
 * Result of validating a gossip message. Only messages that an honest peer cannot send are rejected. Other useless ones
 * are ignored, because otherwise a rolling upgrade would ban half of the mesh (T5).
 */
export type GossipVerdict<T> =
  | { readonly verdict: 'accept'; readonly message: T }
  | { readonly verdict: 'ignore' | 'reject'; readonly reason: string };

export interface GossipMessages {
  [TOPICS.heads]: HeadsMessage;
  [TOPICS.presence]: Presence;
}

const PARSERS: { readonly [T in Topic]: (json: unknown) => ParseResult<GossipMessages[T]> } = {
  [TOPICS.heads]: createParser(HeadsSchema),
  [TOPICS.presence]: createParser(PresenceSchema),
};

/** @param from author of the message, whose signature gossipsub has checked */
export function validateGossip<T extends Topic>(
  topic: T,
  from: string,
  bytes: Uint8Array,
): GossipVerdict<GossipMessages[T]> {
  if (bytes.length > LIMITS.gossipBytes) return { verdict: 'reject', reason: 'the message exceeds the size limit' };
  const json = parseJson(Buffer.from(bytes).toString('utf8'));
  if (json === undefined) return { verdict: 'reject', reason: 'the message is not JSON' };
  const version = readVersion(json);
  if (version === undefined) return { verdict: 'reject', reason: 'the message has no version' };
  if (version > WIRE_VERSION) return { verdict: 'ignore', reason: `unsupported version ${version}` };
  const parsed = PARSERS[topic](json);
  if (!parsed.success) return { verdict: 'reject', reason: 'the message does not match its schema' };
  if ('card' in parsed.data && parsed.data.card.peer !== from) {
    return { verdict: 'reject', reason: 'the node announcement belongs to another peer' };
  }
  return { verdict: 'accept', message: parsed.data };
}

function readVersion(json: unknown): number | undefined {
  if (typeof json !== 'object' || json === null || !('v' in json)) return undefined;
  return typeof json.v === 'number' ? json.v : undefined;
}
