import type { Concern } from '#protocols/api/operator.ts';
import { type ConcernFacts, warning } from './concern.ts';

/** A node that announces a sandbox gets work for it. One that does not matters only if no other node has one. */
export function checkSandbox({ missingSandbox, self, members }: ConcernFacts): Concern[] {
  if (missingSandbox === undefined) return [];
  const { problem, fix, isPending } = missingSandbox;
  if (isPending) return [warning('sandbox', problem, fix)];
  if (self.sandbox || self.proofSandbox)
    return [
      warning('sandbox', `tests cannot run, so drafts are untested and findings are not proved: ${problem}`, fix),
    ];
  const others = members.map(({ presence }) => presence.card).filter(({ org }) => org === self.org);
  if (others.some(({ sandbox, proofSandbox }) => sandbox || proofSandbox)) return [];
  return [
    warning(
      'sandbox',
      `no node has a sandbox, so the developer builds no issue and proves no finding: ${problem}`,
      fix,
    ),
  ];
}
