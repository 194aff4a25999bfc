import { ObjectNameSchema } from '#agents/cluster/arguments.ts';
import { KindSchema } from '#agents/cluster/kinds.ts';
import { MeshError } from '#protocols/errors.ts';
import { namesSecrets } from '#roles/ports/node-tools.ts';
import type { Terms } from './terms.ts';

/** The objects that a person has named, before the cluster is asked. */
export interface Operands {
  /** As it was typed. */
  readonly kind?: string;
  readonly names: readonly string[];
  readonly selector?: string;
}

/**
 * Takes the forms of `kubectl get`, and also a name without a kind.
 * @throws MeshError `usage`
 */
export function parseOperands(words: readonly string[], selector: string | undefined, terms: Terms): Operands {
  const forms = `Pass NAME, KIND/NAME or KIND NAME…; with ${terms.selector}, pass at most a KIND.`;
  const refuse = (problem: string) => new MeshError('usage', { problem }, { fix: forms });
  const { kind, names } = splitWords(words, selector !== undefined);
  if (kind !== undefined && namesSecrets(kind)) throw refuseSecrets();
  const isValid =
    KindSchema.optional().safeParse(kind).success && names.every((name) => ObjectNameSchema.safeParse(name).success);
  if (!isValid) throw refuse(`"${words.join(' ')}" does not name objects of one kind`);
  if (selector !== undefined && names.length > 0) throw refuse('a selector cannot be combined with a name');
  return { kind, names: [...new Set(names)], selector };
}

export function refuseSecrets(): MeshError {
  const fix = 'Name the workload that uses the Secret.';
  return new MeshError('usage', { problem: 'Secrets are never read' }, { fix });
}

function splitWords(words: readonly string[], hasSelector: boolean): Pick<Operands, 'kind' | 'names'> {
  const [first, ...rest] = words;
  if (first === undefined) return { names: [] };
  if (!first.includes('/')) return rest.length > 0 || hasSelector ? { kind: first, names: rest } : { names: [first] };
  const prefix = first.slice(0, first.indexOf('/') + 1);
  // An empty name is invalid, so the caller refuses a word of another kind.
  const names = words.map((word) => (word.startsWith(prefix) ? word.slice(prefix.length) : ''));
  return { kind: prefix.slice(0, -1), names };
}
