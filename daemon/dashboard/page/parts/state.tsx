const TONES: Readonly<Record<string, string>> = {
  ...toneOf('good', 'done', 'online', 'active', 'ok', 'Succeeded', 'approved', 'ready', 'completed'),
  ...toneOf('busy', 'running', 'Running', 'joining', 'busy', 'analyzing', 'in_development'),
  ...toneOf(
    'warn',
    'partly failed',
    'partial',
    'waiting',
    'paused',
    'suspect',
    'warning',
    'Suspended',
    'Locked',
    'open',
    'needs_clarification',
  ),
  ...toneOf('bad', 'dead', 'not done', 'failed', 'offline', 'banned', 'error', 'Failed', 'denied'),
};

function toneOf(tone: string, ...words: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(words.map((word) => [word, tone]));
}

/** A state in its own word. Its colour only helps. */
export function State({ is }: { readonly is: string }) {
  return <span class={`state ${TONES[is] ?? 'calm'}`}>{is.replaceAll('_', ' ')}</span>;
}
