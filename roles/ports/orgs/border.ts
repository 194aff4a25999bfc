import type { BorderReply, BorderRequest } from '#protocols/orgs/border.ts';
import type { CredentialRejection } from '#protocols/orgs/credential.ts';
import type { CredentialHolder } from './credentials.ts';

/** The connection with other orgs, as roles see it. */
export interface Border {
  /**
   * Sends a request to a node of the org, dialling it if no connection is open. A partner that was just removed gets
   * only cancellations, and is not dialled. For a partner that has ended the partnership, the reply is `ENDED_REPLY`.
   * @throws MeshError `org-unreachable`, `org-unknown`
   */
  ask(org: string, request: BorderRequest, signal: AbortSignal): Promise<BorderReply>;
  /**
   * Sets the handler for incoming requests. The caller's org comes from its credential. Must be called before the
   * start.
   */
  serve(answer: (from: CredentialHolder, request: BorderRequest, signal: AbortSignal) => Promise<BorderReply>): void;
}

/** What keeps another org and this node from connecting. */
export interface ConnectionProblem {
  /**
   * - ended: the partner has ended the partnership, and has not connected again
   * - no-credential, closed: the border of this node is not open
   * - credential: this node rejects the partner's credential
   * - refused: the partner disconnects after receiving this node's credential; it never says why (T1)
   * - outside: a connection came from outside `border.networks`
   * - unanswered: the address accepts the connection, but no handshake follows
   * - unreachable: the address does not accept the connection
   */
  readonly cause:
    | 'ended'
    | 'no-credential'
    | 'closed'
    | 'credential'
    | 'refused'
    | 'outside'
    | 'unanswered'
    | 'unreachable';
  readonly detail: string;
  /** With the cause `credential`, if the rejection has a specific fix. */
  readonly reason?: CredentialRejection;
  /** With `wrong-network`: the network that the credential is for. */
  readonly network?: string;
}

/** State of this node's connection with an org that the policy names. */
export interface PartnerState {
  readonly name: string;
  readonly connections: number;
  /** Time since the last connection ended, or since the policy names the org. */
  readonly absentMs: number;
  /** This node dials it. Otherwise that org has to dial. */
  readonly hasAddresses: boolean;
  readonly obstacles: readonly ConnectionProblem[];
}

/** The offers of a partner that this node has recently rejected. */
export interface Rejections {
  readonly org: string;
  readonly count: number;
  /** Of the latest rejection, as the partner has received it. */
  readonly reason: string;
}
