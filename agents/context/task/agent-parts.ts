import type { NodeCard } from '#protocols/presence.ts';
import type { ReviewDefaults } from '#protocols/repositories/review-defaults.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import type { AppliedDefinitions, SetHistory } from '#roles/ports/applied-definitions.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import type { FindEndpoint } from '#roles/ports/endpoints.ts';
import type { ForgeAddresses } from '#roles/ports/forge/platform.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Model } from '#roles/ports/models/model.ts';
import type { NodeTools } from '#roles/ports/node-tools.ts';
import type { Meter, Runtime } from '#roles/ports/runtime.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import type { Customisation, Templates } from '#roles/ports/templates.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../gate/forge-methods.ts';
import type { SealedGit } from '../gate/gate-git.ts';
import type { Manifests } from '../prompts/manifests.ts';
import type { CodeSearch } from './code-search.ts';
import type { SharedReads } from './shared-reads.ts';

/**
 * off: rules report nothing · findings: facts about changed lines · all: everything that rules notice about the event.
 */
export type OfflineMode = 'off' | 'findings' | 'all';

/** What every workflow depends on. An agent declares what else it needs in its own `parts.ts`. */
export interface AgentParts extends AgentCapabilities {
  readonly self: NodeCard;
  readonly templates: Templates;
  /** Manifests from the generals' directories. A general without one reads and comments. */
  readonly manifests: Manifests;
  /** An org's custom modules, by general. */
  readonly customisations: ReadonlyMap<string, Customisation>;
  /** What the fixed rules report about repository events when there is no model. */
  readonly offline: OfflineMode;
  readonly reviewDefaults: ReviewDefaults;
  /** Decides whose approvals count. */
  readonly approvers: ApproverOptions;
  /** Masks secrets in everything that leaves the node. */
  readonly redact: Redact;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly meter: Meter;
}

/** Services that depend on the node's configuration, or on whom the work is for. */
interface AgentCapabilities {
  /** Absent: fixed rules answer. */
  readonly model?: Model;
  /** Absent: no general can use a service. */
  readonly findEndpoint?: FindEndpoint;
  /** Absent: answers stay inside the mesh. */
  readonly effects?: EffectService;
  /** Absent: a general sees only the event. */
  readonly forge?: SealedForge;
  /** Absent: each read of `forge` and `threads` is a request. */
  readonly reads?: SharedReads;
  /** Absent: commits get an author address that belongs to no account. */
  readonly addressesOf?: (repository: string) => Pick<ForgeAddresses, 'commitEmail'>;
  /** Absent: the state of remarks is read from the records, not from the forge's review threads. */
  readonly threads?: ReviewThreads;
  /** Absent: this node cannot read repositories. */
  readonly search?: CodeSearch;
  /** Absent: no exact search, line history or callers. */
  readonly git?: SealedGit;
  readonly syntax?: Syntax;
  /** Absent: no cluster, Prometheus or MCP tools. */
  readonly nodeTools?: NodeTools;
  /** Absent: session states that are too large for a record are not saved. */
  readonly blobs?: Blobs;
  /** Absent: a general cannot ask other generals. */
  readonly roster?: Pick<Roster, 'members'>;
  /** Absent: `/mindmesh why` does not compare a review with the applied set, and no repository is paused. */
  readonly sets?: SetHistory & Pick<AppliedDefinitions, 'current'>;
}
