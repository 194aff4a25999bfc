import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { toApprovedEventId } from '#protocols/orgs/lent-work.ts';
import type { Result } from '#protocols/work/result.ts';
import { type ApprovalQuestion, buildApprovalQuestion, toApprovedEvent } from './lent-event.ts';

/** A person's decision. */
interface ApprovalVerdict {
  readonly verdict: 'approved' | 'denied';
  readonly by: string;
  readonly reason?: string;
}

type ApprovalResult = Pick<Result, 'answer' | 'engine' | 'usage'>;

interface ApprovalWait {
  readonly wait: 'approval';
}

export interface ApprovalWorkflowParts<C> {
  /** Returns the decision, or a wait until there is one. */
  readonly ask: (question: ApprovalQuestion, context: C) => Promise<ApprovalVerdict | ApprovalWait>;
  /** Whether the policy still accepts the task. Default: yes. */
  readonly isAccepted?: (event: MeshEvent) => boolean;
  /** Stores an event, idempotently. Resolves once it is on disk. */
  readonly store: (event: MeshEvent) => Promise<void>;
}

/**
 * Returns the workflow of `approval-general`: asks a person of this org whether a general may work for another org. After
 * an approval, the general gets an event of its own.
 */
export function createApprovalWorkflow<C extends { readonly event: MeshEvent }>({
  ask,
  store,
  isAccepted = () => true,
}: ApprovalWorkflowParts<C>) {
  const decide = async (_state: null, context: C): Promise<{ readonly end: ApprovalResult } | ApprovalWait> => {
    const { event } = context;
    if (event.data.lentTo === undefined) {
      throw new MeshError(
        'not-allowed',
        { who: 'an event of this org', action: 'request this approval' },
        { fix: 'This general only approves the tasks of partner orgs. Remove it from the routes.' },
      );
    }
    const decision = await ask(buildApprovalQuestion(event), context);
    if ('wait' in decision) return decision;
    const { verdict, by, reason } = decision;
    const isDue = verdict === 'approved' && isAccepted(event);
    if (isDue) await store(toApprovedEvent(event));
    const because = reason === undefined ? '' : `: ${reason}`;
    const revoked = verdict === 'approved' ? '. The task was not started, because orgs.yaml no longer accepts it' : '';
    const next = isDue ? `. The task continues as event ${toApprovedEventId(event.id)}` : revoked;
    const end: ApprovalResult = {
      answer: { summary: `${verdict} by ${by}${because}${next}`, findings: [], recommendations: [], confidence: 1 },
      engine: 'offline-rules',
      usage: { promptTokens: 0, completionTokens: 0, costUsd: 0 },
    };
    return { end };
  };
  return { begin: () => ({ step: 'decide', state: null }), decode: () => null, steps: { decide } };
}
