import * as z from 'zod';
import { type BlobName, BlobNameSchema } from '#protocols/blob.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { EventDataSchema, type MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { parseRequestingOrg, toApprovedEventId, toRequestEventId } from '#protocols/orgs/lent-work.ts';
import { DAY_MS } from '#protocols/time.ts';
import { type Answer, AnswerSchema, type Result } from '#protocols/work/result.ts';
import { openText, sealText } from '../../policy/sealed-text.ts';
import type { BlobStore, Blobs } from '../../ports/store/blobs.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { getRow } from '../tables/rows.ts';

/** The key to everything that another org sent with one task, and to the answer. Stored as a blob. */
const StoredKeySchema = z.object({
  key: z.string().regex(/^[\w-]{43}$/),
  /** Days after the end of the task at which the key is deleted. */
  keepDays: z.int().positive(),
});

const SealedValueSchema = z.object({ key: BlobNameSchema, text: z.string() });

export interface LentTextsParts {
  readonly blobs: Blobs;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: { wall(): number };
}

/**
 * Texts of other orgs. Records hold them encrypted, and the key is a blob: deleting it erases them from every log,
 * table and later backup (crypto-shredding), while the logs keep their signatures. Everybody else sees a record without
 * text.
 */
export class LentTexts {
  readonly #parts: LentTextsParts;

  constructor(parts: LentTextsParts) {
    this.#parts = parts;
  }

  /**
   * Returns the event with its text encrypted. Resolves once the key is on disk.
   * @param key 32 random bytes
   */
  async seal(event: MeshEvent, key: Uint8Array, keepDays: number): Promise<MeshEvent> {
    const { asked, lentTo, ...text } = event.data;
    if (lentTo === undefined) return event;
    const storedKey = { key: Buffer.from(key).toString('base64url'), keepDays };
    const name = await this.#parts.blobs.keep(Buffer.from(JSON.stringify(storedKey)), event.id);
    const sealed = { key: name, text: sealText(text, key) };
    return { ...event, data: { ...(asked && { asked }), lentTo: { ...lentTo, sealed } } };
  }

  /** Returns the event with its text. @throws MeshError `org-text-deleted`, `blob-missing` */
  async open(event: MeshEvent): Promise<MeshEvent> {
    const { lentTo, ...rest } = event.data;
    if (lentTo?.sealed === undefined) return event;
    const text = EventDataSchema.parse(openText(lentTo.sealed.text, await this.#loadKey(event, lentTo.sealed.key)));
    return { ...event, data: { ...text, ...rest, lentTo } };
  }

  /** Encrypts an answer with the key of its event. */
  async sealAnswer<R extends Pick<Result, 'answer' | 'sealed'>>(event: MeshEvent, result: R): Promise<R> {
    const { lentTo } = event.data;
    if (lentTo?.sealed === undefined) return result;
    const { confidence } = result.answer;
    const summary = `The answer is kept for ${lentTo.org}.`;
    const answer: Answer = { summary, findings: [], recommendations: [], confidence };
    const { key } = lentTo.sealed;
    return { ...result, answer, sealed: sealText(result.answer, await this.#loadKey(event, key)), sealedWith: key };
  }

  /** @throws MeshError `org-text-deleted`, `blob-missing` */
  async openAnswer(
    event: MeshEvent,
    { answer, sealed, sealedWith = event.data.lentTo?.sealed?.key }: Pick<Result, 'answer' | 'sealed' | 'sealedWith'>,
  ): Promise<Answer> {
    return sealed === undefined ? answer : AnswerSchema.parse(openText(sealed, await this.#loadKey(event, sealedWith)));
  }

  /** Encrypts a value with the key of its event, for a blob. */
  async sealValue(event: MeshEvent, value: unknown): Promise<Uint8Array> {
    const name = event.data.lentTo?.sealed?.key;
    const text = sealText(value, await this.#loadKey(event, name));
    return Buffer.from(JSON.stringify({ key: name, text }));
  }

  /** Returns what `sealValue` encrypted. @throws MeshError `org-text-deleted`, `blob-missing` */
  async openValue(event: MeshEvent, bytes: Uint8Array): Promise<unknown> {
    const { key, text } = SealedValueSchema.parse(JSON.parse(Buffer.from(bytes).toString()));
    return openText(text, await this.#loadKey(event, key));
  }

  async #loadKey({ id, data: { lentTo } }: MeshEvent, name: BlobName | undefined): Promise<Uint8Array> {
    const { blobs, tables, runtime } = this.#parts;
    const deletedError = () => new MeshError('org-text-deleted', { org: lentTo?.org ?? '' });
    if (name === undefined) throw deletedError();
    try {
      const { key, keepDays } = decodeKey(await blobs.get(name, id));
      // Another node may still have a key that was deleted here.
      if (isKeyExpired(id, keepDays, runtime.wall(), tables)) throw deletedError();
      return Buffer.from(key, 'base64url');
    } catch (error) {
      if (hasCode(error, 'blob-missing') && findEndTime(id, tables) !== undefined) throw deletedError();
      throw error;
    }
  }
}

function decodeKey(bytes: Uint8Array) {
  return StoredKeySchema.parse(JSON.parse(Buffer.from(bytes).toString()));
}

/** Returns when the task of another org ended, in wall-clock milliseconds; undefined while it is open or unknown. */
function findEndTime(eventId: EventId, tables: Pick<Tables, 'get'>): number | undefined {
  // After an approval, the work is an event of its own with the same text.
  const requestId = toRequestEventId(eventId);
  const known = [requestId, toApprovedEventId(requestId)].filter((id) => getRow(tables, 'ids', id) !== undefined);
  const ends = known.map((id) => getRow(tables, 'settled', id)?.at);
  return ends.length === 0 || ends.includes(undefined) ? undefined : Math.max(...ends.map((at) => at ?? 0));
}

function isKeyExpired(eventId: EventId, keepDays: number, now: number, tables: Pick<Tables, 'get'>): boolean {
  const end = findEndTime(eventId, tables);
  return end !== undefined && end + keepDays * DAY_MS <= now;
}

/** Returns the keys of other orgs' texts that have to be deleted now. */
export async function findExpiredKeys(
  blobs: Pick<BlobStore, 'notes' | 'get'>,
  now: number,
  tables: Pick<Tables, 'get'>,
): Promise<BlobName[]> {
  const due: BlobName[] = [];
  for (const [name, { eventId }] of await blobs.notes()) {
    const end = parseRequestingOrg(eventId) === undefined ? undefined : findEndTime(eventId, tables);
    if (end === undefined || end + DAY_MS > now) continue;
    const bytes = await blobs.get(name);
    // A coding agent's result is a blob of the same event, and cannot be read without the key.
    const { data: storedKey } = StoredKeySchema.safeParse(bytes && JSON.parse(Buffer.from(bytes).toString()));
    if (storedKey !== undefined && isKeyExpired(eventId, storedKey.keepDays, now, tables)) due.push(name);
  }
  return due;
}

/** Fetches the key of each new event of another org, so that its text does not depend on the node that accepted it. */
export function replicateKeys(journal: Pick<Journal, 'onCommit'>, blobs: Pick<Blobs, 'get'>): void {
  journal.onCommit((entries) => {
    for (const { decoded, own } of entries) {
      const event = decoded.ok && decoded.record.type === 'event' && !own ? decoded.record.event : undefined;
      const sealed = event?.data.lentTo?.sealed;
      // The general that does the work retries the fetch.
      if (event !== undefined && sealed !== undefined) blobs.get(sealed.key, event.id).catch(() => undefined);
    }
  });
}
