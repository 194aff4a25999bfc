import { MeshError } from '../../../protocols/errors.ts';
import type { Kind, MeshEvent, Severity } from '../../../protocols/event.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { GITHUB } from '../../policy/forges/github.ts';
import { Clip } from '../../text/clip.ts';
import { readHops } from '../hops.ts';
import { isObject, type JsonObject, objectAt, objectsAt, textAt } from '../json.ts';
import type { Normalized, NormalizeOptions } from '../normalizer.ts';
import { readData } from './data.ts';
import { actorOf, actorTypeOf, associationOf, sourceOf, timeOf } from './envelope.ts';
import { kindOfEvent, ruleOfEvent } from './events.ts';
import { githubSeverity } from './severity.ts';
import { branchOf, subjectOf, type Thread, threadOf } from './subject.ts';

/**
 * Turns a GitHub webhook into an event, or says that it is not ours. Reads everything else leniently, because GitHub
 * adds and drops fields without notice.
 * @throws MeshError `payload-invalid` if the payload lacks what defines its event and is no delivery
 */
export function normalizeGithub(
  event: string,
  id: EventId,
  payload: JsonObject,
  options: NormalizeOptions,
): Normalized {
  const action = textAt(payload, 'action');
  const rule = ruleOfEvent(event);
  const isLacking = rule.needs !== undefined && !isObject(payload[rule.needs]);
  const kind = isLacking && options.isDelivery ? 'repository_changed' : kindOfEvent(rule, action, payload);
  if (kind === 'not-ours') return { status: 'not-ours', event: action === '' ? event : `${event}.${action}` };
  if (isLacking && !options.isDelivery) throw invalid(event, `it has no ${rule.needs}`);
  const repeats = rule.repeats !== undefined && Object.hasOwn(payload, rule.repeats);
  const type = `${GITHUB.typePrefix}${event}${action === '' ? '' : `.${action}`}`;
  return { status: 'event', event: buildEvent({ event, id, payload, kind, type }, options), repeats };
}

interface Parts {
  readonly event: string;
  readonly id: EventId;
  readonly payload: JsonObject;
  readonly kind: Kind;
  readonly type: string;
}

/** @throws MeshError `payload-invalid` */
export function buildEvent(parts: Parts, { org, receivedAt }: NormalizeOptions): MeshEvent {
  const { event, id, payload, kind, type } = parts;
  const thread = threadOf(event, payload);
  if (thread !== undefined && thread.number === undefined)
    throw invalid(event, 'its issue or pull request has no number');
  const clip = new Clip();
  const repository = clip.text(textAt(objectAt(payload, 'repository'), 'full_name'), 'name', 'repository');
  const source = clip.text(sourceOf(payload), 'url', 'source');
  const severity = severityOf(kind, payload);
  return {
    specversion: '1.0',
    id,
    source,
    type: clip.text(type, 'name', 'type'),
    subject: clip.text(subjectOf(event, payload, repository, source), 'title', 'subject'),
    time: timeOf(payload, receivedAt),
    datacontenttype: 'application/json',
    kind,
    org,
    repository,
    actor: clip.text(actorOf(payload), 'name', 'actor'),
    actortype: actorTypeOf(payload),
    authorassociation: associationOf(payload),
    hops: readHops(textsOf(payload, thread), branchOf(event, payload)),
    correlationid: id,
    ...(severity && { severity }),
    data: readData(event, payload, thread, clip),
  };
}

/** Returns the severity of an alert. Anything else that needs attention is high, because it is broken now. */
function severityOf(kind: Kind, payload: JsonObject): Severity | undefined {
  return githubSeverity(payload) ?? (kind === 'needs_attention' ? 'high' : undefined);
}

/** Returns the texts written with this event or, if there are none, those of what it is about. */
function textsOf(payload: JsonObject, thread: Thread | undefined): string[] {
  for (const key of ['comment', 'review', 'release']) {
    const part = payload[key];
    if (isObject(part)) return [textAt(part, 'body')];
  }
  if (thread !== undefined) return [textAt(thread.part, 'body')];
  if (isObject(payload.check_run)) return [textAt(objectAt(payload.check_run, 'output'), 'summary')];
  const commits = [...objectsAt(payload, 'commits'), objectAt(payload, 'head_commit')];
  return commits.map((commit) => textAt(commit, 'message'));
}

function invalid(event: string, problem: string): MeshError {
  return new MeshError('payload-invalid', { event, problem });
}
