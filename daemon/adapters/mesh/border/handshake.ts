import type { Connection, Stream } from '@libp2p/interface';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type PeerId, parsePeerId } from '#protocols/ids.ts';
import type { Link } from '#roles/ports/mesh/links.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import type { FrameLimits } from '../frame-splitter.ts';
import { StreamLink } from '../link.ts';
import { MEMBER_LIMITS } from './limits.ts';
import type { OrgConnection } from './org-connection.ts';

export interface HandshakeOptions {
  /** Limits for the first frame, whose sender is not known yet. */
  readonly first: FrameLimits;
}

export interface HandshakeParts {
  readonly connection: Connection;
  readonly stream: Stream;
  readonly log: Logger;
  /**
   * Verifies the first frame.
   * @throws MeshError if its sender is rejected
   */
  readonly verify: (hello: Uint8Array, peer: PeerId) => Promise<CredentialHolder>;
  /** Called once the other side is known. @throws MeshError if the connection limit is reached */
  readonly admit: (holder: CredentialHolder, link: Link) => OrgConnection;
  /** Reports why the connection is aborted. */
  readonly failed: (error: MeshError, holder: CredentialHolder | undefined) => void;
}

export interface Handshake {
  readonly link: Link;
  /** Rejects if the connection ends first. */
  readonly admitted: Promise<OrgConnection>;
}

/**
 * Reads a stream: first the hello of the other side, then the frames of its org. Any error aborts the connection
 * without a reply.
 */
export function startHandshake({ first }: HandshakeOptions, parts: HandshakeParts): Handshake {
  const { connection, stream, log, verify, admit, failed } = parts;
  const peer = parsePeerId(connection.remotePeer.toString());
  const { promise: admitted, resolve, reject } = Promise.withResolvers<OrgConnection>();
  let org: OrgConnection | undefined;
  let isClosed = false;
  let failure: MeshError | undefined;
  const limits: FrameLimits = {
    get frameBytes() {
      return org === undefined ? first.frameBytes : MEMBER_LIMITS.frameBytes;
    },
    get bufferedBytes() {
      return org === undefined ? first.bufferedBytes : MEMBER_LIMITS.bufferedBytes;
    },
  };
  const abort = (error: MeshError) => {
    failure = error;
    failed(error, org?.holder);
    connection.abort(error);
  };
  const link = new StreamLink({ peer, limits, failed: abort }, { stream, log });
  const onHello = async (hello: Uint8Array) => {
    const holder = await verify(hello, peer);
    if (isClosed) return;
    org = admit(holder, link);
    resolve(org);
  };
  link.attach({
    frame: (bytes) => (org === undefined ? onHello(bytes) : org.frame(bytes)),
    closed: () => {
      isClosed = true;
      const problem = 'it closed the connection without a response';
      reject(failure ?? new MeshError('peer-unreachable', { peer, problem }));
      org?.closed(failure?.message ?? 'the connection closed');
      connection.close().catch((error: unknown) => connection.abort(new Error(errorMessage(error))));
    },
  });
  return { link, admitted };
}
