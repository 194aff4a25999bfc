import type { EffectRef } from '../../../protocols/effects/effects.ts';
import type { Workflow } from '../../../roles/general/workflow/workflow.ts';
import type { ConvergingAdapter, EffectService } from '../../../roles/ports/effects.ts';

export const GENERAL = 'talking-general';
/** Turns per session: enough for a kill to hit many sessions in the middle. */
export const TURNS = 10;

interface Talk {
  readonly said: readonly string[];
}

/** A workflow with many requests to a slow model over HTTP, which finally posts the whole transcript. */
export function talk(url: string, desk: () => EffectService): Workflow<Talk> {
  return {
    begin: () => ({ step: 'turn', state: { said: [] } }),
    decode: (state) => (typeof state === 'object' && state !== null && 'said' in state ? (state as Talk) : undefined),
    steps: {
      turn: async ({ said }, { event, signal }) => {
        const { text } = await ask(`${url}/model`, { session: event.id, turn: said.length }, signal);
        const next = [...said, text];
        return { to: next.length < TURNS ? 'turn' : 'post', state: { said: next } };
      },
      post: async ({ said }, { assignment, signal }) => {
        if (assignment !== undefined) {
          const target = { session: assignment.eventId };
          const effect = {
            ...assignment,
            name: 'result',
            kind: 'comment',
            target,
            body: said.join(' '),
            hops: 1,
          } as const;
          await desk().perform(effect, signal);
        }
        const answer = { summary: said.join(' '), findings: [], recommendations: [], confidence: 1 };
        return { end: { answer, engine: 'model', usage: { promptTokens: 0, completionTokens: 0, costUsd: 0 } } };
      },
    },
  };
}

/** Adapter for the stage's outside world, which stores whatever it receives. */
export function stageAdapter(url: string): ConvergingAdapter {
  return {
    class: 'converging',
    list: async (_target, key, signal) =>
      (await fetch(`${url}/outside?key=${key}`, { signal })).json() as Promise<EffectRef[]>,
    write: async (target, { key }, body, signal) => {
      const { id } = await ask(`${url}/outside`, { session: String(target.session), key, body: String(body) }, signal);
      return { id };
    },
    remove: async (_target, id, signal) => void (await fetch(`${url}/outside/${id}`, { method: 'DELETE', signal })),
  };
}

async function ask(url: string, body: object, signal: AbortSignal): Promise<{ text: string; id: string }> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal });
  return response.json() as Promise<{ text: string; id: string }>;
}
