import type { SharedEvent } from '#protocols/orgs/border.ts';

/** Parts of an event that are shared only if a rule names them in `fields`. */
export const SHARED_PARTS = ['text', 'details', 'files', 'facts', 'links', 'ids', 'people'] as const;
export type SharedPart = (typeof SHARED_PARTS)[number];

/** Each value of an event, with the part that it belongs to. A new field does not compile until it has one. */
type PartMapping<T> = T extends readonly (infer Item)[]
  ? PartMapping<Item>
  : T extends object
    ? string extends keyof T
      ? SharedPart
      : { readonly [K in keyof T]-?: PartMapping<NonNullable<T[K]>> }
    : SharedPart | 'title';

/** A diff is never copied from an event: it is read from the forge, by a rule with `diff`. */
export const PART_BY_FIELD: PartMapping<Omit<SharedEvent['data'], 'diff'>> = {
  action: 'details',
  pullRequest: {
    number: 'ids',
    title: 'title',
    body: 'text',
    url: 'links',
    state: 'details',
    draft: 'details',
    merged: 'details',
    author: 'people',
    base: { ref: 'details', sha: 'ids' },
    head: { ref: 'details', sha: 'ids', repository: 'ids' },
    labels: 'details',
    additions: 'details',
    deletions: 'details',
    changedFiles: 'details',
    commits: 'details',
    reviewers: 'people',
  },
  issue: {
    number: 'ids',
    title: 'title',
    body: 'text',
    url: 'links',
    state: 'details',
    author: 'people',
    labels: 'details',
    comments: 'details',
    isPullRequest: 'details',
  },
  comment: { id: 'ids', body: 'text', author: 'people', url: 'links', path: 'files', line: 'files' },
  review: { id: 'ids', state: 'details', body: 'text', author: 'people', url: 'links' },
  push: {
    ref: 'details',
    before: 'ids',
    after: 'ids',
    forced: 'details',
    created: 'details',
    deleted: 'details',
    commitCount: 'details',
    commits: { id: 'ids', message: 'text', author: 'people', added: 'files', removed: 'files', modified: 'files' },
    url: 'links',
  },
  check: {
    name: 'title',
    status: 'details',
    conclusion: 'details',
    headSha: 'ids',
    branch: 'details',
    url: 'links',
    summary: 'text',
  },
  deployment: {
    environment: 'details',
    production: 'details',
    state: 'details',
    description: 'text',
    ref: 'details',
    sha: 'ids',
    url: 'links',
  },
  release: { tag: 'details', name: 'title', body: 'text', draft: 'details', prerelease: 'details', url: 'links' },
  alert: { name: 'title', status: 'details', summary: 'text', fingerprint: 'ids', labels: 'facts' },
  label: 'details',
  readers: 'details',
  defaultBranch: 'details',
  private: 'details',
  facts: 'facts',
  truncated: 'text',
};
