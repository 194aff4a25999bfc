import { computeDigest } from '../ids.ts';
import type { RunId } from './run.ts';

/**
 * Returns the session id for Claude Code, a UUID. All attempts of a run share it, so that each continues the
 * conversation.
 */
export function deriveAgentSessionId(run: RunId): string {
  const hex = computeDigest([run], 32);
  return [hex.slice(0, 8), hex.slice(8, 12), `4${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20)].join('-');
}
