import { readFile } from 'node:fs/promises';
import * as z from 'zod';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { type PeerId, PeerIdSchema } from '#protocols/ids.ts';
import { seal, unseal } from './sealed.ts';

/**
 * A Pod authenticates with its service account token. The claim is bound to its peer id, so nobody else can replay it.
 */
const PodSchema = z.object({ peer: PeerIdSchema, token: z.string().min(1) });

const PURPOSE = 'pod';

interface PodBinding {
  readonly peer: PeerId;
  /** `mesh.secret`, which all Pods of the mesh know: the token must not be sent in cleartext. */
  readonly secret: string;
}

/** Returns the sealed claim that a Pod presents to an issuer of its cluster. @throws MeshError `secret-unreadable` */
export async function claimPod(tokenFile: string, { peer, secret }: PodBinding): Promise<string> {
  const token = await readFile(tokenFile, 'utf8').catch((error: unknown) => {
    const facts = { name: 'service account token', file: tokenFile, problem: errorMessage(error) };
    const fix = 'Mount a service account token at that path in the Pod. See docs/kubernetes.md.';
    throw new MeshError('secret-unreadable', facts, { cause: error, fix });
  });
  return seal({ peer, token: token.trim() }, secret, PURPOSE);
}

/**
 * Returns the token of the Pod.
 * @throws MeshError `enrolment-refused`
 */
export async function openPod(sealed: string, { peer, secret }: PodBinding): Promise<string> {
  const pod = await unseal(sealed, secret, PURPOSE).then(
    (value) => PodSchema.safeParse(value).data,
    () => undefined,
  );
  if (pod?.peer === peer) return pod.token;
  const fix = 'Give the Pod the same mesh.secret as the issuer.';
  throw new MeshError('enrolment-refused', { problem: 'this Pod does not know mesh.secret' }, { fix });
}
