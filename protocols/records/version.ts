/** Version of every record. It is stored for good, so unlike the wire format it does not change with the protocol. */
export const RECORD_VERSION = 1;

export function withVersion<R extends object>(record: R): { readonly v: typeof RECORD_VERSION } & R {
  return { v: RECORD_VERSION, ...record };
}
