import * as z from 'zod';
import { errorMessage, MeshError } from '../errors.ts';

/** What was found out about a run before it is requested. */
export const RunCheckSchema = z.object({
  /** Each would fail the run. */
  problems: z.array(z.object({ problem: z.string(), fix: z.string() })),
  /** Sentences on what could not be checked, and on what the run will not do. */
  warnings: z.array(z.string()),
});
export type RunCheck = z.infer<typeof RunCheckSchema>;
export type RunProblem = RunCheck['problems'][number];

/** For the requests that one node makes for its part of a check. */
export const RUN_CHECK_TIMEOUT_MS = 5_000;

export function joinRunChecks(...checks: readonly Partial<RunCheck>[]): RunCheck {
  return {
    problems: checks.flatMap(({ problems = [] }) => problems),
    warnings: checks.flatMap(({ warnings = [] }) => warnings),
  };
}

export function describeUnchecked(what: string, reason: string): Partial<RunCheck> {
  return { warnings: [`Not checked: ${what}, because ${reason}.`] };
}

/** A run outlasts an outage, so only an error that is final is a problem. */
export function toRunCheck(what: string, error: unknown): Partial<RunCheck> {
  return error instanceof MeshError && !error.retryable
    ? { problems: [{ problem: error.message, fix: error.fix }] }
    : describeUnchecked(what, errorMessage(error));
}
