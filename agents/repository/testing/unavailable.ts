/** Ends a proof or a check at a command that the sandbox could not run, so that no conclusion is drawn from it. */
export class SandboxUnavailableError extends Error {
  readonly reason: string;

  constructor(reason: string) {
    super(describeUnavailable(reason));
    this.reason = reason;
  }
}

/** @param reason `SandboxResult.unavailable`, which includes the fix and must not be truncated */
export function describeUnavailable(reason: string): string {
  return `The tests could not be run: ${reason.trim().replace(/\.$/, '')}.`;
}
