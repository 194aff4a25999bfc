import { createHash } from 'node:crypto';
import type { JsonObject } from '#lib/json.ts';

const FIELD_NAME = '"installation"';
/** The field as hooks write it, with an id and a node id, and one of the commas next to it. */
const FIELD = /,\s*"installation"\s*:\s*(\{[^{}]*\})|"installation"\s*:\s*(\{[^{}]*\})\s*,\s*/;
/** Bytes read before and after the start of the field's name. */
const [BYTES_BEFORE, BYTES_AFTER] = [16, 256];

/**
 * Hashes what happened. If an App and a repository both have a hook, both get the same bytes, except for the App's
 * installation, which is excluded here. Serialising the parsed payload again takes three times as long.
 */
export function hashAct(event: string, body: Uint8Array, { installation, ...rest }: JsonObject): string {
  const digest = createHash('sha256').update(`${event} `);
  const parts = installation === undefined ? [body] : splitAroundField(installation, body);
  for (const part of parts ?? [JSON.stringify(rest)]) digest.update(part);
  return digest.digest('hex');
}

/**
 * Returns the bytes before and after the field; undefined if it is not an object of plain values, as in events that only
 * Apps receive.
 */
function splitAroundField(installation: unknown, body: Uint8Array): readonly Uint8Array[] | undefined {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.byteLength);
  const wanted = stripWhitespace(JSON.stringify(installation));
  // Another field may have the same name. GitHub puts the installation last.
  for (let at = bytes.lastIndexOf(FIELD_NAME); at > 0; at = bytes.lastIndexOf(FIELD_NAME, at - 1)) {
    const start = Math.max(0, at - BYTES_BEFORE);
    const field = FIELD.exec(bytes.toString('latin1', start, at + BYTES_AFTER));
    if (field === null || stripWhitespace(field[1] ?? field[2]) !== wanted) continue;
    const from = start + field.index;
    return [bytes.subarray(0, from), bytes.subarray(from + field[0].length)];
  }
  return undefined;
}

function stripWhitespace(json = ''): string {
  return json.replaceAll(/\s/g, '');
}
