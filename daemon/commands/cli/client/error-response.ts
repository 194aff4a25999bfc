import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { truncate } from '#lib/truncate.ts';
import { ERRORS, MeshError } from '#protocols/errors.ts';

/** The fields of a problem (RFC 9457) that a command shows. */
const ProblemSchema = z.object({
  code: z.string(),
  detail: z.string(),
  fix: z.string(),
  current: z.string().optional(),
});

/** Whether the response comes from a daemon rather than from a proxy in between. */
export function isProblem(body: string): boolean {
  return ProblemSchema.safeParse(parseJson(body)).success;
}

/** Converts a response with an error status to a MeshError. */
export function parseErrorResponse(status: number, body: string): MeshError<'daemon-refused'> {
  const problem = ProblemSchema.safeParse(parseJson(body));
  if (problem.success)
    return new MeshError('daemon-refused', {
      status,
      ...omitUndefined(problem.data),
      fix: toCommandFix(problem.data.fix),
    });
  const detail = truncate(body.trim(), 200) || `status ${status} without a body`;
  return new MeshError('daemon-refused', {
    status,
    code: `http-${status}`,
    detail,
    fix: 'Check the log of the daemon.',
  });
}

/** The daemon's advice for an invalid request is meant for callers of the HTTP API. */
function toCommandFix(fix: string): string {
  return fix === ERRORS['request-invalid'].fix ? 'Correct the named value. --help shows what the command takes.' : fix;
}

export function invalidResponseError(problem: string): MeshError<'daemon-refused'> {
  return new MeshError('daemon-refused', {
    status: 200,
    code: 'answer-unreadable',
    detail: `unexpected response: ${problem}`,
    fix: 'Use the same version of the CLI as the daemon. `mindmesh version` prints both.',
  });
}
