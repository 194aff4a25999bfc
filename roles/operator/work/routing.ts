import type * as z from 'zod';
import type { GeneralView, PeerView, RouteTestRequestSchema, RouteTestView } from '../../../protocols/api/operator.ts';
import type { ReplayRequest, ReplayView } from '../../../protocols/api/work.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { resolveGeneralName } from '../../../protocols/generals.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { timestamp } from '../../../protocols/time.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { loadEventHistory } from '../../replica/queries/event-histories.ts';
import { eventFromPayload, type NormalizePayload } from '../events/api-event.ts';
import { createReplayEvent } from '../events/replay.ts';

/** What route tests need of an orchestrator. */
export interface RouteTester {
  /** Returns how routing would decide about an event now. */
  routeTest(event: MeshEvent): RouteTestView;
}

export interface RoutingOptions {
  /** Name and org of this node. */
  readonly name: string;
  readonly org: string;
  /** Default: all. */
  readonly roles?: readonly string[];
}

export interface RoutingParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
  readonly queries: {
    findEvent(id: string): Promise<EventId | undefined>;
    generals(): readonly Pick<GeneralView, 'name'>[];
    peers(): readonly Pick<PeerView, 'peer' | 'name'>[];
  };
  /** Absent on nodes without that role: they cannot route events. */
  readonly orchestrator?: RouteTester;
  readonly normalize: NormalizePayload;
}

type RouteTestRequest = z.output<typeof RouteTestRequestSchema>;

/** Shows an operator where events would go, and replays them. */
export class RoutingService {
  readonly #options: RoutingOptions;
  readonly #parts: RoutingParts;

  constructor(options: RoutingOptions, parts: RoutingParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** With credentials, other nodes accept events only from orchestrators and aggregators. */
  get mayWriteEvents(): boolean {
    return this.#options.roles?.some((role) => role === 'orchestrator' || role === 'aggregator') ?? true;
  }

  /**
   * @throws MeshError `not-found` for an unknown event, an unsupported payload, and on a node that is not an
   * orchestrator
   */
  async test(request: RouteTestRequest): Promise<RouteTestView> {
    return this.#testRoute(this.#requireOrchestrator(), await this.#resolveEvent(request));
  }

  /** Resolves once the new event is recorded. @throws MeshError `not-found` */
  async replay({ id, to, dryRun = false }: ReplayRequest): Promise<ReplayView> {
    const { journal, runtime } = this.#parts;
    const original = await this.#find(id);
    const general = to === undefined ? {} : { to: this.#resolveGeneral(to) };
    const event = createReplayEvent(original, { unique: runtime.ulid(), ...general });
    const orchestrator = dryRun ? this.#requireOrchestrator() : this.#parts.orchestrator;
    const route = orchestrator && this.#testRoute(orchestrator, event);
    if (!dryRun) await journal.append({ v: WIRE_VERSION, type: 'event', at: timestamp(runtime), event });
    return {
      ...(!dryRun && { eventId: event.id }),
      causationid: original.id,
      hops: event.hops,
      ...general,
      ...(route && { route }),
    };
  }

  async #resolveEvent(request: RouteTestRequest): Promise<MeshEvent> {
    if ('eventId' in request) return this.#find(request.eventId);
    if (!('payload' in request)) return request.event;
    const { runtime, normalize } = this.#parts;
    const context = { org: this.#options.org, now: runtime.wall(), unique: runtime.ulid() };
    const event = eventFromPayload(request.event, request.payload, context, normalize);
    if (event === undefined)
      throw new MeshError(
        'not-found',
        { what: 'supported GitHub event', id: request.event },
        { fix: 'Use the value of the X-GitHub-Event header, such as pull_request or issues.' },
      );
    return event;
  }

  async #find(id: string): Promise<MeshEvent> {
    const known = await this.#parts.queries.findEvent(id);
    const history = known && (await loadEventHistory(known, this.#parts));
    if (history?.event === undefined) throw new MeshError('not-found', { what: 'event', id });
    return history.event;
  }

  #requireOrchestrator(): RouteTester {
    const { orchestrator } = this.#parts;
    if (orchestrator !== undefined) return orchestrator;
    throw new MeshError(
      'not-found',
      { what: 'orchestrator on the node', id: this.#options.name },
      { fix: 'Run this command on an orchestrator (see `mindmesh peers`).' },
    );
  }

  #testRoute(orchestrator: RouteTester, event: MeshEvent): RouteTestView {
    const names = this.#parts.queries.peers().map(({ peer, name }) => [peer, name]);
    return { ...orchestrator.routeTest(event), names: Object.fromEntries(names) };
  }

  /** An event would wait a week for an unknown general, so a misspelt name fails immediately. */
  #resolveGeneral(text: string): string {
    const name = resolveGeneralName(text);
    if (this.#parts.queries.generals().some((general) => general.name === name)) return name;
    throw new MeshError('not-found', { what: 'general', id: text });
  }
}
