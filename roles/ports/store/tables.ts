import { compareText } from '../../../protocols/ids.ts';

/**
 * Projections: tables that are written with the records they come from, or later, and can be rebuilt from the logs
 * (L9). Keys are text, ordered by their UTF-8 bytes, with parts joined by U+0000. Values are JSON;
 * roles/replica/tables/rows.ts has the schemas of all rows.
 */
export const PROJECTION_TABLES = {
  /**
   * Event id, and `mac:` + verified signature → lowest position of the event's record among all copies. A duplicate is
   * recognised by either key (I2).
   */
  ids: 'ids',
  /** Hash of an action on the forge → events that report it. Several webhooks or aggregators may report one action. */
  acts: 'acts',
  /** Subject of a group of alerts → its state in the newest event. */
  alertGroups: 'alert_groups',
  /** Event id of an alert → its incident, and whether it is investigated. */
  alertDecisions: 'alert_decisions',
  /** (first event id of an incident, event id) → nothing. */
  incidentEvents: 'incident_events',
  /** (host, id) of a repository → its first known name, which its subjects keep (W1). */
  repositories: 'repositories',
  /** Name of a repository in lower case → repositories that have had it, oldest first. */
  repositoryNames: 'repository_names',
  /** (host, id) of a repository → its current name, and the time of its last webhook. */
  connections: 'connections',
  /** Event id → positions of all records about it. */
  facts: 'facts',
  /** (origin, epoch, seq) of a record → its copies in `kept` records (L10). */
  kept: 'kept',
  /** Event id → nothing, while its own record has such a copy. */
  keptEvents: 'kept_events',
  /** Event id → its position, until it is settled. */
  open: 'open',
  /** Event id → outcome and time, from the lowest `settled` record that knows of every retry. */
  settled: 'settled',
  /** Event id → rounds of its slots that an operator retried. */
  reopened: 'reopened',
  /** (event id, slot) → its dead letter, and what operators did about it. */
  dead: 'dead',
  /** (inverted time, event id) → envelope of the event, newest first. */
  events: 'events',
  /** (inverted time, event id, origin, epoch, seq) → summary of one revision of a decision, newest first. */
  distributions: 'distributions',
  /** (subject, inverted time of a decision, event id) → nothing: the events of a subject, newest first. */
  subjectEvents: 'subject_events',
  /** (cluster, general) → latest status that a person set. */
  generals: 'generals',
  /** Subject → highest number that a distribution gave to one of its events (W2). */
  subjects: 'subjects',
  /** Kind → count, and totals. */
  counters: 'counters',
  /** (event id, slot) → `accepted` record of this node that has not ended: the inbox. */
  inbox: 'inbox',
  /**
   * (event id, slot) → position of this node's latest record that ended it. Keeps the inbox correct if own logs arrive
   * out of order.
   */
  ended: 'ended',
  /** (event id, slot, key) → which nodes intended an effect outside the mesh, how often, and what exists (E2). */
  effects: 'effects',
  /**
   * (event id, slot) → its run: what was requested, when it was admitted and how it ended, for the highest attempt
   * (E3).
   */
  runs: 'runs',
  /** (event id, slot) → nothing, while its run is requested and has not ended. */
  openRuns: 'openRuns',
  /** (event id, slot) → position of the newest checkpoint of its open session. */
  sessions: 'sessions',
  /**
   * (event id, slot) → highest execution whose session has ended. Keeps `sessions` correct if logs arrive out of order.
   */
  sessionEnds: 'sessionEnds',
  /** `<repository>#<number>` → state of the conversation on that issue. */
  conversations: 'conversations',
  /** (value, id) → nothing: indexes, each named after its table and field. */
  conversationsByIssueId: 'conversations_issue_id',
  conversationsByStatus: 'conversations_status',
  conversationsByCreatedAt: 'conversations_created_at',
  /** Id → one action or decision of an agent. */
  agentActions: 'agent_actions',
  agentActionsByCreatedAt: 'agent_actions_created_at',
  /** (subject, time, id) → nothing. */
  agentActionsBySubject: 'agent_actions_subject',
  /** Id → code that a developer generated for an issue. */
  codeGenerations: 'code_generations',
  codeGenerationsByStatus: 'code_generations_status',
  codeGenerationsByCreatedAt: 'code_generations_created_at',
  /** (table, id) → position of the record behind a conversation or a code generation, and additional fields. */
  agentRows: 'agent_rows',
  /** (subject, hash of a text) → latest verdict of a person on it. */
  approvals: 'approvals',
  /** (event id, slot, key) → a request for a person's approval, pending or answered. */
  approvalsAsked: 'approvals_asked',
  /** (subject, hash of a text) → event that started its development. */
  developments: 'developments',
  /** Key of a pull request's effect → issue and text that it was made for. */
  developedPulls: 'developed_pulls',
  /** Subject of a pull request → which generals each event asked to review which head. */
  reviews: 'reviews',
  /** Subject of a pull request → its head according to the newest events. */
  pullHeads: 'pull_heads',
  /** Subject of a pull request → its description in the newest event about it (W12). */
  pulls: 'pulls',
  /** Subject of a pull request → nothing, while that description says that it is open. */
  openPulls: 'open_pulls',
  /** (repository, head, number, base) → events that asked for its review, and the generals that must review it. */
  pullCommits: 'pull_commits',
  /** Event id → how the tasks of its review ended. */
  reviewEnds: 'review_ends',
  /** (event id, slot) → its review, if that was incomplete and is to be retried (W10). */
  owedReviews: 'owed_reviews',
  /** Subject of a pull request → the heads and findings that people have overridden (W14). */
  overrides: 'overrides',
  /** (event id, slot) → people's orders to the session. */
  sessionOrders: 'session_orders',
  /**
   * (held or cut, day in UTC, general, repository, provider, model, class), (task, event id, slot) and (change, day,
   * pull request) → number and cost of model calls.
   */
  usage: 'usage',
  /** Key of a row of `usage` below a floor (cut or change) → the largest sum that any node has recorded for it. */
  usageTotals: 'usage_totals',
  /** (held, cut or recorded, day in UTC, budget scope, name) → amount spent. */
  spent: 'spent',
  /** (day in UTC, general, model, language, repository) → how many remarks of that day had each outcome. */
  outcomes: 'outcomes',
  /** (subject of a pull request, id of a remark) → its outcomes that are counted. */
  remarks: 'remarks',
  /** Key of `remarks` → nothing, if the result of a proof is among its outcomes. */
  provedRemarks: 'proved_remarks',
  /** (route, subject, event id) → the variant that got the event, and the outcome of its tasks. */
  trials: 'trials',
  /** (repository in lower case, id) → a lesson or its tombstone. */
  lessons: 'lessons',
  /** Id of an applied set → the set without its files, and its newest record (T12). */
  definitionSets: 'definition_sets',
  /** Id of an applied set → its files. */
  definitionFiles: 'definition_files',
  /** (origin, epoch, seq) → why a record could not be read (L3). */
  unreadable: 'unreadable',
  /** Peer → its newest card. */
  cards: 'cards',
  /** Peer → its newest record that shows a model, its last goodbye, and how much of its log an operator has forgotten. */
  nodes: 'nodes',
  /** (origin, epoch) → credentials that the log's writer presented, for logs with any. */
  credentials: 'credentials',
} as const;

/**
 * Summaries of events, which a node computes from the logs in the background or when it is queried. So nodes with the
 * same records may have different rows.
 */
export const SUMMARY_TABLES = {
  /** Event id → number of its records that its summary does not reflect yet. */
  staleEvents: 'stale_events',
  /** Subject → the same for records that change the state of its remarks. */
  staleSubjects: 'stale_subjects',
  /** Event id → number of its model calls without a price, which the sums of usage do not show. */
  unpricedCalls: 'unpriced_calls',
  /** Event id → the fields from which the keys of its rows in the following tables are made. */
  summarized: 'summarized',
  /** (inverted time, event id) → what searches and figures need of the event's history. */
  summaries: 'summaries',
  /** The same without texts, for the events that count for a figure. */
  countedSummaries: 'counted_summaries',
  /** (facet such as a repository, inverted time, event id) → nothing. */
  eventIndex: 'event_index',
} as const;

/** Bookkeeping of the replica, written in the same batches as the projections. */
const META_TABLES = {
  /** (origin, epoch) → number of the log's records that each projection has processed, by name. */
  positions: 'positions',
  /** Name of a projection → version with which its tables were written. */
  versions: 'versions',
  /** (origin, epoch) → why this log is no longer followed (L2). */
  quarantine: 'quarantine',
  /** Peer → its presence when this node last saw it start, leave or fall silent (W1). */
  sightings: 'sightings',
  /** Id of a chat channel → the problems of `status` that were posted there. */
  postedProblems: 'posted_problems',
  /** Times that say how far back this node may request missing reviews (W12). */
  coverage: 'coverage',
} as const;

export const TABLES = { ...PROJECTION_TABLES, ...SUMMARY_TABLES, ...META_TABLES } as const;
export type TableName = (typeof TABLES)[keyof typeof TABLES];

/** Tables whose keys are event ids. */
export const EVENT_TABLES: readonly TableName[] = [
  'facts',
  'open',
  'settled',
  'reopened',
  'kept_events',
  'stale_events',
  'summarized',
  'unpriced_calls',
  'alert_decisions',
];

/** Tables whose keys begin with an event id. */
export const TASK_TABLES: readonly TableName[] = [
  'dead',
  'inbox',
  'ended',
  'effects',
  'runs',
  'openRuns',
  'sessions',
  'sessionEnds',
  'approvals_asked',
  'session_orders',
  'owed_reviews',
];

/** Row of `coverage` with the time since which this node has seen all events. Skipping some deletes it. */
export const COMPLETE_SINCE = 'complete';

export const KEY_SEPARATOR = '\u0000';

/** Prefix of the keys in `coverage` that say when a repository last had no missing review. */
export const COMPARED = tableKey('compared', '');

export function tableKey(...parts: readonly (string | number)[]): string {
  return parts.join(KEY_SEPARATOR);
}

/** Formats a number as text that sorts like the number. */
export function sortable(value: number): string {
  return String(value).padStart(16, '0');
}

/** Formats a time as text that sorts newest first. */
export function newestFirst(at: number): string {
  return sortable(9_999_999_999_999 - at);
}

/** `value: undefined` deletes the row. */
export interface TableOp {
  readonly table: TableName;
  readonly key: string;
  readonly value: unknown;
}

export interface KeyRange {
  /** Only keys with this prefix. */
  readonly prefix?: string;
  /** Only keys after this one. */
  readonly after?: string;
  readonly limit?: number;
}

export interface Tables {
  /**
   * Returns one row, decoded from JSON; undefined if there is none. Synchronous, because rows are small and mostly
   * cached.
   */
  get(table: TableName, key: string): unknown;
  /**
   * Returns a row if it is still in memory as this process wrote it, so that it needs no validation. It must not be
   * mutated.
   */
  held?(table: TableName, key: string): unknown;
  /** Returns rows in key order. */
  range(table: TableName, range?: KeyRange): Promise<Rows>;
}

/** For callers that read many rows at once. */
export interface BulkTables extends Tables {
  /**
   * Returns the rows whose keys begin with any of these prefixes, in no particular order. For hundreds of prefixes this
   * takes a fraction of the time of separate ranges.
   */
  beginningWith(table: TableName, prefixes: readonly string[]): Promise<Rows>;
  /** Returns the tables as they are now, whatever is written later. Must be closed. */
  snapshot?(): BulkTables & { close(): Promise<void> };
}

export type Rows = readonly (readonly [key: string, value: unknown])[];

/** From here on, the order of UTF-16 differs from that of UTF-8. */
const SURROGATE_OR_ABOVE = /[\ud800-\uffff]/;

/** Compares by the bytes of UTF-8, as the store does. */
export function compareKeys(a: string, b: string): number {
  if (SURROGATE_OR_ABOVE.test(a) && SURROGATE_OR_ABOVE.test(b)) return Buffer.compare(Buffer.from(a), Buffer.from(b));
  return compareText(a, b);
}
