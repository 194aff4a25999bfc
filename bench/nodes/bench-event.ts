import { randomBytes } from 'node:crypto';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId, type EventId } from '../../protocols/ids.ts';
import { encodeRecord } from '../../protocols/records/encode-record.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { withVersion } from '../../protocols/records/version.ts';

export type EventRecord = Extract<MeshRecord, { type: 'event' }>;

export interface BenchEventOptions {
  /** Must be unique. */
  readonly name: string;
  /** Size of the encoded record. */
  readonly bytes: number;
  readonly isRandom?: boolean;
}

/**
 * Returns an event that is cheap to evaluate, padded to the given size. Each event has its own subject, because events
 * with the same subject are processed in order and would wait for each other.
 */
export function benchEvent({ name, bytes, isRandom }: BenchEventOptions): EventRecord {
  const filling = fillingFor(name, bytes);
  return recordOf(name, isRandom ? randomBytes(filling.length >> 1).toString('hex') : filling);
}

export function benchEventId(name: string): EventId {
  return buildEventId('bench', name);
}

/** Padding by length of the name, so that creating an event costs little compared to what is measured. */
const fillings = new Map<string, string>();

function fillingFor(name: string, bytes: number): string {
  const key = `${name.length} ${bytes}`;
  const known = fillings.get(key);
  if (known !== undefined) return known;
  const filling = 'x'.repeat(Math.max(0, bytes - encodeRecord(recordOf(name, '')).length));
  fillings.set(key, filling);
  return filling;
}

function recordOf(name: string, filling: string): EventRecord {
  const id = benchEventId(name);
  const event: MeshEvent = {
    specversion: '1.0',
    id,
    source: 'https://example.com/bench',
    type: 'com.github.watch.started',
    subject: `bench/app#${name}`,
    time: '2026-01-01T00:00:00Z',
    datacontenttype: 'application/json',
    kind: 'other',
    org: 'dev',
    repository: 'bench/app',
    actor: 'bench',
    actortype: 'user',
    authorassociation: 'MEMBER',
    hops: 0,
    correlationid: id,
    data: { facts: { filling } },
  };
  return withVersion({ type: 'event', at: Date.now(), event });
}
