import { hasCode, MeshError, messageOf } from '../../../protocols/errors.ts';
import type { Obstacle } from '../../../roles/ports/border.ts';
import type { KnownOrg } from '../../../roles/ports/org-policy.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import type { HostPort } from '../addresses.ts';
import { dialPauseMs } from '../backoff.ts';
import { callProblem } from '../call.ts';
import type { OrgConnection } from './org-connection.ts';

const LONGEST_PAUSE_MS = 30_000;

const NOT_CALLED: Obstacle = { cause: 'unreachable', detail: 'it closed the connection' };

/** An address of another org. */
interface Place {
  readonly name: string;
  connection?: OrgConnection;
  calling?: Promise<void>;
  failures: number;
  /** Monotonic milliseconds before which it is not called again. */
  quietUntil: number;
  obstacle: Obstacle;
}

export interface CallerParts {
  readonly runtime: Runtime;
  /** Resolves once a node of that org answers at the address and both credentials are accepted. */
  readonly connect: (org: string, address: HostPort) => Promise<OrgConnection>;
}

/**
 * Keeps a connection to every address of other orgs. An org that cannot be called itself gets its requests over the
 * connections that it opened.
 */
export class Caller {
  readonly #parts: CallerParts;
  #places: ReadonlyMap<string, Place> = new Map();

  constructor(parts: CallerParts) {
    this.#parts = parts;
  }

  /** Calls every address without an open connection, and forgets those that are no longer in the policy. */
  keep(orgs: readonly KnownOrg[]): void {
    const wanted = orgs.flatMap((org) => org.addresses.map((address) => ({ org: org.name, address })));
    this.#places = new Map(wanted.map(({ org, address }) => [keyOf(org, address), this.#placeOf(org, address)]));
    for (const { org, address } of wanted) void this.#call(org, address);
  }

  /**
   * Resolves as soon as a node of the org answers at one of its addresses. An address that did not answer a moment ago
   * is not called again yet.
   * @throws MeshError `org-unreachable` with the reason for each address
   */
  async reach({ name, addresses }: KnownOrg): Promise<void> {
    if (addresses.length === 0) {
      throw new MeshError('org-unreachable', { org: name, problem: 'it has no address here, and has not called' });
    }
    const problems: string[] = [];
    const calls = addresses.map(async (address) => {
      const problem = await this.#call(name, address);
      if (problem === undefined) return;
      problems.push(problem);
      throw new MeshError('org-unreachable', { org: name, problem });
    });
    try {
      await Promise.any(calls);
    } catch (error) {
      throw new MeshError('org-unreachable', { org: name, problem: problems.join('; ') }, { cause: error });
    }
  }

  /** Returns why the last call of each address failed. */
  obstacles({ name: org, addresses }: KnownOrg): Obstacle[] {
    const failed = addresses.map((address) => this.#placeOf(org, address)).filter(({ failures }) => failures > 0);
    return failed.map(({ name, obstacle: { cause, detail } }) => ({
      cause,
      detail: cause === 'refused' ? `at ${name}` : `${name}: ${detail}`,
    }));
  }

  /** Ends the pauses after failed calls. */
  retrySoon(): void {
    for (const place of this.#places.values()) place.quietUntil = 0;
  }

  #placeOf(org: string, address: HostPort): Place {
    const fresh = { name: `${address.host}:${address.port}`, failures: 0, quietUntil: 0, obstacle: NOT_CALLED };
    return this.#places.get(keyOf(org, address)) ?? fresh;
  }

  /** Returns why nobody answers; undefined once connected. Never rejects. */
  async #call(org: string, address: HostPort): Promise<string | undefined> {
    const place = this.#placeOf(org, address);
    if (isConnected(place)) return undefined;
    const isQuiet = place.failures > 0 && this.#parts.runtime.monotonic() < place.quietUntil;
    if (!isQuiet) place.calling ??= this.#connect(org, address, place);
    await place.calling;
    return isConnected(place) ? undefined : `${place.name}: ${place.obstacle.detail}`;
  }

  /** Never rejects. */
  async #connect(org: string, address: HostPort, place: Place): Promise<void> {
    const { runtime, connect } = this.#parts;
    try {
      place.connection = await connect(org, address);
      place.failures = 0;
      runtime.log.info({ org, peer: place.connection.holder.peer, address: place.name }, 'connected with another org');
    } catch (error) {
      place.obstacle = obstacleOf(error);
      // Further failures are no news.
      if (place.failures === 0) {
        runtime.log.warn({ org, address: place.name, problem: place.obstacle.detail }, 'another org does not answer');
      }
      place.failures++;
      place.quietUntil = runtime.monotonic() + dialPauseMs(place.failures, runtime.random(), LONGEST_PAUSE_MS);
    } finally {
      delete place.calling;
    }
  }
}

function isConnected({ connection }: Place): boolean {
  return connection?.isOpen === true;
}

function keyOf(org: string, { host, port }: HostPort): string {
  return `${org} ${host} ${port}`;
}

/** How a connection ends before anything is said. */
const NOT_ACCEPTED = /EncryptionFailed|ECONNRESET|EPIPE|Unexpected EOF|reset|closed/i;

function obstacleOf(error: unknown): Obstacle {
  if (hasCode(error, 'peer-unreachable')) {
    return { cause: 'refused', detail: 'the org does not accept the credential of this node' };
  }
  if (error instanceof MeshError) return { cause: 'unreachable', detail: error.message };
  return NOT_ACCEPTED.test(`${error instanceof Error ? error.name : ''} ${messageOf(error)}`)
    ? { cause: 'unanswered', detail: 'no border answers there, or its border.networks do not include this node' }
    : { cause: 'unreachable', detail: callProblem(error) };
}
