import { findMasks, type Redact } from '../../../roles/text/secrets/redact.ts';

/** Lists the masks in the body. */
export const MASKED_HEADER = 'x-mindmesh-masked';

/** The body of an event for clients outside this machine: the same JSON without secrets. */
export interface MaskedBody {
  readonly text: string;
  /** The texts that replace secrets, e.g. `[a GitHub token]`. */
  readonly masks: readonly string[];
}

const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

/** Changes only strings that contain secrets. The rest is not parsed, because ids may exceed the safe integer range. */
export function maskBody(body: Uint8Array, redact: Redact): MaskedBody {
  const text = Buffer.from(body)
    .toString()
    .replace(JSON_STRING, (literal) => {
      const value: string = JSON.parse(literal);
      const masked = redact(value);
      return masked === value ? literal : JSON.stringify(masked);
    });
  return { text, masks: findMasks(text) };
}
