import { type IncomingMessage, request } from 'node:http';
import * as z from 'zod';
import { errorMessage } from '#protocols/errors.ts';
import type { ControlServer } from './machine-list.ts';
import type { Machine } from './machines.ts';

/** The fields that are used. https://pkg.go.dev/tailscale.com/ipn/ipnstate#Status */
const StatusSchema = z.object({
  BackendState: z.string(),
  /** False in userspace mode. */
  TUN: z.boolean().default(true),
  Self: z.object({ Tags: z.array(z.string()).nullish() }).nullish(),
  Peer: z
    .record(
      z.string(),
      z.object({
        TailscaleIPs: z.array(z.string()).nullish(),
        Tags: z.array(z.string()).nullish(),
        /** The peer's direct endpoint. Empty while packets are relayed. */
        CurAddr: z.string().default(''),
        /** Region of the relay that the machine prefers. */
        Relay: z.string().default(''),
        /** Address of the machine that relays instead of that region, if any. */
        PeerRelay: z.string().default(''),
      }),
    )
    .nullish(),
});

/** https://pkg.go.dev/tailscale.com/client/tailscale/apitype#WhoIsResponse */
const WhoIsSchema = z.object({
  Node: z.object({ Tags: z.array(z.string()).nullish() }),
  UserProfile: z.object({ LoginName: z.string() }),
});
const SelfSchema = z.object({ Self: z.object({ DNSName: z.string() }) });

export const REQUEST_TIMEOUT_MS = 5_000;
/** Watches changes of peers and of this machine's state, without keys and preferences. */
const WATCH_BUS_PATH = '/localapi/v0/watch-ipn-bus?mask=20482';

/** Client of this machine's tailscaled. Its LocalAPI serves every local user who may open the socket. */
export class Tailscaled implements ControlServer {
  readonly name = 'tailscaled';
  ownTags: readonly string[] | undefined;
  readonly #socket: string;

  constructor(socket: string) {
    this.#socket = socket;
  }

  async machines(): Promise<readonly Machine[]> {
    const status = StatusSchema.parse(await this.#getJson('/localapi/v0/status'));
    const { BackendState: state, TUN: hasTun, Peer: peers } = status;
    if (state !== 'Running') throw new Error(`tailscaled is not connected (${state}): run \`tailscale up\``);
    if (!hasTun) {
      throw new Error(
        'tailscaled is in userspace mode, so this node cannot connect to other machines: start tailscaled without --tun=userspace-networking, or set TS_USERSPACE=false',
      );
    }
    this.ownTags = status.Self?.Tags ?? [];
    return Object.values(peers ?? {}).map(({ TailscaleIPs, Tags, CurAddr, Relay, PeerRelay }) => ({
      addresses: TailscaleIPs ?? [],
      tags: Tags ?? [],
      way: CurAddr === '' ? { way: 'relay', relay: PeerRelay || Relay } : { way: 'direct' },
    }));
  }

  /**
   * Returns the user of the machine with this address, and the full DNS name by which that machine reaches this one. A
   * tagged machine has no user.
   */
  async whoIs(address: string): Promise<{ readonly login: string; readonly calls: string } | undefined> {
    const paths = [`/localapi/v0/whois?addr=${encodeURIComponent(address)}`, '/localapi/v0/status'];
    const [whois, status] = await Promise.all(paths.map((path) => this.#getJson(path).catch(() => undefined)));
    const { data: machine } = WhoIsSchema.safeParse(whois);
    const { data: self } = SelfSchema.safeParse(status);
    if (machine === undefined || self === undefined || (machine.Node.Tags ?? []).length > 0) return undefined;
    return { login: machine.UserProfile.LoginName, calls: self.Self.DNSName.replace(/\.$/, '').toLowerCase() };
  }

  async watch(changed: () => void, signal: AbortSignal): Promise<void> {
    try {
      for await (const _message of await this.#get(WATCH_BUS_PATH, signal)) changed();
    } catch {
      // Callers learn the cause from `machines()`.
    }
  }

  async #getJson(path: string): Promise<unknown> {
    const response = await this.#get(path, AbortSignal.timeout(REQUEST_TIMEOUT_MS));
    const text = Buffer.concat(await response.toArray()).toString();
    if (response.statusCode !== 200) throw new Error(`tailscaled returned HTTP ${response.statusCode}: ${text.trim()}`);
    return JSON.parse(text);
  }

  #get(path: string, signal: AbortSignal): Promise<IncomingMessage> {
    const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
    // The LocalAPI refuses any other host name.
    const headers = { host: 'local-tailscaled.sock' };
    request({ socketPath: this.#socket, path, headers, signal }, resolve)
      .on('error', (error) => reject(new Error(this.#explainError(error), { cause: error })))
      .end();
    return promise;
  }

  #explainError(error: Error): string {
    const code = 'code' in error ? error.code : undefined;
    if (code === 'ENOENT' || code === 'ECONNREFUSED')
      return `nothing is listening on ${this.#socket}: start tailscaled, or correct overlay.tailscaled`;
    if (code === 'EACCES')
      return `permission denied on ${this.#socket}: give the user of this node access to the socket`;
    return `tailscaled does not respond on ${this.#socket}: ${errorMessage(error)}`;
  }
}
