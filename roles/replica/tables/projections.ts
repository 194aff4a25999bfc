import { AGENTS } from './agents.ts';
import { ALERT_REMINDERS } from './alert-reminders.ts';
import { CONNECTIONS } from './connections.ts';
import { DEFINITIONS } from './definitions.ts';
import { EFFECTS } from './effects.ts';
import { DEAD_LETTERS, PROGRESS } from './ends.ts';
import { LISTED_EVENTS } from './event-lists.ts';
import { EVENTS, UNREADABLE } from './events.ts';
import { EXPOSURES } from './exposures.ts';
import { KEPT } from './kept.ts';
import { CARDS, GENERALS, NODES, POLL_LISTS } from './nodes.ts';
import { APPROVALS, SESSION_ORDERS } from './people.ts';
import type { Projection } from './projection.ts';
import { REPOSITORIES } from './repositories.ts';
import { SESSIONS } from './sessions.ts';
import { SUMMARIES } from './summaries.ts';
import { USAGE } from './usage.ts';
import { DISTRIBUTIONS, FACTS, INBOX, SUBJECTS } from './work.ts';

/** The tables that the mesh itself derives from the logs. Capabilities bring their own. */
export const MESH_PROJECTIONS: readonly Projection[] = [
  EVENTS,
  REPOSITORIES,
  CONNECTIONS,
  FACTS,
  KEPT,
  PROGRESS,
  DEAD_LETTERS,
  DISTRIBUTIONS,
  SUBJECTS,
  INBOX,
  EFFECTS,
  SESSIONS,
  AGENTS,
  APPROVALS,
  SESSION_ORDERS,
  USAGE,
  EXPOSURES,
  DEFINITIONS,
  GENERALS,
  CARDS,
  NODES,
  POLL_LISTS,
  UNREADABLE,
  ALERT_REMINDERS,
  LISTED_EVENTS,
  SUMMARIES,
];
