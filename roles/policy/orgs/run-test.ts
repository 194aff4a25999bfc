import { findNearest } from '../../../protocols/settings/nearest.ts';
import { decideAccept, decideShare } from './decide.ts';
import type { Policy, PolicyTest } from './schema.ts';

/** Returns why a test of the policy fails; undefined if it passes. */
export function runPolicyTest(policy: Policy, { share, accept, expect }: PolicyTest): string | undefined {
  const example = share ?? accept;
  if (example === undefined) return undefined;
  // A misspelt org is always denied, so the test would prove nothing.
  const suggestion = policy.has(example.org) ? undefined : findNearest(example.org, [...policy.keys()]);
  if (suggestion !== undefined)
    return `names ${example.org}, which the policy does not know; did you mean ${suggestion}?`;
  const verdict = share ? decideShare(policy, share) : decideAccept(policy, example);
  if (verdict.allowed)
    return expect === 'allow' ? undefined : `expects deny, but the rule ${verdict.rule.name} allows it`;
  return expect === 'deny' ? undefined : `expects allow, but ${verdict.reason}. ${verdict.fix}`;
}
