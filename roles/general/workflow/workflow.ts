import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import type { ReviewTeam } from '#protocols/work/review-team.ts';
import type { Tracer } from '../../ports/tracer.ts';
import type { SessionOrders } from '../../replica/queries/session-orders.ts';
import type { Analysis } from './analysis.ts';
import type { Wait } from './waits.ts';

/** What stays the same throughout a workflow. */
export interface TaskContext {
  readonly general: OfferedGeneral;
  readonly event: MeshEvent;
  /** The permission of the event's actor, as the offer reported it. */
  readonly actorPermission?: Permission;
  /** The accepted task; absent if a client waits on a connection, and then no effect may happen outside. */
  readonly assignment?: {
    readonly eventId: EventId;
    readonly slot: SlotId;
    /** Number of the execution, from 1. A resumed execution keeps its number. */
    readonly attempt: number;
    /** An execution of this task began before, on any node. */
    readonly isRepeat: boolean;
    /** See `isBackgroundWork`. */
    readonly isBackground?: boolean;
    /** `PROVIDER/MODEL` of a variant: the only model to ask. */
    readonly model?: string;
  };
  /** Set for a trial, which reads a pull request as its event describes it, even if it has changed or closed since. */
  readonly isTrial?: true;
  /** Set if the code reviewer reads the change first (`routing.reviewers: one`). */
  readonly team?: ReviewTeam;
  /** Set if the task explains a failed CI run. */
  readonly failedRun?: FailedRun;
  /** The branch that tools read in place of the default branch. */
  readonly baseBranch?: string;
  /** Texts that the default workflow shows below the event. */
  readonly documents?: readonly PromptDocument[];
  /** Set for an investigation or an operator's question, if some repository is listed (T11). */
  readonly code?: CodeAccess;
  /** Aborts on shutdown, and when a person cancels the task. */
  readonly signal: AbortSignal;
  readonly tracer?: Tracer;
  /**
   * Operators' orders for this session so far. The runner obeys `state` between steps. `said` holds the operator's
   * messages to the agent, which a step passes on at its next turn. Absent if people cannot control the session.
   */
  readonly orders?: () => SessionOrders;
}

/** Executes a call of a code tool. @param repository as the model wrote it; undefined for that of the alert */
export type CodeAccess = (
  repository: string | undefined,
  query: unknown,
) => Promise<{ readonly text: string; readonly onShown: () => void } | { readonly refusal: string }>;

interface FailedRun {
  /** The pull request of its commit. */
  readonly pull?: number;
  /** Returns the masked log of a failed job, by default the first: empty if unavailable, undefined for no such job. */
  readonly readLog: (job?: string) => Promise<string | undefined>;
  /** Whether the explanation would replace newer information on the pull request. */
  readonly isOutdated: () => Promise<boolean>;
}

/** An untrusted text in a prompt. */
export interface PromptDocument {
  /** Trusted sentence that introduces the text. Adjacent documents with the same heading share it. */
  readonly heading: string;
  /** Name of its fence. */
  readonly label: string;
  /** Sanitized and masked. Its first line names the source. */
  readonly text: string;
  /** Fits the text into less space, and marks what it omits. Default: the start is kept. */
  readonly shorten?: (text: string, maxChars: number) => string;
  /** For people: what the text already omits. */
  readonly caveats?: readonly string[];
}

/** An action or decision of an agent, for the audit. */
export interface AuditedAction {
  /** `tool`, `tool-refused`, `shortened`, … */
  readonly type: string;
  /** Distinguishes the actions of one task. The same name again is the same action. */
  readonly name: string;
  /** Input and output. Secrets are masked. */
  readonly payload: Readonly<Record<string, unknown>>;
}

/** Next step, end or wait, with the actions to record for the audit. */
export type StepResult<S> = (
  | /** Continues with a step. `skipCheckpoint` is for work that is cheaper to repeat than to save. */
  { readonly to: string; readonly state: S; readonly skipCheckpoint?: boolean }
  | { readonly end: Analysis }
  | Wait
) & { readonly actions?: readonly AuditedAction[] };

/**
 * One step of a workflow: a request to the model with its answer, the calls of its tools, the effects. It may be
 * interrupted anywhere and repeated from its beginning, so everything that it does outside is an effect with a key.
 */
type Step<S> = (state: S, context: TaskContext) => Promise<StepResult<S>>;

/** Turns an event into an answer, by steps from state to state. The state is JSON, and steps know nothing else. */
export interface Workflow<S> {
  readonly steps: Readonly<Record<string, Step<S>>>;
  begin(context: TaskContext): { readonly step: string; readonly state: S };
  /**
   * Decodes a state that any version recorded. Returns undefined if it is unusable, which restarts the workflow.
   */
  decode(state: unknown): S | undefined;
}
