import type { NodeCard } from '../../../protocols/presence.ts';
import type { RunSource } from '../../../protocols/work/run.ts';
import type { ApproverOptions } from '../../policy/approvers.ts';
import type { GitReader } from '../../ports/code/git-reader.ts';
import type { Retrieval } from '../../ports/code/retrieval.ts';
import type { Syntax } from '../../ports/code/syntax.ts';
import type { Workspaces } from '../../ports/code/workspace.ts';
import type { EffectService } from '../../ports/effects.ts';
import type { Forge } from '../../ports/forge/forge.ts';
import type { ForgeAddresses } from '../../ports/forge/platform.ts';
import type { ReviewThreads } from '../../ports/forge/review-threads.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import type { Model } from '../../ports/models/model.ts';
import type { NodeTools } from '../../ports/node-tools.ts';
import type { Meter, Runtime } from '../../ports/runtime.ts';
import type { Blobs } from '../../ports/store/blobs.ts';
import type { Journal } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import type { Customisation, Templates } from '../../ports/templates.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import type { Manifests } from '../prompts/manifests.ts';
import type { SettingsLoader } from '../settings/settings-cache.ts';
import type { CodeSearch } from './code-search.ts';
import type { RunTerms } from './run-terms.ts';

/**
 * off: rules report nothing · findings: facts about changed lines · all: everything that rules notice about the event.
 */
export type OfflineMode = 'off' | 'findings' | 'all';

export interface AgentOptions {
  readonly self: NodeCard;
}

/** Where alerts fire, and which repositories get an issue for one. */
export interface AlertSettings {
  readonly clusterLabel?: string;
  readonly issues?: { readonly repositories: readonly string[]; readonly fallback?: string };
}

/** Dependencies of workflows. Each uses what it needs and works without the optional ones. */
export interface AgentParts {
  /** Absent: fixed rules answer. */
  readonly model?: Model | undefined;
  /** What rules report about events of repositories if there is no model. Default: all. */
  readonly offline?: OfflineMode | undefined;
  readonly templates: Templates;
  /** Absent: answers stay inside the mesh. */
  readonly effects?: EffectService | undefined;
  /** Absent: a general sees nothing but the event. */
  readonly forge?: Forge | undefined;
  /** A made-up repository that is read from a forge of its own, and nowhere else. */
  readonly sample?: { readonly repository: string; readonly forge: Forge } | undefined;
  /** Absent: commits get an author address that belongs to no account. */
  readonly addressesOf?: ((repository: string) => Pick<ForgeAddresses, 'commitEmail'>) | undefined;
  /** Reads review threads at pull requests. Absent: only the records show what became of remarks. */
  readonly threads?: ReviewThreads | undefined;
  /** Absent: this node cannot read repositories. */
  readonly search?: CodeSearch | undefined;
  /** Absent: no exact search, no history of lines, no callers. */
  readonly git?: GitReader | undefined;
  /** Absent: this node sees neither a cluster, nor metrics, nor MCP servers. */
  readonly nodeTools?: NodeTools | undefined;
  readonly retrieval?: Retrieval | undefined;
  readonly workspaces?: Workspaces | undefined;
  readonly syntax?: Syntax | undefined;
  /** Manifests from the generals' folders. Default: every general reads and comments. */
  readonly manifests?: Manifests | undefined;
  /** An org's custom modules, by general. */
  readonly customisations?: ReadonlyMap<string, Customisation> | undefined;
  /** Whether development in a repository requires a member's approval. Default: yes. */
  readonly isApprovalWanted?: ((repository: string) => boolean) | undefined;
  /** Returns the cluster whose runs write to a repository (E3). Default: this one. */
  readonly homeOf?: ((repository: string) => string) | undefined;
  /** Returns how coding agents open a repository; undefined if generals do the work themselves. Default: undefined. */
  readonly runTerms?: ((repository: string, source: RunSource) => RunTerms | undefined) | undefined;
  /** Whether an approved pull request of a developer is merged automatically. Default: no. */
  readonly isMergeWanted?: ((repository: string) => boolean) | undefined;
  /**
   * Returns the key of the org's approval codes; undefined while an owner knows only text hashes. Default: no codes.
   */
  readonly codeKey?: (() => Promise<string | undefined>) | undefined;
  /** Default: the label `cluster`, and no issues. */
  readonly alerts?: AlertSettings | undefined;
  /** Decides whose reviews count. */
  readonly approvers?: ApproverOptions | undefined;
  /** Masks secrets in everything that leaves the node. Default: masks what looks like a secret. */
  readonly redact?: Redact | undefined;
  /** Stores session states that are too large for a record. Default: they are not kept. */
  readonly blobs?: Blobs | undefined;
  /** Reads a repository's own settings. Default: everything is switched on. */
  readonly settings?: SettingsLoader | undefined;
  /** Absent: a general cannot ask others. */
  readonly roster?: Pick<Roster, 'members'> | undefined;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly meter: Meter;
}
