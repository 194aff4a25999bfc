import type { Runtime } from '#roles/ports/runtime.ts';
import type { HostPort } from '../addresses.ts';
import type { AddressSource } from '../discovery/address-source.ts';
import type { JoinProblem } from '../discovery/finder.ts';
import { type ControlServer, MachineList } from './machine-list.ts';
import { isOnOverlay, ORG_TAG_PREFIX, type OverlayPath, selectNodeAddresses } from './machines.ts';

export interface OverlayOptions {
  readonly org: string;
  /** Tags of machines that run nodes. */
  readonly tags: readonly string[];
  /** Port for peers. */
  readonly port: number;
  /** Port for other orgs. */
  readonly borderPort: number;
}

export interface OverlayParts {
  readonly servers: readonly ControlServer[];
  readonly runtime: Pick<Runtime, 'monotonic'>;
}

/** Only orchestrators talk to other orgs. */
const BORDER_TAG = 'tag:mindmesh-orchestrator';

/** Finds nodes among the machines of the tailnets that this machine is on. */
export class Overlay {
  readonly #options: OverlayOptions;
  readonly #servers: readonly ControlServer[];
  readonly #lists: readonly MachineList[];

  constructor(options: OverlayOptions, { servers, runtime }: OverlayParts) {
    this.#options = options;
    this.#servers = servers;
    this.#lists = servers.map((server) => new MachineList(server, { runtime }));
  }

  /** Discovery sources for the nodes of this org. */
  sources(): readonly AddressSource[] {
    const { org, tags, port } = this.#options;
    return this.#lists.map((list) => ({
      name: list.name,
      addresses: async () => selectNodeAddresses(await list.getFresh(), { org, tags, port, isOwn: true }),
      stop: () => list.stop(),
    }));
  }

  /** Servers whose list of machines cannot be refreshed, with the reason. */
  problems(): readonly JoinProblem[] {
    return this.#lists.flatMap(({ name, problem }) => (problem === undefined ? [] : [{ where: name, problem }]));
  }

  /**
   * Returns the tag of this org, if its absence may be why this machine reaches no peer.
   * @param unreached multiaddrs that do not respond
   */
  suspectTag(unreached: readonly string[]): { readonly name: string; readonly isMissing: boolean } | undefined {
    const name = `${ORG_TAG_PREFIX}${this.#options.org}`;
    const tags = this.#servers.find(({ ownTags }) => ownTags !== undefined)?.ownTags;
    if (tags !== undefined) return tags.includes(name) ? undefined : { name, isMissing: true };
    return unreached.some((address) => isOnOverlay(address.split('/')[2] ?? ''))
      ? { name, isMissing: false }
      : undefined;
  }

  /** Returns a lookup of how packets travel to an address, as far as it is known. */
  async createPathLookup(): Promise<(host: string) => OverlayPath | undefined> {
    const lists = await Promise.all(this.#lists.map((list) => list.fetchPaths()));
    return (host) =>
      isOnOverlay(host) ? lists.map((ways) => ways.get(host)).find((way) => way !== undefined) : { way: 'direct' };
  }

  /** Addresses at which another org may have its border, from the cached lists. */
  findBorders(org: string): readonly HostPort[] {
    const filter = { org, tags: [BORDER_TAG], port: this.#options.borderPort, isOwn: false };
    return this.#lists.flatMap(({ latest }) => selectNodeAddresses(latest, filter));
  }
}
