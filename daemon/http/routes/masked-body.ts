import { masksIn, type Redact } from '../../../roles/text/secrets/redact.ts';

/** Lists the masks in the body. */
export const MASKED_HEADER = 'x-mindmesh-masked';

/** The body of an event for clients outside this machine: the same JSON without secrets. */
export interface MaskedBody {
  readonly text: string;
  /** The texts that replace secrets, e.g. `[a GitHub token]`. */
  readonly masks: readonly string[];
}

const TEXT = /"[^"\\]*(?:\\.[^"\\]*)*"/g;

/** Changes only strings with secrets. The rest is not parsed, because ids may be larger than a number can hold. */
export function maskedBody(body: Uint8Array, redact: Redact): MaskedBody {
  const text = Buffer.from(body)
    .toString()
    .replace(TEXT, (literal) => {
      const said: string = JSON.parse(literal);
      const masked = redact(said);
      return masked === said ? literal : JSON.stringify(masked);
    });
  return { text, masks: masksIn(text) };
}
