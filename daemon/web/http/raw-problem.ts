import { STATUS_CODES } from 'node:http';
import type { MeshError } from '#protocols/errors.ts';
import { getRetryAfter, PROBLEM_TYPE, toProblem } from './problems.ts';

/** Returns a complete HTTP response that closes the connection, for a socket whose request was not read to the end. */
export function formatRawProblem(error: MeshError, instance?: string): string {
  const body = JSON.stringify(toProblem(error, { instance }));
  const retryAfter = getRetryAfter(error);
  return [
    `HTTP/1.1 ${error.http} ${STATUS_CODES[error.http] ?? ''}`,
    `content-type: ${PROBLEM_TYPE}`,
    `content-length: ${Buffer.byteLength(body)}`,
    ...(retryAfter === undefined ? [] : [`retry-after: ${retryAfter}`]),
    `date: ${new Date().toUTCString()}`,
    'connection: close',
    '',
    body,
  ].join('\r\n');
}
