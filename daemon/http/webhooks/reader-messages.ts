import type { MessagePort } from 'node:worker_threads';
import type { Source } from '../../../protocols/names.ts';
import type { EventRecord } from '../../../protocols/records/record.ts';
import type { Delivery, DeliveryOptions, DeliveryRequest } from '../../../roles/ports/ingest.ts';

/** Verifies a request and encodes its event. Never throws. */
export type Prepare = (request: DeliveryRequest, options: DeliveryOptions) => Delivery;

export type OptionsBySource = Readonly<Record<Source, DeliveryOptions>>;

/** Requests for the reader thread. */
export interface Reads {
  /** JSON of `Head[]`: a structured clone of so many small strings takes several times as long. */
  readonly heads: string;
  /** The bodies, one after the other. The sender leaves them alone until it has the answer. */
  readonly bodies: SharedArrayBuffer;
  readonly options: OptionsBySource;
}

type Head = Omit<DeliveryRequest, 'body'> & { readonly bytes: number };

/** The answer to one `Reads`. */
export interface Results {
  /** For each request: the size of its record in bytes, or the delivery itself. */
  readonly deliveries: readonly (number | Delivery)[];
  /** Copied, not transferred: transfers count as external memory, for which V8 marks the whole heap again and again. */
  readonly records: Uint8Array;
}

/** @param bodies has room for all of them */
export function packReads(
  requests: readonly DeliveryRequest[],
  options: OptionsBySource,
  bodies: SharedArrayBuffer,
): Reads {
  const room = new Uint8Array(bodies);
  let at = 0;
  const heads = requests.map(({ source, headers, receivedAt, body }): Head => {
    room.set(body, at);
    at += body.length;
    return { source, headers, receivedAt, bytes: body.length };
  });
  return { heads: JSON.stringify(heads), bodies, options };
}

/** Runs in the reader thread: answers each message with one, in the same order. */
export function answerReads(port: MessagePort, prepare: Prepare): void {
  port.on('message', ({ heads, bodies, options }: Reads) => {
    let at = 0;
    const deliveries = (JSON.parse(heads) as Head[]).map(({ source, headers, receivedAt, bytes }) => {
      const body = Buffer.from(bodies, at, bytes);
      at += bytes;
      return prepare({ source, headers, receivedAt, body }, options[source]);
    });
    port.postMessage(packResults(deliveries));
  });
}

function packResults(deliveries: readonly Delivery[]): Results {
  // A delivery with its whole body, which is rare, is sent as it is.
  const written = deliveries.map((each) => (each.status === 'event' && !each.whole ? each.written?.bytes : undefined));
  // A buffer of its own, because sending a part of a larger one copies the whole.
  const records = Buffer.allocUnsafeSlow(written.reduce((sum, bytes) => sum + (bytes?.length ?? 0), 0));
  let at = 0;
  for (const bytes of written.filter((each) => each !== undefined)) {
    records.set(bytes, at);
    at += bytes.length;
  }
  return { deliveries: deliveries.map((delivery, i) => written[i]?.length ?? delivery), records };
}

export function unpackResults({ deliveries, records }: Results): readonly Delivery[] {
  let at = records.byteOffset;
  return deliveries.map((each) => {
    if (typeof each !== 'number') return each;
    at += each;
    return eventIn(Buffer.from(records.buffer, at - each, each));
  });
}

/** Decodes a record without a check, because this process wrote it. */
function eventIn(bytes: Buffer): Delivery {
  const { at, event, mac, act, alerts } = JSON.parse(bytes.toString()) as EventRecord & { readonly mac: string };
  return { status: 'event', event, mac, act, alerts, written: { at, bytes } };
}
