import { truncateGraphemes } from '#lib/truncate.ts';
import type { DistributeRequest, SourceEvent, SubmittedEvent } from '#protocols/api/mindos.ts';
import type { EventData, MeshEvent, Severity } from '#protocols/events/event.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import { buildEventId, computeDigest, type EventId } from '#protocols/ids.ts';
import { parseSeverity } from '#roles/policy/severity-aliases.ts';
import type { RepositoryAddresses } from '#roles/ports/forge/platform.ts';
import { EventTruncator } from '#roles/text/truncate.ts';

export interface ApiEventContext {
  /** The mesh org of this node. */
  readonly org: string;
  /** Wall-clock milliseconds. */
  readonly now: number;
  /** Makes the id of an event without a time unique. */
  readonly unique: string;
  /** Builds the URL of the event's repository, because callers of the API give only its name. */
  readonly addresses: RepositoryAddresses;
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
 * has. Undefined for a payload that the mesh ignores.
 */
export function eventFromPayload(
  name: string,
  payload: Readonly<Record<string, unknown>>,
  { org, now, unique }: Omit<ApiEventContext, 'addresses'>,
  normalize: NormalizePayload,
): MeshEvent | undefined {
  const normalized = normalize(name, buildEventId('api', unique), payload, { org, receivedAt: now });
  return normalized.status === 'event' ? normalized.event : undefined;
}

/** Returns the event of `POST /distribute`, with the caller's choices, which replace the routes. */
export function eventFromDistributeRequest(request: DistributeRequest, context: ApiEventContext): MeshEvent {
  const event = toMeshEvent(request.event, context);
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
export function toMeshEvent(input: SubmittedEvent, context: ApiEventContext): MeshEvent {
  return isMeshEvent(input) ? { ...input, org: context.org } : eventFromSource(input, context);
}

function isMeshEvent(input: SubmittedEvent): input is MeshEvent {
  return input.specversion === '1.0';
}

/** Normalises an event that a script posted. A repeated event gets the same id. */
export function eventFromSource(input: SourceEvent, context: ApiEventContext): MeshEvent {
  const { type: kind, repository, user, metadata, timestamp } = input;
  const number = metadata.pr_number;
  const severity = readSeverity(input);
  return createRootEvent({
    id: buildEventId('api', computeDigest([JSON.stringify(input), timestamp ?? context.unique], 32)),
    source: context.addresses.repositoryUrl(repository),
    type: `com.gitlens.${kind}`,
    subject: number === undefined ? repository : `${repository}#${number}`,
    time: timestamp ?? new Date(context.now).toISOString(),
    kind,
    org: context.org,
    repository,
    actor: user,
    actortype: 'unknown',
    authorassociation: 'UNKNOWN',
    severity,
    data: buildEventData(input, context.addresses),
  });
}

/** Reads the severity from the top level or in the metadata. Default for `needs_attention`: high. */
function readSeverity({ type, metadata, severity = metadata.severity }: SourceEvent): Severity | undefined {
  const declared = typeof severity === 'string' ? parseSeverity(severity) : undefined;
  return declared ?? (type === 'needs_attention' ? 'high' : undefined);
}

function buildEventData(input: SourceEvent, addresses: RepositoryAddresses): EventData {
  const { pr_number: number, title = '', description = '', ...others } = input.metadata;
  const clip = new EventTruncator();
  const texts = {
    title: clip.text(title, 'title', 'metadata.title'),
    body: clip.text(description, 'body', 'metadata.description'),
  };
  const facts = flattenFacts(others, clip);
  const { truncated } = clip;
  const truncation = truncated.length > 0 && { truncated };
  if (number === undefined) return { facts: { ...texts, ...facts }, ...truncation };
  const merged = input.type === 'pr_merged';
  return {
    pullRequest: {
      number,
      ...texts,
      url: addresses.pullRequestUrl({ repository: input.repository, number }),
      state: merged || input.type === 'pr_closed' ? 'closed' : 'open',
      draft: false,
      merged,
      author: input.user,
      // The format has no branches.
      base: { ref: '', sha: '' },
      head: { ref: '', sha: '' },
      labels: [],
    },
    ...(Object.keys(facts).length > 0 && { facts }),
    ...truncation,
  };
}

export const MAX_FACTS = 50;
/** Maximum length of a name in the list of truncated fields. */
const MAX_FIELD_CHARS = 32;

/** Facts are flat, so a list or an object becomes its JSON. */
function flattenFacts(
  values: Readonly<Record<string, unknown>>,
  clip: EventTruncator,
): NonNullable<EventData['facts']> {
  const entries = Object.entries(values).filter(([, value]) => value !== null && value !== undefined);
  const facts = clip.list(entries, MAX_FACTS, 'metadata', ([key, value]) => {
    const name = clip.text(key, 'name', 'metadata');
    if (typeof value === 'number' || typeof value === 'boolean') return [name, value] as const;
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return [name, clip.text(text, 'message', `metadata.${truncateGraphemes(name, MAX_FIELD_CHARS)}`)] as const;
  });
  return Object.fromEntries(facts);
}
