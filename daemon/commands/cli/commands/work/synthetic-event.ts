import { randomUUID } from 'node:crypto';
import type * as z from 'zod';
import {
  type Association,
  type EventData,
  KindSchema,
  type MeshEvent,
  type PullRequest,
  SeveritySchema,
  type Trust,
  TrustSchema,
} from '#protocols/events/event.ts';
import { buildEventId } from '#protocols/ids.ts';
import { type Args, getList, getString, usageError } from '../../args.ts';

/** The association that gives an actor this trust level (T6). */
const ASSOCIATION: Readonly<Record<Trust, Association>> = {
  owner: 'OWNER',
  member: 'MEMBER',
  collaborator: 'COLLABORATOR',
  stranger: 'NONE',
  bot: 'NONE',
};

/** Builds a synthetic event with the fields that routes match on. */
export function buildSyntheticEvent(args: Args, now = Date.now()): MeshEvent {
  const kind = parseChoice(KindSchema, 'kind', getString(args, 'kind') ?? 'pr_created');
  const trust = parseChoice(TrustSchema, 'trust', getString(args, 'trust') ?? 'member');
  const severity = getString(args, 'severity');
  const repository = getString(args, 'repository') ?? 'example/example';
  const id = buildEventId('test', randomUUID());
  return {
    specversion: '1.0',
    id,
    source: `https://github.com/${repository}`,
    type: `mindmesh.test.${kind}`,
    subject: `${repository}#1`,
    time: new Date(now).toISOString(),
    datacontenttype: 'application/json',
    kind,
    org: 'test',
    repository,
    actor: 'somebody',
    actortype: trust === 'bot' ? 'bot' : 'user',
    authorassociation: ASSOCIATION[trust],
    hops: 0,
    correlationid: id,
    ...(severity !== undefined && { severity: parseChoice(SeveritySchema, 'severity', severity) }),
    data: buildEventData(kind, getList(args, 'label'), getString(args, 'branch') ?? 'main'),
    ...buildAlertFields(args),
  };
}

function buildAlertFields(args: Args): Partial<MeshEvent> {
  const pairs = getList(args, 'alert-label').map(parseAlertLabel);
  if (pairs.length === 0) return {};
  const labels = Object.fromEntries([
    ...getList(args, 'severity').map((each) => ['severity', each] as const),
    ...pairs,
  ]);
  const name = labels.alertname ?? 'Example';
  return {
    type: 'io.prometheus.alertmanager.firing',
    subject: name,
    repository: '',
    ...(args.kind === undefined && { kind: 'needs_attention' }),
    data: {
      alert: { name, status: 'firing', summary: '', labels },
      alertChanges: { started: [{ id: 'test', labels }], resolved: [] },
    },
  };
}

function parseAlertLabel(text: string): readonly [string, string] {
  const [, name, , value = ''] = /^([^\s=!{]+)=(?!~)("?)(.*)\2$/s.exec(text) ?? [];
  if (name === undefined) throw usageError(`--alert-label takes NAME=VALUE, such as team=db, not ${text}`);
  return [name, value];
}

function buildEventData(kind: string, labels: string[], branch: string): EventData {
  if (kind.startsWith('issue_')) return { issue: { ...ISSUE_DEFAULTS, comments: 0, isPullRequest: false, labels } };
  if (kind.startsWith('pr_') || kind.startsWith('review_')) return { pullRequest: buildPullRequest(labels, branch) };
  return {
    push: {
      ref: `refs/heads/${branch}`,
      before: '',
      after: '',
      forced: false,
      created: false,
      deleted: false,
      commitCount: 0,
      commits: [],
      url: '',
    },
    label: labels[0],
  };
}

const ISSUE_DEFAULTS = { number: 1, title: '', body: '', url: '', state: 'open', author: 'somebody' };

function buildPullRequest(labels: string[], branch: string): PullRequest {
  return {
    ...ISSUE_DEFAULTS,
    draft: false,
    merged: false,
    labels,
    base: { ref: branch, sha: '' },
    head: { ref: 'test', sha: '' },
  };
}

function parseChoice<T extends string>(
  schema: z.ZodType<T> & { readonly options: readonly T[] },
  name: string,
  text: string,
): T {
  const parsed = schema.safeParse(text);
  if (parsed.success) return parsed.data;
  throw usageError(`--${name} takes ${schema.options.join(', ')}, not ${text}`);
}
