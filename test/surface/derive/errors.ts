import { EXIT, toExitCode } from '../../../daemon/commands/cli/exit-codes.ts';
import { ERRORS, type ErrorCode } from '../../../protocols/errors.ts';
import type { Area } from '../area.ts';

/** Error codes, and how programs treat them. */
export function errorsArea(): Area {
  const codes = Object.entries(ERRORS).map(([code, { http, retryable }]) => [
    code,
    { http, retryable, exit: toExitCode(code as ErrorCode) },
  ]);
  return { facts: { exitCodes: { ...EXIT }, ...Object.fromEntries(codes) } };
}
