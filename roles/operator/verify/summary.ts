import type { VerifiedPart } from '../../../protocols/api/audit.ts';

/** Kinds that are counted separately. */
const PARTNER_KINDS: ReadonlySet<string> = new Set(['answer', 'request']);

/** Groups the verified and the dropped parts by signer. Failed parts stay as they are. */
export function createSummary() {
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
