import type { Definitions, GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import type { SetRefusal } from '#protocols/definitions/set-report.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import { buildEventId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import {
  type TrialControl,
  type TrialEnd,
  type TrialOrder,
  TrialOrderSchema,
  toTrialError,
} from '#protocols/wire/trial-frames.ts';
import { buildCampaignEvent } from '#roles/orchestrator/schedules/campaign-event.ts';
import { buildRepositoryEvent } from '#roles/orchestrator/schedules/repository-event.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import type { Link, LinkHandler, Mesh } from '#roles/ports/mesh/links.ts';
import { respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { SetWriter } from '#roles/ports/orgs/set-revocations.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { withKnownName } from '#roles/replica/tables/repository-names.ts';
import { startsCampaigns } from '../automate/campaigns/select.ts';
import { withDefinitions } from '../context/prompts/definitions.ts';
import { resolveManifest } from '../context/prompts/manifests.ts';
import type { HandlerParts } from '../handlers.ts';
import { Trial } from './trial.ts';

export interface TrialServerParts {
  readonly mesh: Pick<Mesh, 'serve'>;
  readonly handlerParts: HandlerParts;
  /** Returns why this node would not accept a set from the caller (T12). */
  readonly findWriterRefusal: (caller: SetWriter) => SetRefusal | undefined;
  /** Whether the credential of this node names the general. Otherwise no budget would count its usage. */
  readonly mayRun: (general: string) => boolean;
  readonly mayAccept: () => boolean;
  /** Returns the event that the general's schedule would create now; undefined if it has none. */
  readonly createScheduleEvent: (definition: GeneralDefinition) => MeshEvent | undefined;
}

/** Trials bypass the queues of real tasks, but share their model. */
export const MAX_RUNNING_TRIALS = 2;

const decodeOrder = createFrameDecoder(TrialOrderSchema);

/** Runs trials for the nodes that may apply definitions to this node. */
export class TrialServer {
  readonly #parts: TrialServerParts;
  readonly #running = new Set<AbortController>();

  /** Registers the protocol handler immediately. */
  constructor(parts: TrialServerParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.trial, (link) => this.#accept(link));
  }

  stop(): void {
    for (const trial of this.#running) trial.abort(new Error('the node is shutting down'));
  }

  async run(order: TrialOrder, caller: PeerId, { signal, onProgress }: TrialControl): Promise<TrialEnd> {
    const refusal = this.#parts.findWriterRefusal({ writer: caller, credential: order.credential });
    if (refusal !== undefined) return refuse(`accepts no definitions from ${caller} (${refusal.problem})`);
    if (this.#running.size >= MAX_RUNNING_TRIALS) return refuse(`already runs ${MAX_RUNNING_TRIALS} trials`);
    if (!this.#parts.mayAccept()) return refuse('is overloaded or not ready');
    const stopped = new AbortController();
    this.#running.add(stopped);
    try {
      return await this.#run(order, { signal: AbortSignal.any([signal, stopped.signal]), onProgress });
    } catch (error) {
      return toTrialError(error);
    } finally {
      this.#running.delete(stopped);
    }
  }

  async #run(order: TrialOrder, control: TrialControl): Promise<TrialEnd> {
    const { definitions, problems } = parseDefinitions([order.file]);
    const name = definitions.generals[0]?.manifest.name ?? definitions.extensions[0]?.general;
    if (name === undefined || problems.length > 0) return refuse('cannot read the file, and may need an upgrade');
    if (hasTrait(name, 'develops')) return refuse(`cannot run ${name} without effects, because it executes code`);
    if (!this.#parts.mayRun(name)) return refuse(`has a credential that does not name the general ${name}`);
    const events = await this.#loadEvents(order, definitions);
    if (events.length === 0) return refuse('has not received the event');
    const parts = withDefinitions(this.#parts.handlerParts, definitions);
    const manifest = resolveManifest({ name, specialisations: [], concurrency: 1, capacity: 1 }, parts.manifests);
    return { type: 'result', result: await new Trial(order, manifest, control, parts).run(events) };
  }

  async #loadEvents({ events, repository }: TrialOrder, { generals }: Definitions): Promise<readonly MeshEvent[]> {
    const { createScheduleEvent, handlerParts } = this.#parts;
    if (repository !== undefined)
      return generals.filter(startsCampaigns).map((each) => this.#createEvent(each, repository));
    if (events.length === 0) return generals.flatMap((each) => createScheduleEvent(each) ?? []);
    const histories = await Promise.all(events.map((id) => loadEventHistory(id, handlerParts)));
    return histories.flatMap(({ event }) => (event === undefined || isFromOtherOrg(event) ? [] : [event]));
  }

  #createEvent(general: GeneralDefinition, repository: string): MeshEvent {
    const { self, runtime, tables } = this.#parts.handlerParts;
    const fields = {
      id: buildEventId('trial', runtime.ulid()),
      org: self.org,
      actor: 'mindmesh',
      time: runtime.wall(),
    };
    const start = buildCampaignEvent(general, { names: [repository] }, fields);
    return withKnownName(buildRepositoryEvent(start, start.data.campaign, repository), tables);
  }

  #accept(link: Link): LinkHandler {
    const closed = new AbortController();
    const onProgress = (text: string) => {
      link.send(encodeFrame({ type: 'progress', text })).catch((error: unknown) => link.close(errorMessage(error)));
    };
    const handler = respondOnce(link, async (bytes) => {
      const order = decodeOrder(bytes, link.peer);
      return encodeFrame(await this.run(order, link.peer, { signal: closed.signal, onProgress }));
    });
    return { ...handler, closed: () => closed.abort() };
  }
}

function refuse(problem: string): TrialEnd {
  return { type: 'refused', problem };
}
