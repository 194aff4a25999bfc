import * as z from 'zod';
import { LabProblem } from './router.ts';

export type Permissions = Readonly<Record<string, string | undefined>>;

/** What an App must be able to read to get an event. https://docs.github.com/webhooks/webhook-events-and-payloads */
const EVENT_PERMISSIONS: Readonly<Record<string, string>> = {
  pull_request: 'pull_requests',
  pull_request_review: 'pull_requests',
  pull_request_review_comment: 'pull_requests',
  pull_request_review_thread: 'pull_requests',
  issues: 'issues',
  issue_comment: 'issues',
  push: 'contents',
  check_run: 'checks',
  check_suite: 'checks',
  status: 'statuses',
  workflow_run: 'actions',
};

/**
 * Paths below a repository, with the permissions of which one is needed; the first match wins.
 * https://docs.github.com/rest/authentication/permissions-required-for-github-apps
 */
const ROUTE_PERMISSIONS: readonly (readonly [RegExp, ...string[]])[] = [
  [/^(\/commits\/.+)?\/check-(runs|suites)/, 'checks'],
  [/^\/statuses|^\/commits\/.+\/status(es)?$/, 'statuses'],
  [/^\/pulls\/\d+\/merge$/, 'contents'],
  [/^\/pulls|^\/commits\/.+\/pulls$/, 'pull_requests'],
  [/^\/issues\/.*(comments|labels|events)|^\/labels/, 'issues', 'pull_requests'],
  [/^\/issues/, 'issues'],
  [/^\/actions/, 'actions'],
  [/^\/(git|contents|commits|compare|branches|activity|tags|releases)/, 'contents'],
  [/^$|^\/(collaborators|rules)/, 'metadata'],
];

/** https://docs.github.com/apps/sharing-github-apps/registering-a-github-app-from-a-manifest */
const ManifestSchema = z.strictObject({
  name: z.string().max(34).optional(),
  description: z.string().optional(),
  url: z.url(),
  redirect_url: z.url(),
  hook_attributes: z.strictObject({ url: z.url(), active: z.boolean().optional() }).optional(),
  public: z.boolean().optional(),
  default_events: z.array(z.enum(Object.keys(EVENT_PERMISSIONS))).default([]),
  default_permissions: z
    .partialRecord(z.enum(ROUTE_PERMISSIONS.flatMap(([, ...names]) => names)), z.enum(['read', 'write']))
    .default({}),
});
export type Manifest = z.infer<typeof ManifestSchema>;

/** @throws LabProblem 422 */
export function parseManifest(text: string): Manifest {
  const { data, error } = ManifestSchema.safeParse(JSON.parse(text));
  if (data === undefined) throw new LabProblem(422, `Invalid GitHub App configuration: ${z.prettifyError(error)}`);
  const { default_events: events, default_permissions: permissions } = data;
  if (events.length > 0 && data.hook_attributes === undefined) throw new LabProblem(422, 'Hook url cannot be blank');
  const unreadable = events.filter((event) => !grants(permissions, EVENT_PERMISSIONS[event] ?? '', 'read'));
  if (unreadable.length > 0)
    throw new LabProblem(422, `Default events are not supported by permissions: ${unreadable}`);
  return data;
}

export function grants(permissions: Permissions, name: string, level: unknown): boolean {
  return permissions[name] === 'write' || permissions[name] === level;
}

/** Whether an installation may send a request to the API. */
export function mayRequest(permissions: Permissions, method: string, path: string, body: string): boolean {
  if (path === '/graphql') {
    const name = /resolveReviewThread|ReadyForReview|enqueuePullRequest/.test(body) ? 'contents' : 'pull_requests';
    return grants(permissions, name, body.includes('mutation') ? 'write' : 'read');
  }
  const below = /^\/repos\/[^/]+\/[^/]+(.*)$/.exec(path)?.[1];
  if (below === undefined) return true;
  const [, ...names] = ROUTE_PERMISSIONS.find(([pattern]) => pattern.test(below)) ?? [];
  return names.some((name) => grants(permissions, name, method === 'GET' ? 'read' : 'write'));
}
