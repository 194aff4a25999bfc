import type { Concern, RouteTestView, RouteView, RoutingView } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { compareText, type PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { createFrameDecoder, encodeFrame, type FrameDecoder } from '#protocols/wire/frames.ts';
import {
  type FollowedSet,
  RouteListSchema,
  type RoutesRequest,
  RoutesRequestSchema,
  RouteTestReplySchema,
} from '#protocols/wire/routes-frames.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { type RequestParts, requestOnce, respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import { warning } from '../health/concerns/concern.ts';

export interface RoutesInForceOptions {
  readonly self: Pick<NodeCard, 'peer' | 'name' | 'org'>;
  /** Digest of this node's local routes. It changes with the inherited ones. */
  readonly digest: string;
  /** Digest of those in its configuration, if the node is an orchestrator. */
  readonly configured?: string;
  /** Whether that configuration changes the built-in routes. */
  readonly isCustomised: boolean;
}

/** The routes that this node follows as an orchestrator. */
export interface OwnRoutes {
  list(): Promise<RouteView[]>;
  test(event: MeshEvent): RouteTestView;
  describeSet?(): FollowedSet | undefined;
}

export interface RoutesInForceParts extends RequestParts {
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly roster: Pick<Roster, 'members'>;
  /** Absent on nodes without the role. */
  readonly own?: OwnRoutes;
}

/** The orchestrator whose routes are shown. */
interface Source {
  readonly peer: PeerId;
  readonly name: string;
  readonly digest: string;
  readonly configured?: string;
  readonly set?: FollowedSet;
}

/** More timeouts than these would outlast that of the operator's client. */
const MAX_ASKED_ORCHESTRATORS = 2;

const decodeRequest = createFrameDecoder(RoutesRequestSchema);
const decodeList = createFrameDecoder(RouteListSchema);
const decodeTest = createFrameDecoder(RouteTestReplySchema);

/** Lists and tests the routes that the org follows. Only orchestrators have them, so other nodes ask one. */
export class RoutesInForce {
  readonly #options: RoutesInForceOptions;
  readonly #parts: RoutesInForceParts;

  /** Registers the protocol handler immediately. */
  constructor(options: RoutesInForceOptions, parts: RoutesInForceParts) {
    this.#options = options;
    this.#parts = parts;
    const { mesh, own } = parts;
    if (own === undefined) return;
    mesh.serve(PROTOCOLS.routes, (link) => respondOnce(link, (bytes) => this.#respond(own, link.peer, bytes)));
  }

  /** @throws MeshError `not-found` without a live orchestrator that can respond, `peer-unreachable` */
  async list(): Promise<RoutingView> {
    const { own } = this.#parts;
    const { routes, ...source } = own
      ? { ...this.#describeSelf(), routes: await own.list() }
      : await this.#ask({ type: 'list' }, decodeList);
    const { orchestrators, concerns } = this.#compare(source);
    return { routes: routes.map((route) => ({ ...route, orchestrators })), concerns };
  }

  /** Returns how an event would be routed now. @throws MeshError like `list` */
  async test(event: MeshEvent): Promise<RouteTestView> {
    const { own } = this.#parts;
    const { route, ...source } = own
      ? { ...this.#describeSelf(), route: own.test(event) }
      : await this.#ask({ type: 'test', event }, decodeTest);
    return { ...route, orchestrator: source.name, concerns: this.#compare(source).concerns };
  }

  async #respond(own: OwnRoutes, peer: PeerId, bytes: Uint8Array): Promise<Uint8Array> {
    if (!this.#listMembers().some((member) => member.peer === peer)) {
      throw new MeshError('credential-refused', { peer, problem: 'the node does not belong to this org' });
    }
    const request = decodeRequest(bytes, peer);
    const reply = request.type === 'list' ? { routes: await own.list() } : { route: own.test(request.event) };
    const { digest, configured } = this.#options;
    return encodeFrame({ ...reply, digest, configured, set: own.describeSet?.() });
  }

  async #ask<Reply>(request: RoutesRequest, decode: FrameDecoder<Reply>) {
    const asked = this.#listOtherOrchestrators()
      .sort((a, b) => Number(isResponsive(b)) - Number(isResponsive(a)))
      .slice(0, MAX_ASKED_ORCHESTRATORS);
    if (asked.length === 0) throw createNoOrchestratorError(this.#options.self.org);
    for (const { peer, presence } of asked) {
      const bytes = await requestOnce(this.#parts, PROTOCOLS.routes, peer, encodeFrame(request));
      if (bytes !== undefined) return { ...decode(bytes, peer), peer, name: presence.card.name };
    }
    throw new MeshError(
      'peer-unreachable',
      { peer: joinNames(asked), problem: 'no orchestrator responded to the request for its routes' },
      { fix: 'Try again, or run this command on an orchestrator. `mindmesh peers` shows their state.' },
    );
  }

  /** Returns the orchestrators that are known to have the same routes as `source`, and warns of all other routes. */
  #compare(source: Source): { orchestrators: string[]; concerns: Concern[] } {
    const { self, digest, isCustomised } = this.#options;
    const others = this.#listOtherOrchestrators().filter(({ peer }) => peer !== source.peer);
    const followers = others.filter(({ presence }) => presence.definitions?.running?.id === source.set?.id);
    const same = followers.filter((member) => getDigest(member) === source.digest);
    const different = others.filter((member) => (getDigest(member) ?? source.digest) !== source.digest);
    const concerns = [
      different.length > 0 &&
        warning(
          'settings',
          `these are the routes of ${source.name}, but other orchestrators have different ones: ${joinNames(different)}`,
          'Run this command there to see them. Set `routes` and `routing` on only one orchestrator, or to the same values on all, and restart the nodes that you change.',
        ),
      ...checkSet(source, others),
      // Nodes often share one configuration, whose routes are then in force.
      isCustomised &&
        digest !== source.digest &&
        digest !== source.configured &&
        warning(
          'config',
          `\`routes\` and \`routing\` have no effect on ${self.name}: it is not an orchestrator`,
          'Move them to the configuration of an orchestrator, and restart it.',
        ),
    ];
    return {
      orchestrators: [source.name, ...same.map(getName)].sort(compareText),
      concerns: concerns.filter((concern) => concern !== false),
    };
  }

  #describeSelf(): Source {
    const { self, digest } = this.#options;
    return { peer: self.peer, name: self.name, digest, set: this.#parts.own?.describeSet?.() };
  }

  /** Sorted by name, so that all nodes ask the same one. */
  #listOtherOrchestrators(): Member[] {
    return this.#listMembers()
      .filter(({ peer }) => peer !== this.#options.self.peer)
      .filter(({ live, presence }) => live && !presence.draining && presence.card.roles.includes('orchestrator'))
      .sort((a, b) => compareText(getName(a), getName(b)));
  }

  #listMembers(): Member[] {
    return this.#parts.roster.members().filter(({ presence }) => presence.card.org === this.#options.self.org);
  }
}

/** An orchestrator that has opted in and is still to receive the set is no concern: it follows within seconds. */
function checkSet({ name, set }: Source, others: readonly Member[]): Concern[] {
  const fix = 'Set `definitions.from` in the configuration of each of them. `mindmesh status` shows details.';
  if (set === undefined) {
    const followers = others.filter(({ presence }) => presence.definitions?.running !== undefined);
    const problem = `${name} follows no applied definitions, but other orchestrators do: ${joinNames(followers)}`;
    const optIn = `Run this command there to see their routes. Set \`definitions.from\` on ${name}, and restart it.`;
    return followers.length === 0 ? [] : [warning('settings', problem, optIn)];
  }
  const ignoring = others.filter(
    ({ presence: { definitions } }) =>
      !definitions?.from.length || definitions.skipped?.some(({ id }) => id === set.id),
  );
  return [
    ignoring.length > 0 &&
      warning(
        'settings',
        `some orchestrators route their share of the events without definitions version ${set.version}: ${joinNames(ignoring)}`,
        fix,
      ),
    set.overridden.length > 0 &&
      warning(
        'settings',
        `local routes or generals of ${name} override routes of definitions version ${set.version}: ${set.overridden.join(', ')}`,
        `To use the applied ones, remove the local ones from \`routes\` or \`node.generalsDir\` of ${name}, and restart it.`,
      ),
  ].filter((concern) => concern !== false);
}

function createNoOrchestratorError(org: string): MeshError {
  const fix = 'Only orchestrators route events. Start one; `mindmesh peers` shows the known nodes.';
  return new MeshError('not-found', { what: 'live orchestrator in the organisation', id: org }, { fix });
}

function isResponsive({ quiet, connected, presence }: Member): boolean {
  return connected && !quiet && presence.ready;
}

/** Undefined while the node is starting. */
function getDigest({ presence }: Member): string | undefined {
  return presence.health?.settings?.routes;
}

function getName({ presence }: Member): string {
  return presence.card.name;
}

function joinNames(members: readonly Member[]): string {
  return members.map(getName).join(', ');
}
