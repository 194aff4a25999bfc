/** A mistake in what the caller gave; the message says how to correct it. */
export class InputError extends Error {}
