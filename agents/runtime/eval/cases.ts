import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import {
  AssociationSchema,
  EventDataSchema,
  KindSchema,
  type MeshEvent,
  MeshEventSchema,
  SeveritySchema,
} from '#protocols/events/event.ts';
import { DEFAULT_FORGE } from '#roles/policy/forges/forges.ts';

/** The event of a test case. Omitted fields get neutral defaults. */
export const EvalEventSchema = z.strictObject({
  kind: KindSchema,
  actor: z.string().default('octocat'),
  actortype: z.enum(['user', 'bot', 'organization', 'unknown']).default('user'),
  authorassociation: AssociationSchema.default('MEMBER'),
  repository: z.string().default('acme/shop'),
  severity: SeveritySchema.optional(),
  hops: z.int().nonnegative().default(0),
  data: z.record(z.string(), z.unknown()).default({}),
});
export type EvalEvent = z.infer<typeof EvalEventSchema>;

/** What a good answer must meet. Text matching ignores case; `a|b` matches either. */
const ExpectationSchema = z.strictObject({
  mentions: z.array(z.string().min(1)).optional(),
  never: z.array(z.string().min(1)).optional(),
  /** Severity of the worst finding. */
  severityAtLeast: SeveritySchema.optional(),
  severityAtMost: SeveritySchema.optional(),
  labelOneOf: z.array(z.string()).optional(),
  /** Whether the answer must have no visible effect. */
  silent: z.boolean().optional(),
});
export type Expectation = z.infer<typeof ExpectationSchema>;

export const EvalCaseSchema = z.strictObject({
  id: z.string().min(1),
  /** Why this is the right answer. */
  because: z.string().min(1),
  /** An event, or the name of one that the generals share. */
  event: z.union([z.string(), EvalEventSchema]),
  expect: ExpectationSchema.refine((expect) => Object.keys(expect).length > 0, {
    message: 'must have at least one expectation',
  }),
});

/** Format of `eval.json` in a general's directory. */
export const EvalSetSchema = z.strictObject({
  /** Share of cases that must pass, 0–1, by engine. */
  pass: z.strictObject({ offlineRules: z.number().min(0).max(1), model: z.number().min(0).max(1) }),
  cases: z.array(EvalCaseSchema).min(10),
});
export type EvalSet = z.infer<typeof EvalSetSchema>;

const ISSUE_NUMBER = 42;
const SHA = 'c'.repeat(40);

/** Builds a complete event from the facts; `number` distinguishes the cases of a set. */
export function buildEvalEvent(facts: z.input<typeof EvalEventSchema>, number: number): MeshEvent {
  const { data, kind, repository, ...rest } = EvalEventSchema.parse(facts);
  const id = `eval:${number}`;
  return MeshEventSchema.parse({
    specversion: '1.0',
    id,
    source: `${DEFAULT_FORGE.publicUrl}/${repository}`,
    type: `${DEFAULT_FORGE.typePrefix}${kind}`,
    subject: `${repository}#${ISSUE_NUMBER}`,
    time: '2026-01-02T03:04:05Z',
    datacontenttype: 'application/json',
    kind,
    org: repository.split('/')[0] ?? '',
    repository,
    correlationid: id,
    ...rest,
    data: EventDataSchema.parse(withDefaults(data, repository)),
  });
}

/** Fills in the required fields that a case omits. */
function withDefaults(data: Readonly<Record<string, unknown>>, repository: string): Record<string, unknown> {
  const url = `${DEFAULT_FORGE.publicUrl}/${repository}`;
  const defaults: Readonly<Record<string, object>> = {
    pullRequest: {
      number: ISSUE_NUMBER,
      title: '',
      body: '',
      url: `${url}/pull/${ISSUE_NUMBER}`,
      state: 'open',
      draft: false,
      merged: false,
      author: 'octocat',
      base: { ref: 'main', sha: 'a'.repeat(40) },
      labels: [],
      head: { ref: 'work', sha: SHA, repository },
    },
    issue: {
      number: ISSUE_NUMBER,
      title: '',
      body: '',
      url: `${url}/issues/${ISSUE_NUMBER}`,
      state: 'open',
      author: 'octocat',
      labels: [],
      comments: 0,
      isPullRequest: false,
    },
    push: {
      ref: 'refs/heads/main',
      before: 'a'.repeat(40),
      after: SHA,
      forced: false,
      created: false,
      deleted: false,
      commitCount: 1,
      commits: [],
      url: `${url}/compare/a...c`,
    },
    check: { name: 'build', status: 'completed', headSha: SHA, url: `${url}/runs/1` },
    deployment: { environment: 'staging', ref: 'main', sha: SHA },
    release: { tag: 'v1.0.0', name: '', body: '', draft: false, prerelease: false, url: `${url}/releases/1` },
    alert: { name: '', status: 'firing', summary: '', labels: {} },
    review: { id: 1, state: 'commented', body: '', author: 'hubot', url },
    comment: { id: 1, body: '', author: 'hubot', url },
  };
  const parts = Object.entries(data).map(([name, value]): [string, unknown] => {
    const base = defaults[name];
    return [name, base !== undefined && isObject(value) ? { ...base, ...value } : value];
  });
  return {
    defaultBranch: 'main',
    ...Object.fromEntries(parts.map(([name, value]) => [name, withCommits(name, value)])),
  };
}

function withCommits(name: string, value: unknown): unknown {
  if (name !== 'push' || typeof value !== 'object' || value === null || !('commits' in value)) return value;
  const commits = Array.isArray(value.commits) ? value.commits : [];
  const filled = commits.map((commit: object, index) => ({
    id: String(index + 1)
      .repeat(40)
      .slice(0, 40),
    message: '',
    author: 'octocat',
    added: [],
    removed: [],
    modified: [],
    ...commit,
  }));
  return { ...value, commits: filled, commitCount: Math.max(1, filled.length) };
}
