import type * as z from 'zod';
import { formatRequest } from '../shared/rest.ts';
import type { GitHub, GitHubParameters } from './client.ts';
import { decodeResponse } from './decode-response.ts';

/** Sends a request and validates its response. */
export async function fetchOne<T>(
  github: GitHub,
  route: string,
  parameters: GitHubParameters,
  schema: z.ZodType<T>,
  signal: AbortSignal,
): Promise<T> {
  return decodeResponse(schema, await github.request(route, parameters, signal), formatRequest(route, parameters));
}
