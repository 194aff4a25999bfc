import type { Concern } from '#protocols/api/operator.ts';
import { findInvalidFileConcerns } from '../config/definition-files.ts';
import type { LoadedConfig } from '../config/load.ts';
import { findRiskyValues } from '../config/risky-values.ts';
import type { Secret } from '../config/secret.ts';

/** Returns a function that lists the mistakes with which this node runs. Secrets are reloaded, but generals are not. */
export function composeConfigMistakes(loaded: LoadedConfig, token: Secret): () => readonly Concern[] {
  const files = findInvalidFileConcerns(loaded.config.node);
  return () => [...findRiskyValues(loaded, token), ...files];
}
