import type { ApprovalLine } from '#protocols/api/people.ts';
import { UNDECIDED } from '#protocols/display/seen-state.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from './action-button.tsx';

type DenyButtonProps = Pick<ApprovalLine, 'subject' | 'textHash' | 'general' | 'revision'> & {
  readonly label: string;
  readonly what?: string;
};

/** Denies the approval of exactly the text with this hash. */
export function DenyButton({ subject, textHash, general, revision = UNDECIDED, what, label }: DenyButtonProps) {
  const decision = { subject, hash: textHash, verdict: 'denied' } as const;
  return (
    <ActionButton
      confirm={what ? `Denies the request on ${subject}: ${what}.` : `Declines the proposal ${subject}.`}
      asks={general ? 'Reason (given to the agent)' : 'Reason (posted on the issue)'}
      isOptional
      run={(reason, seen = revision) =>
        runAction('approve', { ...decision, seen, reason: reason || undefined }, `Denied: ${subject}.`)
      }
    >
      {label}
    </ActionButton>
  );
}
