import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { ProtocolId } from '#protocols/names.ts';
import type { Runtime } from '../runtime.ts';
import type { Link, LinkHandler, Mesh } from './links.ts';

export interface RequestParts {
  readonly mesh: Pick<Mesh, 'open'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
}

/** A node that takes longer counts as unreachable. */
const REQUEST_TIMEOUT_MS = 5_000;

/** Sends one frame on a stream of its own, and returns the reply; undefined on timeout or abort. */
export function requestOnce(
  { mesh, runtime }: RequestParts,
  protocol: ProtocolId,
  peer: PeerId,
  request: Uint8Array,
  { timeoutMs = REQUEST_TIMEOUT_MS, signal }: { readonly timeoutMs?: number; readonly signal?: AbortSignal } = {},
): Promise<Uint8Array | undefined> {
  const { promise, resolve } = Promise.withResolvers<Uint8Array | undefined>();
  const giveUp = () => resolve(undefined);
  const cancel = runtime.after(timeoutMs, giveUp);
  if (signal?.aborted) giveUp();
  signal?.addEventListener('abort', giveUp);
  const send = async () => {
    const link = await mesh.open(protocol, peer, { frame: resolve, closed: giveUp });
    void promise.then(() => link.close('answered'));
    await link.send(request);
  };
  // A node that is shutting down may neither open the stream nor refuse it.
  send().catch((error: unknown) => {
    runtime.log.debug({ peer, protocol, problem: errorMessage(error) }, 'cannot send a request to a peer');
    giveUp();
  });
  return promise.finally(() => {
    cancel();
    signal?.removeEventListener('abort', giveUp);
  });
}

/** Replies to the one frame that a peer sends on a stream. A failed request closes the stream. */
export function respondOnce(link: Link, handle: (request: Uint8Array) => Promise<Uint8Array>): LinkHandler {
  let hasRequest = false;
  return {
    frame: (request) => {
      if (hasRequest)
        throw new MeshError('frame-malformed', { peer: link.peer, problem: 'a link carries only one request' });
      hasRequest = true;
      handle(request)
        .then((bytes) => link.send(bytes))
        .catch((error: unknown) => link.close(errorMessage(error)));
    },
    closed: () => {},
  };
}
