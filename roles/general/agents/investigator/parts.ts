import type { AgentParts } from '../../context/agent-parts.ts';

export interface InvestigatorParts extends AgentParts {
  readonly alerts: AlertSettings;
}

/** Where alerts fire, and which repositories get an issue for one. */
export interface AlertSettings {
  /** Default: `cluster`. */
  readonly clusterLabel?: string;
  readonly issues?: { readonly repositories: readonly string[]; readonly fallback?: string };
}
