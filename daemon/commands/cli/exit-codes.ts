import { ERRORS, type ErrorCode } from '#protocols/errors.ts';

/** Exit codes of all commands. */
export const EXIT = { ok: 0, failed: 1, usage: 2, notFound: 3, notAllowed: 4, daemonDown: 5 } as const;
/** Additional codes of `review`, `diagnose`, `ask` and `init`. A shell reports 130 for a process that Ctrl-C ended. */
export const REVIEW_EXIT = { incomplete: 6, interrupted: 130 } as const;

const USAGE_CODES: ReadonlySet<string> = new Set<ErrorCode>([
  'usage',
  'config-invalid',
  'config-unreadable',
  'definitions-invalid',
]);
const DAEMON_DOWN_CODES: ReadonlySet<string> = new Set<ErrorCode>(['daemon-down', 'api-unreachable']);

/** @param code an error code of this version or of the daemon's; for an unknown code the HTTP status decides */
export function toExitCode(code: string, http = findHttpStatus(code)): number {
  if (USAGE_CODES.has(code)) return EXIT.usage;
  if (DAEMON_DOWN_CODES.has(code)) return EXIT.daemonDown;
  if (http === 404) return EXIT.notFound;
  return http === 401 || http === 403 ? EXIT.notAllowed : EXIT.failed;
}

function findHttpStatus(code: string): number {
  return Object.entries(ERRORS).find(([name]) => name === code)?.[1].http ?? 500;
}
