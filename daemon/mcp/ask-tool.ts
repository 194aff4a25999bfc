import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { type AnswersView, buildAnswersView } from '../../protocols/api/answers.ts';
import { type AskRequest, AskRequestSchema, type AskResult } from '../../protocols/api/ask.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';

export interface AskBackend {
  ask(request: AskRequest): Promise<AskResult>;
  explain(id: string): Promise<ExplainView>;
}

const POLL_MS = 500;

export const AskShape = AskRequestSchema.omit({ by: true }).extend({
  // Clients give up on a call after a minute, unless they are configured otherwise.
  seconds: z.int().min(0).max(600).default(50).describe('How long to wait for the answers.'),
});

/** Returns the answers once all are there, else those that have come in time. */
export async function askAndWait(
  { seconds, ...request }: z.output<typeof AskShape>,
  backend: AskBackend,
  signal: AbortSignal,
): Promise<AnswersView> {
  const asked = await backend.ask(request);
  const end = performance.now() + seconds * 1_000;
  for (;;) {
    const view = buildAnswersView(asked, await backend.explain(asked.eventId));
    if (view.state !== 'open' || signal.aborted || performance.now() >= end) return view;
    await delay(POLL_MS);
  }
}
