const TONES: Readonly<Record<string, string>> = {
  ...assignTone(
    'good',
    'done',
    'fixed',
    'reviewed',
    'online',
    'active',
    'ok',
    'Succeeded',
    'approved',
    'ready',
    'completed',
    'connected',
    'better',
    'draft',
    'merged',
    'resolved',
  ),
  ...assignTone('busy', 'running', 'Running', 'joining', 'busy', 'building', 'analyzing', 'in_development'),
  ...assignTone(
    'warn',
    'partly failed',
    'partial',
    'waiting',
    'waiting for approval',
    'waiting for a person',
    'needs a person',
    'untested draft',
    'incomplete',
    'pending',
    'paused',
    'suspect',
    'warning',
    'Suspended',
    'Locked',
    'open',
    'needs_clarification',
    'reproduced',
  ),
  ...assignTone(
    'bad',
    'dead',
    'failed permanently',
    'not done',
    'failed',
    'offline',
    'banned',
    'error',
    'Failed',
    'denied',
    'not connected',
    'poll failed',
    'aggregator offline',
    'refused',
    'worse',
    'firing',
  ),
};

function assignTone(tone: string, ...states: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(states.map((state) => [state, tone]));
}

/** A state label. The text carries the meaning; colour is only an aid. */
export function State({ is }: { readonly is: string }) {
  return <span class={`state ${TONES[is] ?? 'calm'}`}>{is.replaceAll('_', ' ')}</span>;
}
