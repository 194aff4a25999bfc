import type { NodeCard } from '#protocols/presence.ts';
import type { Follower } from '../background/follower.ts';
import type { AlertRules } from '../policy/alerts.ts';
import type { PeopleOptions } from '../policy/approvers.ts';
import type { Roster } from '../ports/mesh/roster.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import type { Projection } from '../replica/tables/projection.ts';
import type { Adviser } from './adviser.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Planner } from './planner.ts';
import type { RouteSource } from './routing/definitions/route-source.ts';

/** What one directory of `agents/` adds to the mesh. */
export interface Capability {
  /** The name of its directory. */
  readonly name: string;
  /** Its tables. Every node keeps them, whatever its roles. */
  readonly projections?: readonly Projection[];
  /** Its part in the routing of events. */
  readonly advisers?: (parts: AdviserParts) => readonly Adviser[];
  /** Its background work, which runs on every orchestrator. */
  readonly followers?: readonly (new (
    parts: FollowerParts,
  ) => Follower)[];
}

export interface CapabilityOptions {
  readonly self: NodeCard;
  /** How long settled events are kept. Default: forever. */
  readonly retentionMs?: number;
  /** The label of an alert that names its cluster. Default: `cluster`. */
  readonly clusterLabel?: string;
  /** Default: incidents, and the default limit of investigations. */
  readonly alerts?: AlertRules;
  readonly people?: PeopleOptions;
}

interface AdviserParts {
  readonly options: CapabilityOptions;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Runtime;
  readonly roster: Roster;
  readonly routes: RouteSource;
  readonly clusterView: ClusterView;
}

export interface FollowerParts extends AdviserParts {
  /** How long to wait for the records of a former owner. */
  readonly graceMs: number;
  readonly planner: Planner;
  /** Whether this node owns the subject. During a partition or a start, several may. */
  readonly isOwner: (subject: string) => boolean;
}
