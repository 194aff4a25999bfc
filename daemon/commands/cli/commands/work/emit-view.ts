import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

/** The aggregator's response to a webhook. */
export interface EmittedView {
  /** URL that the payload was sent to. */
  readonly url: string;
  readonly status: number;
  readonly delivery: string;
  readonly message: string;
  readonly event_id?: string;
  readonly duplicate?: boolean;
}

export const emittedRendering: Rendering<EmittedView> = {
  names: ({ event_id }) => (event_id === undefined ? [] : [event_id]),
  table: ({ url, status, message, event_id, duplicate }, { paint }) => {
    const verdict = duplicate === true ? paint.yellow('duplicate, already received') : paint.green(sanitize(message));
    const summary = `sent to ${sanitize(url)}\n${status} ${verdict}`;
    if (event_id === undefined) return `${summary}\n`;
    return `${summary}: ${sanitize(event_id)}\nTry: mindmesh explain ${sanitize(event_id)}\n`;
  },
};
