import { runAction } from '../actions.ts';
import { ActionButton } from './action-button.tsx';

/** Denies the approval of exactly the text with this hash. */
export function DenyButton({ subject, textHash, label }: Readonly<Record<'subject' | 'textHash' | 'label', string>>) {
  const decision = { subject, hash: textHash, verdict: 'denied' } as const;
  const deny = (reason: string) =>
    runAction('approve', { ...decision, reason: reason || undefined }, `Denied: ${subject}.`);
  return (
    <ActionButton key={textHash} asks="Reason (shown to the author)" isOptional run={deny}>
      {label}
    </ActionButton>
  );
}
