import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { ConnectionProblem } from '#roles/ports/orgs/border.ts';
import type { KnownOrg } from '#roles/ports/orgs/org-policy.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { HostPort } from '../addresses.ts';
import { computeDialBackoffMs } from '../backoff.ts';
import { explainDialError } from '../dial.ts';
import type { OrgConnection } from './org-connection.ts';

const MAX_BACKOFF_MS = 30_000;

const DEFAULT_OBSTACLE: ConnectionProblem = { cause: 'unreachable', detail: 'it closed the connection' };

/** An address of another org. */
interface Endpoint {
  readonly name: string;
  connection?: OrgConnection;
  dialing?: Promise<void>;
  failures: number;
  /** End of the backoff, in monotonic milliseconds. */
  backoffUntil: number;
  obstacle: ConnectionProblem;
}

export interface BorderDialerParts {
  readonly runtime: Runtime;
  /** Resolves once a node of that org responds at the address and both credentials are accepted. */
  readonly connect: (org: string, address: HostPort) => Promise<OrgConnection>;
}

/**
 * Keeps a connection to every address of other orgs. An org that cannot be dialled gets its requests over the
 * connections that it opened.
 */
export class BorderDialer {
  readonly #parts: BorderDialerParts;
  #endpoints: ReadonlyMap<string, Endpoint> = new Map();

  constructor(parts: BorderDialerParts) {
    this.#parts = parts;
  }

  /** Dials every address without an open connection, and forgets those that are no longer in the policy. */
  keep(orgs: readonly KnownOrg[]): void {
    const targets = orgs.flatMap((org) => org.addresses.map((address) => ({ org: org.name, address })));
    this.#endpoints = new Map(
      targets.map(({ org, address }) => [endpointKey(org, address), this.#getEndpoint(org, address)]),
    );
    for (const { org, address } of targets) void this.#dial(org, address);
  }

  /**
   * Resolves as soon as a node of the org responds at one of its addresses. An address in backoff is not dialled.
   * @throws MeshError `org-unreachable` with the reason for each address
   */
  async reach({ name, addresses }: KnownOrg): Promise<void> {
    if (addresses.length === 0) {
      throw new MeshError('org-unreachable', {
        org: name,
        problem: 'it has no address in orgs.yaml, and has not dialled this node',
      });
    }
    const problems: string[] = [];
    const dials = addresses.map(async (address) => {
      const problem = await this.#dial(name, address);
      if (problem === undefined) return;
      problems.push(problem);
      throw new MeshError('org-unreachable', { org: name, problem });
    });
    try {
      await Promise.any(dials);
    } catch (error) {
      throw new MeshError('org-unreachable', { org: name, problem: problems.join('; ') }, { cause: error });
    }
  }

  /** Returns why the last dial of each address failed. */
  obstacles({ name: org, addresses }: KnownOrg): ConnectionProblem[] {
    const failed = addresses.map((address) => this.#getEndpoint(org, address)).filter(({ failures }) => failures > 0);
    return failed.map(({ name, obstacle: { cause, detail } }) => ({
      cause,
      detail: cause === 'refused' ? `at ${name}` : `${name}: ${detail}`,
    }));
  }

  /** Resets the backoff of all addresses. */
  retrySoon(): void {
    for (const endpoint of this.#endpoints.values()) endpoint.backoffUntil = 0;
  }

  #getEndpoint(org: string, address: HostPort): Endpoint {
    const fresh = { name: `${address.host}:${address.port}`, failures: 0, backoffUntil: 0, obstacle: DEFAULT_OBSTACLE };
    return this.#endpoints.get(endpointKey(org, address)) ?? fresh;
  }

  /** Returns why the dial failed; undefined once connected. Never rejects. */
  async #dial(org: string, address: HostPort): Promise<string | undefined> {
    const endpoint = this.#getEndpoint(org, address);
    if (isConnected(endpoint)) return undefined;
    const isBackingOff = endpoint.failures > 0 && this.#parts.runtime.monotonic() < endpoint.backoffUntil;
    if (!isBackingOff) endpoint.dialing ??= this.#connect(org, address, endpoint);
    await endpoint.dialing;
    return isConnected(endpoint) ? undefined : `${endpoint.name}: ${endpoint.obstacle.detail}`;
  }

  /** Never rejects. */
  async #connect(org: string, address: HostPort, endpoint: Endpoint): Promise<void> {
    const { runtime, connect } = this.#parts;
    try {
      endpoint.connection = await connect(org, address);
      endpoint.failures = 0;
      runtime.log.info(
        { org, peer: endpoint.connection.holder.peer, address: endpoint.name },
        'connected with another org',
      );
    } catch (error) {
      endpoint.obstacle = toObstacle(error);
      // Only the first of consecutive failures is logged.
      if (endpoint.failures === 0) {
        runtime.log.warn(
          { org, address: endpoint.name, problem: endpoint.obstacle.detail },
          'cannot connect to another org; will retry',
        );
      }
      endpoint.failures++;
      endpoint.backoffUntil =
        runtime.monotonic() + computeDialBackoffMs(endpoint.failures, runtime.random(), MAX_BACKOFF_MS);
    } finally {
      delete endpoint.dialing;
    }
  }
}

function isConnected({ connection }: Endpoint): boolean {
  return connection?.isOpen === true;
}

function endpointKey(org: string, { host, port }: HostPort): string {
  return `${org} ${host} ${port}`;
}

/** Errors of a connection that closes before any frame is exchanged. */
const EARLY_CLOSE_ERRORS = /EncryptionFailed|ECONNRESET|EPIPE|Unexpected EOF|reset|closed/i;

function toObstacle(error: unknown): ConnectionProblem {
  if (hasCode(error, 'peer-unreachable')) {
    return { cause: 'refused', detail: 'the org rejects the credential of this node' };
  }
  if (error instanceof MeshError) return { cause: 'unreachable', detail: error.message };
  return EARLY_CLOSE_ERRORS.test(`${error instanceof Error ? error.name : ''} ${errorMessage(error)}`)
    ? {
        cause: 'unanswered',
        detail: 'the address is not the partner’s border.port, or its border.networks does not include this node',
      }
    : { cause: 'unreachable', detail: explainDialError(error) };
}
