import type { Platforms } from '#roles/ports/forge/platform.ts';
import type { AgentParts } from '../context/task/agent-parts.ts';
import type { CodeSources } from './code/sources.ts';

export interface InvestigatorParts extends AgentParts {
  readonly alerts: AlertSettings;
  /** Absent: no code is read. */
  readonly sources?: Pick<CodeSources, 'read'>;
  /** Absent: no runbook is read. */
  readonly parseFileUrl?: Platforms['parseFileUrl'];
}

/** Where alerts fire, which repositories hold their runbooks, and which get an issue for one. */
interface AlertSettings {
  /** Default: `cluster`. */
  readonly clusterLabel?: string;
  readonly runbooks?: readonly string[];
  readonly issues?: { readonly repositories: readonly string[]; readonly fallback?: string };
}
