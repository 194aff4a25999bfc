import { isObject, type JsonObject } from '#lib/json.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Kind, MeshEvent, Severity } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { GITHUB } from '../../policy/forges/github.ts';
import { EventTruncator } from '../../text/truncate.ts';
import { readHops } from '../hops.ts';
import { getObject, getObjects, getString } from '../json.ts';
import type { NormalizeOptions, NormalizeResult } from '../normalizer.ts';
import { readData } from './data.ts';
import { readActor, readActorType, readAssociation, readSource, readTime } from './envelope.ts';
import { classifyEvent, findEventRule } from './events.ts';
import { readGithubSeverity } from './severity.ts';
import { deriveSubject, findThread, readBranch, type Thread } from './subject.ts';

/**
 * Turns a GitHub webhook into an event, or reports that it is not ours. Reads everything else leniently, because GitHub
 * adds and drops fields without notice.
 * @throws MeshError `payload-invalid` if a required object is missing and the payload is not a verified delivery
 */
export function normalizeGithub(
  event: string,
  id: EventId,
  payload: JsonObject,
  options: NormalizeOptions,
): NormalizeResult {
  const action = getString(payload, 'action');
  const rule = findEventRule(event);
  const isIncomplete = rule.needs !== undefined && !isObject(payload[rule.needs]);
  const kind = isIncomplete && options.isDelivery ? 'repository_changed' : classifyEvent(rule, action, payload);
  if (kind === 'not-ours') return { status: 'not-ours', event: action === '' ? event : `${event}.${action}` };
  if (isIncomplete && !options.isDelivery) throw invalidPayloadError(event, `the payload has no ${rule.needs}`);
  const repeats = rule.repeats !== undefined && Object.hasOwn(payload, rule.repeats);
  const type = `${GITHUB.typePrefix}${event}${action === '' ? '' : `.${action}`}`;
  return { status: 'event', event: buildEvent({ event, id, payload, kind, type }, options), repeats };
}

interface EventInput {
  readonly event: string;
  readonly id: EventId;
  readonly payload: JsonObject;
  readonly kind: Kind;
  readonly type: string;
}

/** @throws MeshError `payload-invalid` */
export function buildEvent(parts: EventInput, { org, receivedAt }: NormalizeOptions): MeshEvent {
  const { event, id, payload, kind, type } = parts;
  const thread = findThread(event, payload);
  if (thread !== undefined && thread.number === undefined)
    throw invalidPayloadError(event, 'the issue or pull request has no number');
  const clip = new EventTruncator();
  const repository = clip.text(getString(getObject(payload, 'repository'), 'full_name'), 'name', 'repository');
  const source = clip.text(readSource(payload), 'url', 'source');
  const severity = resolveSeverity(kind, payload);
  return {
    specversion: '1.0',
    id,
    source,
    type: clip.text(type, 'name', 'type'),
    subject: clip.text(deriveSubject(event, payload, repository, source), 'title', 'subject'),
    time: readTime(payload, receivedAt),
    datacontenttype: 'application/json',
    kind,
    org,
    repository,
    actor: clip.text(readActor(payload), 'name', 'actor'),
    actortype: readActorType(payload),
    authorassociation: readAssociation(payload),
    hops: readHops(collectTexts(payload, thread), readBranch(event, payload)),
    correlationid: id,
    ...(severity && { severity }),
    data: readData(event, payload, thread, clip),
  };
}

/** Returns the severity of an alert. Anything else that needs attention is high, because it is broken now. */
function resolveSeverity(kind: Kind, payload: JsonObject): Severity | undefined {
  return readGithubSeverity(payload) ?? (kind === 'needs_attention' ? 'high' : undefined);
}

/** Returns the texts written with this event or, if there are none, those of what it is about. */
function collectTexts(payload: JsonObject, thread: Thread | undefined): string[] {
  for (const key of ['comment', 'review', 'release']) {
    const part = payload[key];
    if (isObject(part)) return [getString(part, 'body')];
  }
  if (thread !== undefined) return [getString(thread.part, 'body')];
  if (isObject(payload.check_run)) return [getString(getObject(payload.check_run, 'output'), 'summary')];
  const commits = [...getObjects(payload, 'commits'), getObject(payload, 'head_commit')];
  return commits.map((commit) => getString(commit, 'message'));
}

function invalidPayloadError(event: string, problem: string): MeshError {
  return new MeshError('payload-invalid', { event, problem });
}
