import type { PeerId } from '#protocols/ids.ts';
import type { CallerAttestation, SourceRequest } from '#protocols/wire/source-frames.ts';
import type { Identity } from '#roles/ports/runtime.ts';

/** How far the time of an attestation may be from the server's clock. */
export const MAX_ATTESTATION_AGE_MS = 5 * 60_000;

/** Signs a request for one relay and one server, so that the relay can neither forge nor change it. */
export function signRequest(
  request: SourceRequest,
  { relay, server, at }: { readonly relay: PeerId; readonly server: PeerId; readonly at: number },
  identity: Identity,
): SourceRequest {
  const claims = { caller: identity.peer, server, at };
  const signature = Buffer.from(identity.sign(toSignedBytes(request, claims, relay))).toString('base64url');
  return { ...request, proof: { ...claims, signature } };
}

/** Whether the caller that the attestation names signed this request for this node and this relay. */
export function isSignedByCaller(request: SourceRequest, proof: CallerAttestation, relay: PeerId, identity: Identity) {
  const signature = Buffer.from(proof.signature, 'base64url');
  return (
    proof.server === identity.peer && identity.verify(proof.caller, toSignedBytes(request, proof, relay), signature)
  );
}

function toSignedBytes(
  { eventId, slot, repository, query }: SourceRequest,
  { caller, server, at }: Omit<CallerAttestation, 'signature'>,
  relay: PeerId,
): Uint8Array {
  const fields = JSON.stringify([caller, relay, server, at, eventId, slot, repository, query]);
  return Buffer.from(`mindmesh/source/1\n${fields}\n`);
}
