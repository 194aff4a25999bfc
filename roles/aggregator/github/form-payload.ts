/**
 * Returns the JSON in the `payload` field of a form
 * (https://docs.github.com/en/webhooks/using-webhooks/creating-webhooks); undefined if there is none. Does not use
 * URLSearchParams, which silently replaces invalid UTF-8.
 */
export function parseFormPayload(body: Uint8Array): Uint8Array | undefined {
  const fields = Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('latin1').split('&');
  const field = fields.find((one) => one.startsWith('payload='));
  if (field === undefined) return undefined;
  try {
    return Buffer.from(decodeURIComponent(field.slice('payload='.length).replaceAll('+', ' ')));
  } catch {
    // The escapes are not valid UTF-8, which GitHub never sends.
    return undefined;
  }
}
