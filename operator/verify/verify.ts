import type { VerifiedPart, VerifyQuery, VerifyView } from '#protocols/api/audit.ts';
import { MeshError } from '#protocols/errors.ts';
import { type EventId, type LogId, logKey, type PeerId, SlotIdSchema } from '#protocols/ids.ts';
import type { SignedHead } from '#protocols/records/log-chain.ts';
import { decodeRecord } from '#protocols/records/record.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Disk } from '#roles/ports/store/disk.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getKeptCopies } from '#roles/replica/tables/kept.ts';
import { listRecordRefs, type RecordRef } from '#roles/replica/tables/record-positions.ts';
import { decodeRows, eachPage, getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { findEvent } from '../queries.ts';
import { type AttestationOpener, type LentCheck, proveAnswer, proveRequest } from './lent-proofs.ts';
import { type ProveRecordsParts, proveRecords, type RecordCheck } from './prove-records.ts';

export interface VerifyParts {
  /** This org. */
  readonly org: string;
  readonly disk: Pick<Disk, 'read' | 'headAt' | 'floors'>;
  readonly tables: Tables;
  /** Whether the head is signed by the node that writes the log. */
  readonly isSigned: (head: SignedHead) => boolean;
  readonly openAttestation: AttestationOpener;
}

/** Kinds that are counted separately. */
const PARTNER_KINDS: ReadonlySet<string> = new Set(['answer', 'request']);

/** Events whose records are checked together. */
const PAGE_SIZE = 100;

/**
 * Checks what this node has stored about one event, or about all events of a time range: whether each record is what its
 * node signed, and whether other orgs signed their answers and requests.
 * @param now wall-clock milliseconds
 * @throws MeshError `not-found`
 */
export async function verifyStored({ event, since, now }: VerifyQuery & { now: number }, parts: VerifyParts) {
  const floors = new Map((await parts.disk.floors()).map((floor) => [logKey(floor), floor]));
  const checkParts = { ...parts, floors };
  if (event !== undefined) {
    const id = await findEvent(event, parts.tables);
    if (id === undefined) throw new MeshError('not-found', { what: 'event', id: event });
    const checked = await verifyEvents([id], checkParts);
    return buildVerifyView(1, checked.sort(byTime), parts);
  }
  const from = Math.max(0, since ?? now - DAY_MS);
  const summary = createSummary();
  let events = 0;
  for await (const page of eachPage(parts.tables, 'events', { limit: PAGE_SIZE })) {
    const lines = decodeRows('events', page);
    const recent = lines.flatMap(([, { eventId, at }]) => (at >= from ? [eventId] : []));
    events += recent.length;
    for (const part of await verifyEvents(recent, checkParts)) summary.add(part);
    if (recent.length < lines.length) break;
  }
  return { ...(await buildVerifyView(events, summary.parts(), parts)), since: from };
}

/** Dropped records have no time, and sort first because they are the oldest. */
function byTime(a: VerifiedPart, b: VerifiedPart): number {
  return (a.at ?? 0) - (b.at ?? 0);
}

async function buildVerifyView(
  events: number,
  parts: readonly VerifiedPart[],
  { tables }: VerifyParts,
): Promise<VerifyView> {
  const cards = new Map((await rangeRows(tables, 'cards')).map(([, { card }]) => [card.peer, card.name]));
  const named = parts.map(({ signer, ...part }) => {
    const name = cards.get(signer.peer);
    return { ...part, signer: { ...signer, name } };
  });
  return { holds: parts.every(({ state }) => state === 'verified'), events, parts: named };
}

type CheckParts = VerifyParts & ProveRecordsParts;
type LocatedRecord = RecordRef & { readonly eventId: EventId };

async function verifyEvents(ids: readonly EventId[], parts: CheckParts): Promise<VerifiedPart[]> {
  const logs = new Map<string, Map<number, LocatedRecord>>();
  for (const eventId of ids) {
    for (const original of listRecordRefs(eventId, parts.tables)) {
      // A copy that the same node signed proves as much as the original.
      const copy = getKeptCopies(original.position, parts.tables).findLast(
        ({ origin }) => origin === original.position.origin,
      );
      const located = { ...original, position: copy ?? original.position };
      const key = logKey(located.position);
      logs.getOrInsertComputed(key, () => new Map()).set(located.position.seq, { ...located, eventId });
    }
  }
  const checked: VerifiedPart[] = [];
  for (const records of logs.values()) checked.push(...(await verifyLog(records, parts)));
  return checked;
}

/** @param records of one log, by sequence number */
async function verifyLog(records: ReadonlyMap<number, LocatedRecord>, parts: CheckParts): Promise<VerifiedPart[]> {
  const [first] = records.values();
  if (first === undefined) return [];
  const log: LogId = first.position;
  const forked = checkFork(log, parts.tables);
  const checked: VerifiedPart[] = [];
  for await (const [seq, proof] of proveRecords(
    log,
    [...records.keys()].sort((a, b) => a - b),
    parts,
  )) {
    const located = records.get(seq);
    if (located !== undefined) checked.push(...(await toVerifiedParts(located, forked ?? proof, parts)));
  }
  return checked;
}

/** A forked log, of which its node signed two versions, proves nothing. */
function checkFork({ origin, epoch }: LogId, tables: Tables): RecordCheck | undefined {
  if (getRow(tables, 'quarantine', tableKey(origin, epoch)) === undefined) return undefined;
  return { state: 'failed', reason: 'the node signed two different versions of this log' };
}

async function toVerifiedParts(located: LocatedRecord, proof: RecordCheck, parts: CheckParts): Promise<VerifiedPart[]> {
  const { type, slot, eventId, position } = located;
  const base = { what: type, eventId, ...(slot !== undefined && { slot: SlotIdSchema.parse(slot) }) };
  const own = { ...base, signer: { org: parts.org, peer: position.origin } };
  if (proof.state !== 'verified') return [{ ...own, ...proof }];
  const decoded = decodeRecord(proof.bytes);
  const stored = decoded.ok ? decoded.record : undefined;
  const record = stored?.type === 'kept' ? stored.record : stored;
  if (record?.type !== type) {
    return [{ ...own, state: 'failed', reason: 'the tables point to another record: run `mindmesh check --rebuild`' }];
  }
  const { at } = record;
  const lent = await proveLentRecord(record, parts);
  return [{ ...own, at, state: 'verified' }, ...(lent ? [{ ...base, ...toLentPart(lent), at }] : [])];
}

type StoredRecord = Extract<ReturnType<typeof decodeRecord>, { readonly ok: true }>['record'];

async function proveLentRecord(
  record: StoredRecord,
  { org, openAttestation }: VerifyParts,
): Promise<LentCheck | undefined> {
  if (record.type === 'done') return proveAnswer(record, org, openAttestation);
  return record.type === 'event' ? proveRequest(record.event, record.at, org, openAttestation) : undefined;
}

function toLentPart({
  what,
  org,
  peer,
  problem,
}: LentCheck): Pick<VerifiedPart, 'what' | 'signer' | 'state' | 'reason'> {
  const signer: { org: string; peer: PeerId } = { org, peer };
  return { what, signer, ...(problem === undefined ? { state: 'verified' } : { state: 'failed', reason: problem }) };
}

/** Groups the verified and the dropped parts by signer. Failed parts stay as they are. */
function createSummary() {
  const groups = new Map<string, VerifiedPart & { readonly count: number }>();
  const failed: VerifiedPart[] = [];
  return {
    add: (part: VerifiedPart): void => {
      const { signer, state } = part;
      if (state === 'failed') {
        failed.push(part);
        return;
      }
      const what = PARTNER_KINDS.has(part.what) ? part.what : 'records';
      const key = [what, state, signer.peer].join('\n');
      groups.set(key, { what, state, signer, count: (groups.get(key)?.count ?? 0) + 1 });
    },
    parts: (): VerifiedPart[] => [...groups.values(), ...failed],
  };
}
