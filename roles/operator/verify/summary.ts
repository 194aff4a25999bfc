import type { VerifiedPart } from '../../../protocols/api/audit.ts';

/** Words of `what` that stay apart in a summary. */
const OF_OTHER_ORGS: ReadonlySet<string> = new Set(['answer', 'request']);

/** Joins the verified parts of each signer, and those that were dropped. Failed parts stay as they are. */
export function summaryOf() {
  const joined = new Map<string, VerifiedPart & { readonly count: number }>();
  const failed: VerifiedPart[] = [];
  return {
    add: (part: VerifiedPart): void => {
      const { signer, state } = part;
      if (state === 'failed') {
        failed.push(part);
        return;
      }
      const what = OF_OTHER_ORGS.has(part.what) ? part.what : 'records';
      const key = [what, state, signer.peer].join('\n');
      joined.set(key, { what, state, signer, count: (joined.get(key)?.count ?? 0) + 1 });
    },
    parts: (): VerifiedPart[] => [...joined.values(), ...failed],
  };
}
