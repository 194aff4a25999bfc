import { hasCode, MeshError } from '#protocols/errors.ts';

/** compat: 0.2.0 has no routes for definitions. */
export function explainOlderDaemon(error: unknown): never {
  if (!hasCode(error, 'daemon-refused') || error.facts.code !== 'route-unknown') throw error;
  throw new MeshError('definitions-unsupported', {}, { cause: error });
}
