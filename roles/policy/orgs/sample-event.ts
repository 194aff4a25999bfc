import * as z from 'zod';
import { type EventData, EventDataSchema, type Kind, type MeshEvent } from '#protocols/events/event.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { buildEventId } from '#protocols/ids.ts';
import { getItemSchema, getShape, unwrapSchema } from '#protocols/settings/shapes.ts';
import type { ShareQuestion } from './questions.ts';

type DataField = keyof EventData;

const FIELDS_BY_KIND: readonly (readonly [kinds: RegExp, parts: readonly DataField[]])[] = [
  [/^(pr|review)_commented$/, ['pullRequest', 'comment']],
  [/^review_/, ['pullRequest', 'review']],
  [/^pr_/, ['pullRequest']],
  [/^issue_commented$/, ['issue', 'comment']],
  [/^issue_/, ['issue']],
  [/^commit_graph$/, ['push']],
  [/^commit_commented$/, ['comment']],
  [/^(check|workflow|status)/, ['check']],
  [/^deployment_/, ['deployment']],
  [/^release_/, ['release']],
  [/^(needs_attention|security_alert)$/, ['alert']],
];

/** Returns a synthetic event. Each of its strings is the name of its field, to show which fields are shared. */
export function createSampleEvent(question: Omit<ShareQuestion, 'org' | 'general'>, now: number): MeshEvent {
  const { kind, repository, severity, labels } = question;
  return createRootEvent({
    id: buildEventId('sample', kind),
    source: '(source)',
    type: '(type)',
    subject: repository === '' ? '(subject)' : `${repository}#1`,
    time: new Date(now).toISOString(),
    kind,
    org: '(org)',
    repository,
    actor: '(actor)',
    actortype: 'user',
    authorassociation: 'NONE',
    severity,
    data: { ...createSampleData(kind, labels), private: question.private },
  });
}

function createSampleData(kind: Kind, labels: readonly string[]): EventData {
  const parts = FIELDS_BY_KIND.find(([kinds]) => kinds.test(kind))?.[1] ?? ['facts'];
  const always: readonly DataField[] = ['action', 'defaultBranch'];
  const data = EventDataSchema.parse(
    Object.fromEntries(
      [...always, ...parts].map((part) => [part, createSampleValue(EventDataSchema.shape[part], part)]),
    ),
  );
  const labelFields = labels.length === 0 ? {} : { labels: [...labels] };
  return {
    ...data,
    ...(data.pullRequest && { pullRequest: { ...data.pullRequest, ...labelFields } }),
    ...(data.issue && { issue: { ...data.issue, ...labelFields } }),
  };
}

function createSampleValue(schema: z.ZodType, name: string): unknown {
  const core = unwrapSchema(schema);
  const item = getItemSchema(core);
  if (item !== undefined) return [createSampleValue(item, name)];
  if (core instanceof z.ZodRecord) return { name: `(${name})` };
  if (core instanceof z.ZodObject) {
    return Object.fromEntries(
      Object.entries(getShape(core) ?? {}).map(([key, child]) => [key, createSampleValue(child, key)]),
    );
  }
  if (core instanceof z.ZodNumber) return 1;
  return core instanceof z.ZodBoolean ? true : `(${name})`;
}
