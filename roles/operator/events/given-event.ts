import type { DistributeRequest, GivenEvent, SourceEvent } from '../../../protocols/api/mindos.ts';
import type { EventData, MeshEvent, Severity } from '../../../protocols/event.ts';
import { digestOf, type EventId, eventIdOf } from '../../../protocols/ids.ts';
import { severityIn } from '../../policy/severity-words.ts';
import type { ForgeAddresses } from '../../ports/platform.ts';
import { Clip } from '../../text/clip.ts';
import { wholeCharacters } from '../../text/markdown/cut-text.ts';

export interface GivenContext {
  /** The mesh org of this node. */
  readonly org: string;
  /** Wall-clock milliseconds. */
  readonly now: number;
  /** Makes the id of an event without a time unique. */
  readonly unique: string;
  /** Scripts name a repository, but no server. */
  readonly addresses: ForgeAddresses;
}

/** The aggregator's normaliser for GitHub. */
export type NormalizePayload = (
  name: string,
  id: EventId,
  payload: Readonly<Record<string, unknown>>,
  options: { readonly org: string; readonly receivedAt: number },
) => { readonly status: 'event'; readonly event: MeshEvent } | { readonly status: 'not-ours' };

/**
 * Returns the event of a payload as GitHub posts it, without the signature and delivery id that only a real delivery
 * has. Undefined for a payload that is no event for the mesh.
 */
export function eventOfPayload(
  name: string,
  payload: Readonly<Record<string, unknown>>,
  { org, now, unique }: Omit<GivenContext, 'addresses'>,
  normalize: NormalizePayload,
): MeshEvent | undefined {
  const normalized = normalize(name, eventIdOf('api', unique), payload, { org, receivedAt: now });
  return normalized.status === 'event' ? normalized.event : undefined;
}

/** Returns the event of `POST /distribute`, with the caller's choices, which replace the routes. */
export function eventOfDistribute(request: DistributeRequest, context: GivenContext): MeshEvent {
  const event = eventOf(request.event, context);
  // Earlier choices in the event are dropped: only those of this call count.
  const { asked: _, ...data } = event.data;
  const { llm_generals: generals, target_clusters: clusters, distribution_strategy: strategy } = request;
  const asked = { ...(generals && { generals }), ...(clusters && { clusters }), ...(strategy && { strategy }) };
  return { ...event, data: Object.keys(asked).length === 0 ? data : { ...data, asked } };
}

/**
 * A normalised event keeps its id, so that a copy from the mesh is the same event. It belongs to the org that receives
 * it.
 */
export function eventOf(given: GivenEvent, context: GivenContext): MeshEvent {
  return isMeshEvent(given) ? { ...given, org: context.org } : eventOfSource(given, context);
}

function isMeshEvent(given: GivenEvent): given is MeshEvent {
  return given.specversion === '1.0';
}

/** Normalises an event that a script posted. A repeated event gets the same id. */
export function eventOfSource(given: SourceEvent, context: GivenContext): MeshEvent {
  const { type: kind, repository, user, metadata, timestamp } = given;
  const number = metadata.pr_number;
  const severity = severityOf(given);
  const id = eventIdOf('api', digestOf([JSON.stringify(given), timestamp ?? context.unique], 32));
  return {
    specversion: '1.0',
    id,
    source: context.addresses.repositoryUrl(repository),
    type: `com.gitlens.${kind}`,
    subject: number === undefined ? repository : `${repository}#${number}`,
    time: timestamp ?? new Date(context.now).toISOString(),
    datacontenttype: 'application/json',
    kind,
    org: context.org,
    repository,
    actor: user,
    actortype: 'unknown',
    authorassociation: 'UNKNOWN',
    hops: 0,
    correlationid: id,
    ...(severity && { severity }),
    data: dataOf(given, context.addresses),
  };
}

/** Reads the severity beside the type or in the metadata. Default for `needs_attention`: high. */
function severityOf({ type, metadata, severity = metadata.severity }: SourceEvent): Severity | undefined {
  const said = typeof severity === 'string' ? severityIn(severity) : undefined;
  return said ?? (type === 'needs_attention' ? 'high' : undefined);
}

function dataOf(given: SourceEvent, addresses: ForgeAddresses): EventData {
  const { pr_number: number, title = '', description = '', ...others } = given.metadata;
  const clip = new Clip();
  const texts = {
    title: clip.text(title, 'title', 'metadata.title'),
    body: clip.text(description, 'body', 'metadata.description'),
  };
  const facts = factsOf(others, clip);
  const { truncated } = clip;
  const cut = truncated.length > 0 && { truncated };
  if (number === undefined) return { facts: { ...texts, ...facts }, ...cut };
  const merged = given.type === 'pr_merged';
  return {
    pullRequest: {
      number,
      ...texts,
      url: addresses.pullRequestUrl({ repository: given.repository, number }),
      state: merged || given.type === 'pr_closed' ? 'closed' : 'open',
      draft: false,
      merged,
      author: given.user,
      // The format has no branches.
      base: { ref: '', sha: '' },
      head: { ref: '', sha: '' },
      labels: [],
    },
    ...(Object.keys(facts).length > 0 && { facts }),
    ...cut,
  };
}

const MAX_FACTS = 50;
/** Of a name in the list of cut fields. */
const MAX_FIELD_CHARS = 32;

/** Facts are flat, so a list or an object becomes its JSON. */
function factsOf(values: Readonly<Record<string, unknown>>, clip: Clip): NonNullable<EventData['facts']> {
  const given = Object.entries(values).filter(([, value]) => value !== null && value !== undefined);
  const facts = clip.list(given, MAX_FACTS, 'metadata', ([key, value]) => {
    const name = clip.text(key, 'name', 'metadata');
    if (typeof value === 'number' || typeof value === 'boolean') return [name, value] as const;
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return [name, clip.text(text, 'message', `metadata.${wholeCharacters(name, MAX_FIELD_CHARS)}`)] as const;
  });
  return Object.fromEntries(facts);
}
