import type { ForgeAddresses } from '#roles/ports/forge/platform.ts';
import type { FoundLeads } from '../cluster/leads/find.ts';
import type { AgentParts } from '../context/task/agent-parts.ts';
import type { CodeSources } from './code/sources.ts';

export interface InvestigatorParts extends AgentParts {
  readonly alerts: AlertSettings;
  /** Absent: no code is read. */
  readonly sources?: Pick<CodeSources, 'read'>;
  /** The leads that a person has just seen. Absent: the investigation reads them. */
  readonly foundLeads?: FoundLeads;
  /** Absent: no runbook is read. */
  readonly parseFileUrl?: ForgeAddresses['parseFileUrl'];
}

/** Where alerts fire, which repositories hold their runbooks, and which get an issue for one. */
interface AlertSettings {
  /** Default: `cluster`. */
  readonly clusterLabel?: string;
  readonly runbooks?: readonly string[];
  readonly issues?: { readonly repositories: readonly string[]; readonly fallback?: string };
}
