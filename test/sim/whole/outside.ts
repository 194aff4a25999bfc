import { buildEventId, type EventId } from '../../../protocols/ids.ts';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import type { Observer } from './observer.ts';
import { SERVICE_KIND } from './routes.ts';
import type { Delivery } from './schedule.ts';
import type { SimNode } from './sim-node.ts';
import { wallAt } from './sim-runtime.ts';
import type { World } from './world.ts';

/** A webhook as GitHub stores it; it is repeated only on request. */
interface Webhook {
  readonly guid: string;
  readonly subject: string;
  readonly kind: Delivery['kind'];
  readonly pull?: Delivery['pull'];
  readonly mac: string;
  /** What happened. Another webhook reports the same act with another signature. */
  readonly act: string;
}

const PERSON_EVERY = 5;
/** Webhooks by number of the delivery. */
const SENT = new WeakMap<World, Map<number, Webhook>>();

/** Sends a webhook once, like GitHub: if no node answers, it is not repeated. */
export function deliver(delivery: Delivery, world: World, observer: Observer): void {
  const sent = SENT.get(world) ?? new Map<number, Webhook>();
  const webhook = webhookOf(delivery, sent);
  SENT.set(world, sent.set(delivery.id, webhook));
  observer.sends(buildEventId('github', webhook.guid), webhook.act);
  if (delivery.isBad) world.outages.badInputs.add(buildEventId('github', webhook.guid));
  // People push to the same branches.
  if (delivery.id % PERSON_EVERY === 0) world.github.branches.pushByPerson(`b${delivery.id % 2}`);
  send(webhook, world.host(delivery.to).node, world, observer);
}

/**
 * The same body is about the same act and subject. Only the id, which GitHub does not sign, and the signature of
 * another hook may differ.
 */
function webhookOf({ id, kind, subject, pull, repeats }: Delivery, sent: ReadonlyMap<number, Webhook>): Webhook {
  const guid = `event-${id}`;
  const first = repeats && sent.get(repeats.id);
  if (first === undefined) return { guid, subject, kind, mac: `mac-${id}`, act: `act-${id}`, ...(pull && { pull }) };
  if (repeats?.as === 'same id') return first;
  return { ...first, guid, ...(id % 2 === 1 && { mac: `mac-${id}` }) };
}

/** Repeats a delivery to any running aggregator, as a load balancer would. */
export function redeliver(guid: string, world: World, observer: Observer): void {
  const webhook = [...(SENT.get(world)?.values() ?? [])].find((each) => each.guid === guid);
  const node = world.running().find(({ aggregator }) => aggregator !== undefined);
  if (webhook) send(webhook, node, world, observer);
}

function send(webhook: Webhook, node: SimNode | undefined, world: World, observer: Observer): void {
  const { clock, github } = world;
  const id = buildEventId('github', webhook.guid);
  const at = wallAt(clock.now);
  const entry = { id: String(github.deliveries.length + 1), guid: webhook.guid, at, event: 'issues', status: 0 };
  const place = github.deliveries.push(entry) - 1;
  if (node?.aggregator === undefined) {
    observer.note('world', 'nobody answers', id);
    return;
  }
  const delivery = {
    status: 'event',
    event: eventOf(webhook, id, at),
    mac: webhook.mac,
    act: webhook.act,
  } as const;
  void node.aggregator.admit(delivery, 'github').then((outcome) => {
    if (!node.isAlive()) return;
    const isTaken = outcome.status === 'accepted' || outcome.status === 'duplicate';
    const known = isTaken ? outcome.eventId : id;
    github.deliveries[place] = { ...entry, status: STATUS[outcome.status] };
    observer.note('world', `${node.card.name} answers ${outcome.status} to ${id}`, known);
    // The same body with another id is answered with the existing id.
    if (isTaken) observer.sent.delete(id);
    if (isTaken) observer.answered(node.card.name, known);
  });
}

const STATUS = { accepted: 202, duplicate: 200, ping: 200, 'not-ours': 204, refused: 503 } as const;

function eventOf({ subject, kind, pull }: Webhook, id: EventId, at: number) {
  const [repository = '', digits] = subject.split('#');
  const number = Number(digits);
  const envelope = { id, correlationid: id, kind, subject, repository };
  // A service is not sent the id of the event.
  const issue = kind === SERVICE_KIND ? { number, title: id } : { number };
  if (pull === undefined) return issueEvent(issue, { ...envelope, time: new Date(at).toISOString() });
  // GitHub reports the time of the act, however late the webhook is.
  const time = new Date(wallAt(pull.at)).toISOString();
  const type = `com.github.pull_request.${pull.action}`;
  const event = pullRequestEvent({ number, head: { ref: 'topic', sha: pull.head } }, { ...envelope, time, type });
  return { ...event, data: { ...event.data, ...(pull.before && { facts: { before: pull.before } }) } };
}
