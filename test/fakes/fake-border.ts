import { MeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import {
  type BorderReply,
  BorderReplySchema,
  type BorderRequest,
  BorderRequestSchema,
} from '../../protocols/orgs/border.ts';
import type { Credential } from '../../protocols/orgs/credential.ts';
import type { Border } from '../../roles/ports/orgs/border.ts';
import type { CredentialHolder, Credentials } from '../../roles/ports/orgs/credentials.ts';

type Answer = Parameters<Border['serve']>[0];

/** Connects orgs in one process. Messages become JSON and pass their schemas, as on a real connection. */
export class FakeBorders {
  /** `acme→globex offer`, in order. */
  readonly asked: string[] = [];
  /** Orgs that cannot be reached now. */
  readonly away = new Set<string>();
  /** Changes what arrives. */
  change = (reply: BorderReply): BorderReply => reply;
  readonly #answers = new Map<string, Answer>();

  of(org: string, peer: PeerId): Border {
    return {
      serve: (answer) => void this.#answers.set(org, answer),
      ask: async (to, request, signal) => {
        this.asked.push(`${org}→${to} ${request.type}`);
        const answer = this.away.has(to) ? undefined : this.#answers.get(to);
        if (answer === undefined) throw new MeshError('org-unreachable', { org: to, problem: 'nobody answers' });
        const received: BorderRequest = BorderRequestSchema.parse(copyOf(request));
        return this.change(BorderReplySchema.parse(copyOf(await answer(holderOf(org, peer), received, signal))));
      },
    };
  }
}

function copyOf(message: unknown): unknown {
  return JSON.parse(JSON.stringify(message));
}

export function holderOf(org: string, peer: PeerId): CredentialHolder {
  const roles = ['orchestrator'];
  return { org, peer, id: 'c1', issuer: 'i1', roles, cluster: 'prod', generals: ['*'], expiresAt: Infinity };
}

/** Credentials that say in plain text what real ones prove, and signatures that name their signer. */
export function fakeCredentials(org: string, peer: PeerId): Credentials {
  const own: Credential = { node: `${org} ${peer}`, issuer: org };
  return {
    own: () => own,
    check: async ({ node }, shownBy) => {
      const [named = '', holder] = node.split(' ');
      if (holder === shownBy) return holderOf(named, shownBy);
      throw new MeshError('credential-refused', { peer: shownBy, problem: 'it belongs to another peer' });
    },
    problemOf: () => undefined,
    revocations: () => [],
    learn: async () => undefined,
    onChange: () => {},
    sign: async (type, claims) => JSON.stringify({ type, by: peer, claims }),
    open: async (signed, type, signer) => {
      const read = JSON.parse(signed);
      if (read.type === type && read.by === signer) return read.claims;
      throw new MeshError('signature-refused', { peer: signer, problem: 'another peer signed it' });
    },
  };
}
