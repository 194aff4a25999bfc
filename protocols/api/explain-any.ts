import { MeshError } from '../errors.ts';

export function looksLikeSubject(name: string): boolean {
  return /\/|#\d/.test(name);
}

/**
 * Explains an event or, failing that, a subject. An event goes first: its id may contain anything.
 * @throws MeshError `not-found`, about a subject if the name looks like one
 */
export async function explainEventOrSubject<E, S>(
  name: string,
  explainEvent: (id: string) => Promise<E>,
  explainSubject: (subject: string) => Promise<S>,
): Promise<E | S> {
  try {
    return await explainEvent(name);
  } catch (error) {
    // In a client, the node's error code is among the facts.
    const code = error instanceof MeshError && (error.facts.code ?? error.code);
    if (code === 'not-found' && looksLikeSubject(name)) return explainSubject(name);
    throw error;
  }
}
