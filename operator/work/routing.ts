import type * as z from 'zod';
import type { GeneralView, PeerView, RouteTestRequestSchema, RouteTestView } from '#protocols/api/operator.ts';
import type { ReplayRequest, ReplayView } from '#protocols/api/work.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { resolveGeneralName } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import type { RoleName } from '#protocols/names.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { eventFromPayload, type NormalizePayload } from '../events/api-event.ts';
import { createReplayEvent } from '../events/replay.ts';
import type { RoutesInForce } from '../routes/routes-in-force.ts';

export interface RoutingOptions {
  /** Org of this node. */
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
    peers(isAll: boolean): readonly Pick<PeerView, 'peer' | 'name'>[];
  };
  readonly routes: Pick<RoutesInForce, 'test'>;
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
    return this.#hasRole('orchestrator') || this.#hasRole('aggregator');
  }

  /** @throws MeshError `not-found` for an unknown event, an unsupported payload, and without a live orchestrator */
  async test(request: RouteTestRequest): Promise<RouteTestView> {
    return this.#testRoute(await this.#resolveEvent(request));
  }

  /** Resolves once the new event is recorded. @throws MeshError `not-found` */
  async replay({ id, to, dryRun = false }: ReplayRequest): Promise<ReplayView> {
    const { journal, runtime } = this.#parts;
    const original = await this.#find(id);
    const general = to === undefined ? {} : { to: this.#resolveGeneral(to) };
    const event = createReplayEvent(original, { unique: runtime.ulid(), ...general });
    // A real replay must not depend on another node.
    const route = dryRun || this.#hasRole('orchestrator') ? await this.#testRoute(event) : undefined;
    if (!dryRun) await journal.append({ type: 'event', at: timestamp(runtime), event });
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

  #hasRole(role: RoleName): boolean {
    return this.#options.roles?.includes(role) ?? true;
  }

  async #testRoute(event: MeshEvent): Promise<RouteTestView> {
    const route = await this.#parts.routes.test(event);
    const names = this.#parts.queries.peers(true).map(({ peer, name }) => [peer, name]);
    return { ...route, names: Object.fromEntries(names) };
  }

  /** An event would wait a week for an unknown general, so a misspelt name fails immediately. */
  #resolveGeneral(text: string): string {
    const name = resolveGeneralName(text);
    if (this.#parts.queries.generals().some((general) => general.name === name)) return name;
    throw new MeshError('not-found', { what: 'general', id: text });
  }
}
