import type { Config } from '../../../../node/config/config.ts';

type Effects = Omit<Config['effects'], 'offline'>;
export type Permissions = Readonly<Record<string, string>>;

const READING: Permissions = {
  metadata: 'read',
  contents: 'read',
  issues: 'read',
  pull_requests: 'read',
  checks: 'read',
  statuses: 'read',
};

/** https://docs.github.com/rest/authentication/permissions-required-for-github-apps */
const EFFECT_PERMISSIONS: Readonly<Record<keyof Effects, Permissions>> = {
  comments: { issues: 'write', pull_requests: 'write' },
  // Resolving a thread would require push permission, which a reviewer should not have.
  reviews: { pull_requests: 'write' },
  labels: { issues: 'write', pull_requests: 'write' },
  issues: { issues: 'write' },
  checks: { checks: 'write' },
  // Repairs read the logs of failed jobs.
  pullRequests: { contents: 'write', pull_requests: 'write', actions: 'read' },
  merges: { contents: 'write', pull_requests: 'write' },
};

export const THREAD_EVENT = 'pull_request_review_thread';

/**
 * GitHub rejects a manifest with an event whose subject the App may not read. `READING` covers all of these. An App
 * that may write checks receives their "Re-run" without subscribing to `check_run`.
 */
export const WEBHOOK_EVENTS: readonly string[] = [
  'pull_request',
  'pull_request_review',
  'pull_request_review_comment',
  THREAD_EVENT,
  'issues',
  'issue_comment',
  'push',
  'check_suite',
  'status',
];

export function derivePermissions(effects: Readonly<Record<string, string>>): Permissions {
  const needed = Object.entries(EFFECT_PERMISSIONS).filter(([name]) => (effects[name] ?? 'off') !== 'off');
  return Object.assign({}, READING, ...needed.map(([, permissions]) => permissions));
}

/** Returns the permissions that are needed but not granted, like `contents: write`. */
export function listMissingPermissions(needed: Permissions, granted: Permissions): string[] {
  return Object.entries(needed)
    .filter(([name, level]) => granted[name] !== level && granted[name] !== 'write')
    .map(([name, level]) => `${name}: ${level}`);
}
