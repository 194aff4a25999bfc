import { AGENTS } from './project-agents.ts';
import { DEVELOPMENTS } from './project-developments.ts';
import { EFFECTS } from './project-effects.ts';
import { DEAD_LETTERS, PROGRESS } from './project-ends.ts';
import { EVENTS, UNREADABLE } from './project-events.ts';
import { KEPT } from './project-kept.ts';
import { CARDS, GENERALS } from './project-nodes.ts';
import { OWED_REVIEWS } from './project-owed-reviews.ts';
import { APPROVALS, SESSION_ORDERS } from './project-people.ts';
import { REPOSITORIES } from './project-repositories.ts';
import { REVIEWS } from './project-reviews.ts';
import { RUNS } from './project-runs.ts';
import { SESSIONS } from './project-sessions.ts';
import { USAGE } from './project-usage.ts';
import { DISTRIBUTIONS, FACTS, INBOX, SUBJECTS } from './project-work.ts';
import type { Projection } from './projection.ts';

/** All tables derived from the logs. A test checks that each table of the port has exactly one owner here. */
export const PROJECTIONS: readonly Projection[] = [
  EVENTS,
  REPOSITORIES,
  FACTS,
  KEPT,
  PROGRESS,
  DEAD_LETTERS,
  DISTRIBUTIONS,
  SUBJECTS,
  INBOX,
  EFFECTS,
  SESSIONS,
  RUNS,
  AGENTS,
  APPROVALS,
  DEVELOPMENTS,
  REVIEWS,
  OWED_REVIEWS,
  SESSION_ORDERS,
  USAGE,
  GENERALS,
  CARDS,
  UNREADABLE,
];
