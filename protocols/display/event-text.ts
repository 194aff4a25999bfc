import { RETRY_ID_PREFIX } from '../events/event-id.ts';

/** Labels an event that repeats another one, whose kind and actor it has copied. Undefined for other events. */
export function labelRepeat({
  eventId,
  kind,
}: {
  readonly eventId: string;
  readonly kind?: string;
}): string | undefined {
  if (eventId.startsWith(`replay:${RETRY_ID_PREFIX}`)) return 'review retried';
  // Repairs and proofs have the same source, but a kind of their own.
  return eventId.startsWith('replay:') && kind !== 'status_changed' ? 'replayed' : undefined;
}
