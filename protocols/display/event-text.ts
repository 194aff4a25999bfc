import { RETRY_ID_PREFIX } from '../events/event-id.ts';

/** Names a command in an incident's thread, as `command revert by ada`. */
export function formatCommand(name: string, by = ''): string {
  return `command ${name}${by && ` by ${by}`}`;
}

interface LabelledEvent {
  readonly eventId: string;
  readonly kind?: string;
  readonly command?: string;
}

/** Labels an event whose kind would mislead: a command, or one that has copied the kind and actor of another. */
export function labelEvent({ eventId, kind, command }: LabelledEvent): string | undefined {
  if (command !== undefined) return formatCommand(command);
  if (eventId.startsWith(`replay:${RETRY_ID_PREFIX}`)) return 'review retried';
  // Repairs and proofs have the same source, but a kind of their own.
  return eventId.startsWith('replay:') && kind !== 'status_changed' ? 'replayed' : undefined;
}
