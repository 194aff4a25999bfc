import { formatProblem } from '../../../../../protocols/settings/problem.ts';
import { readPolicy } from '../../../../../roles/policy/orgs/read-policy.ts';
import type { Policy } from '../../../../../roles/policy/orgs/schema.ts';

/** Root keys that no org has. */
export const KEY = 'A'.repeat(43);
export const OTHER_KEY = 'B'.repeat(43);

/** Returns the policy of a valid file with the given lines below `orgs.globex`. */
export function policyWith(...lines: readonly string[]): Policy {
  const read = readPolicy(globexWith(...lines), { file: 'orgs.yaml' });
  if (read.ok) return read.policy;
  throw new Error(read.problems.map(formatProblem).join('\n'));
}

export function globexWith(...lines: readonly string[]): string {
  return ['orgs:', '  globex:', `    keys: ${KEY}`, ...lines.map((line) => `    ${line}`)].join('\n');
}

/** Returns the problems of a file as people read them. */
export function problemsIn(text: string): readonly string[] {
  const read = readPolicy(text, { file: 'orgs.yaml', self: 'acme' });
  return read.ok ? [] : read.problems.map(formatProblem);
}
