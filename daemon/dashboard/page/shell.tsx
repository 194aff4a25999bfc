import type { ComponentChildren } from 'preact';
import { dismiss, notice } from './acts.ts';
import { Help } from './help.tsx';
import { isHelpOpen } from './keys.ts';
import { isConnected } from './live.ts';
import { me, signOut } from './me.ts';
import { hrefOf, place } from './place.ts';
import { ROOT } from './root.ts';
import { useAnswer } from './use-answer.ts';

const VIEWS = {
  events: 'Events',
  work: 'Work',
  waiting: 'Waiting for you',
  mesh: 'Mesh',
  cost: 'Cost',
  health: 'Health',
} as const;
type ViewName = keyof typeof VIEWS;

/** Views that have no place of their own in the menu. */
const BELOW: Readonly<Record<string, ViewName>> = { runs: 'work', sessions: 'work', schedule: 'work' };

const REFRESH_MS = 15_000;

/** What surrounds every view: the menu with what needs attention, and what came of the last act. */
export function Shell({ children }: { readonly children: ComponentChildren }) {
  const { answer: status } = useAnswer('status', undefined, { everyMs: REFRESH_MS });
  const counts = useCounts(status?.concerns.length ?? 0);
  const { view } = place.value;
  const current = BELOW[view] ?? view;
  return (
    <div class="shell">
      <a class="skip" href="#content">
        Skip to content
      </a>
      <header class="menu">
        <a class="brand" href={hrefOf('events')}>
          mindmesh <span class="quiet">{status?.org}</span>
        </a>
        <nav aria-label="Views">
          {Object.entries(VIEWS).map(([name, title]) => (
            <a key={name} href={hrefOf(name)} aria-current={name === current ? 'page' : undefined}>
              {title} {counts[name] ? <span class="badge">{counts[name]}</span> : null}
            </a>
          ))}
        </nav>
        <div class="about-me">
          <Who />
          <button
            type="button"
            class="plain"
            onClick={() => {
              isHelpOpen.value = true;
            }}
          >
            Keyboard shortcuts
          </button>
          <a href={`${ROOT}/docs`}>API</a>
        </div>
      </header>
      <main id="content" tabIndex={-1}>
        {isConnected.value === false && (
          <p class="banner" role="status">
            The node is unreachable. Reconnecting …
          </p>
        )}
        {children}
      </main>
      <Said />
      <Help />
    </div>
  );
}

/** Returns the badges of the navigation. `200+`: a list was cut. */
function useCounts(concerns: number): Readonly<Record<string, string>> {
  const lists = [
    useAnswer('approvals', { limit: 200 }),
    useAnswer('deadLetters', { limit: 200 }),
    useAnswer('conversations', { limit: 200, status: 'needs_clarification' }),
  ];
  const waiting = lists.reduce((sum, { answer = [] }) => sum + answer.length, 0);
  const isCut = lists.some(({ more }) => more !== undefined);
  return {
    ...(waiting > 0 && { waiting: `${waiting}${isCut ? '+' : ''}` }),
    ...(concerns > 0 && { health: String(concerns) }),
  };
}

function Who() {
  const { name, role, isSignedIn } = me.value ?? { name: '', role: '', isSignedIn: false };
  return (
    <span class="quiet">
      {name}, {role}{' '}
      {isSignedIn && (
        <button type="button" class="plain" onClick={() => void signOut()}>
          Sign out
        </button>
      )}
    </span>
  );
}

function Said() {
  const said = notice.value;
  return (
    <div class="said" role="status">
      {said && (
        <p class={said.isProblem ? 'bad' : ''}>
          {said.text}{' '}
          <button type="button" class="plain" aria-label="Dismiss" onClick={dismiss}>
            ×
          </button>
        </p>
      )}
    </div>
  );
}
