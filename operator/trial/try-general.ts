import type { SelectionParts } from '#agents/automate/campaigns/select.ts';
import { selectRepositories, startsCampaigns } from '#agents/automate/campaigns/select.ts';
import type { TrialMessage, TrialRequest, TrialView } from '#protocols/api/trial.ts';
import type { DefinitionFile, GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { invalidDefinitionsError } from '#protocols/definitions/file-problems.ts';
import { parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import {
  type TrialControl,
  type TrialEnd,
  type TrialOrder,
  TrialReplySchema,
  toTrialError,
} from '#protocols/wire/trial-frames.ts';
import { reachesChat } from '#roles/policy/definitions/chat.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { listConnections } from '#roles/replica/tables/connections.ts';
import { addForgeHost } from '../definitions/forge-host.ts';
import { listOnlyHosts } from '../names/forge-hosts.ts';
import { findTrialEvents, type TrialEventParts, type TriedGeneral } from './trial-events.ts';
import { rankTrialNodes, type TrialPlacement } from './trial-nodes.ts';

export interface TryParts
  extends TrialEventParts,
    Pick<SelectionParts, 'listConnected'>,
    Omit<TrialPlacement, 'event' | 'clusters'> {
  readonly mesh: Pick<Mesh, 'open'>;
  readonly listFailedConditions: (definition: GeneralDefinition, event: MeshEvent) => readonly string[];
  readonly getCredential: () => TrialOrder['credential'];
  /** Absent unless this node has the role general. */
  readonly own?: { run(order: TrialOrder, caller: PeerId, control: TrialControl): Promise<TrialEnd> };
}

const MAX_NAMED_NODES = 10;

const decodeReply = createFrameDecoder(TrialReplySchema);

/**
 * Runs a trial on the best node that accepts it, and returns its last message.
 * @throws MeshError `definitions-invalid`, `usage`, `not-found`, `trial-refused`
 */
export async function tryGeneral(request: TrialRequest, control: TrialControl, parts: TryParts): Promise<TrialMessage> {
  const { cluster, by = 'operator' } = request;
  const file = await completeHost(request.file, parts);
  const general = parseGeneral(file);
  const [route] = general.definition?.routes ?? [];
  const repository = await chooseRepository(general, request.event, parts);
  if (route?.schedule !== undefined && repository === undefined && request.event !== undefined)
    throw new MeshError('usage', { problem: `${file.name} runs on a schedule` }, { fix: 'Omit the event.' });
  const { events, matches } =
    route?.schedule || repository
      ? { events: [], matches: true }
      : await findTrialEvents(general, request.event, parts);
  const isChosen = request.event !== undefined;
  const order = {
    file,
    repository,
    events: events.map(({ id }) => id),
    isChosen,
    matches,
    by,
    credential: parts.getCredential(),
  };
  const clusters = cluster === undefined ? general.definition?.clusters : [cluster];
  const [event] = events;
  const failed = !matches && general.definition && event ? parts.listFailedConditions(general.definition, event) : [];
  const { definition } = general;
  const placement = { ...parts, event, clusters, general: definition?.manifest };
  const refusals: string[] = [];
  for (const { card, problem } of rankTrialNodes(parts.roster.members(), { ...placement, repository })) {
    control.signal.throwIfAborted();
    const end =
      problem === undefined ? await send(order, card.peer, control, parts) : { type: 'refused' as const, problem };
    if (end.type === 'result')
      return { ...end, result: withChatNote({ ...end.result, notes: [...end.result.notes, ...failed] }, parts) };
    if (end.type === 'error') return end;
    refusals.push(`${card.name} ${end.problem}`);
  }
  const reasons = refusals.slice(0, MAX_NAMED_NODES).join('; ') || 'no node runs generals';
  throw new MeshError('trial-refused', { file: file.name, reasons });
}

async function completeHost(file: DefinitionFile, { self, roster, tables }: TryParts): Promise<DefinitionFile> {
  const cards = roster.members().flatMap(({ presence: { card } }) => (card.org === self.org ? card : []));
  const known = (await listConnections(tables)).flatMap(([, { names }]) => names);
  return addForgeHost(file, listOnlyHosts(cards, known));
}

async function chooseRepository(
  { definition }: TriedGeneral,
  named: string | undefined,
  parts: TryParts,
): Promise<string | undefined> {
  if (definition === undefined || !startsCampaigns(definition)) return undefined;
  return (await selectRepositories(definition, named === undefined ? [] : [named], parts)).names[0];
}

function parseGeneral(file: DefinitionFile): TriedGeneral {
  const { definitions, problems } = parseDefinitions([file]);
  if (problems.length > 0) throw invalidDefinitionsError(file.name, problems);
  const [definition] = definitions.generals;
  const name = definition?.manifest.name ?? definitions.extensions[0]?.general;
  if (name !== undefined) return { name, definition };
  const fix = 'Pass the Markdown file of a general. To test routes, run `mindmesh routes test`.';
  throw new MeshError('usage', { problem: `${file.name} defines no general` }, { fix });
}

function withChatNote(view: TrialView, { roster }: TryParts): TrialView {
  const { general, withheld, notes } = view;
  const cards = roster.members().map(({ presence }) => presence.card);
  if (reachesChat(general, cards) || !withheld.some(({ kind }) => kind === 'chat')) return view;
  const note = `No aggregator has a chat channel for ${general}, so nobody would get the answer. Add one to notices.channels.`;
  return { ...view, notes: [...notes, note] };
}

/** A node that has started the trial is not replaced by another, which would pay for it again. */
async function send(order: TrialOrder, peer: PeerId, control: TrialControl, parts: TryParts): Promise<TrialEnd> {
  const { self, own, mesh } = parts;
  if (own !== undefined && peer === self.peer) return own.run(order, peer, control);
  const { promise, resolve } = Promise.withResolvers<TrialEnd>();
  const unreachable = { type: 'refused', problem: `is unreachable from ${self.name}` } as const;
  let hasStarted = false;
  const frame = (bytes: Uint8Array) => {
    const reply = decodeReply(bytes, peer);
    if (reply.type !== 'progress') return resolve(reply);
    hasStarted = true;
    control.onProgress(reply.text);
  };
  const closed = () => {
    const error = new MeshError('peer-unreachable', { peer, problem: 'the connection closed during the trial' });
    resolve(hasStarted ? toTrialError(error) : unreachable);
  };
  const link = await mesh.open(PROTOCOLS.trial, peer, { frame, closed }).catch(() => undefined);
  if (link === undefined) return unreachable;
  control.signal.addEventListener('abort', closed, { once: true });
  if (control.signal.aborted) closed();
  else link.send(encodeFrame(order)).catch(closed);
  return promise.finally(() => link.close('the trial has ended'));
}
