import { AGENTS } from './agents.ts';
import { ALERT_DECISIONS } from './alerts.ts';
import { CONNECTIONS } from './connections.ts';
import { DEFINITIONS } from './definitions.ts';
import { DEVELOPMENTS } from './developments.ts';
import { EFFECTS } from './effects.ts';
import { DEAD_LETTERS, PROGRESS } from './ends.ts';
import { EVENTS, UNREADABLE } from './events.ts';
import { KEPT } from './kept.ts';
import { LESSONS } from './lessons.ts';
import { CARDS, GENERALS, NODES } from './nodes.ts';
import { OUTCOMES, PROVED_REMARKS } from './outcomes.ts';
import { OVERRIDES } from './overrides.ts';
import { PENDING_REVIEWS } from './pending-reviews.ts';
import { APPROVALS, SESSION_ORDERS } from './people.ts';
import type { Projection } from './projection.ts';
import { PULLS } from './pulls.ts';
import { REPOSITORIES } from './repositories.ts';
import { REVIEW_ENDS } from './review-ends.ts';
import { REVIEWS } from './reviews.ts';
import { RUNS } from './runs.ts';
import { SESSIONS } from './sessions.ts';
import { SUMMARIES } from './summaries.ts';
import { TRIALS } from './trials.ts';
import { USAGE } from './usage.ts';
import { DISTRIBUTIONS, FACTS, INBOX, SUBJECTS } from './work.ts';

/** All tables derived from the logs. A test checks that each table of the port has exactly one owner here. */
export const PROJECTIONS: readonly Projection[] = [
  EVENTS,
  REPOSITORIES,
  CONNECTIONS,
  FACTS,
  KEPT,
  PROGRESS,
  DEAD_LETTERS,
  DISTRIBUTIONS,
  ALERT_DECISIONS,
  SUBJECTS,
  INBOX,
  EFFECTS,
  SESSIONS,
  RUNS,
  AGENTS,
  APPROVALS,
  DEVELOPMENTS,
  REVIEWS,
  PULLS,
  REVIEW_ENDS,
  PENDING_REVIEWS,
  OVERRIDES,
  SESSION_ORDERS,
  USAGE,
  OUTCOMES,
  PROVED_REMARKS,
  TRIALS,
  LESSONS,
  DEFINITIONS,
  GENERALS,
  CARDS,
  NODES,
  UNREADABLE,
  SUMMARIES,
];
