import type { ComponentChildren } from 'preact';
import { sumBy } from '#lib/sum.ts';
import { dismiss, notice } from './actions.ts';
import { isHelpOpen, VIEW_KEYS } from './keys.ts';
import { isConnected } from './live.ts';
import { me } from './me.ts';
import { Dialog } from './parts/dialog.tsx';
import { Facts } from './parts/facts.tsx';
import { CodeText } from './parts/fix.tsx';
import { hasHeldUpdates } from './pointer.ts';
import { ROOT } from './root.ts';
import { buildHref, route } from './router.ts';
import { useQuery } from './use-query.ts';
import { useWaitingLists } from './use-waiting-lists.ts';
import { SignInButton, SignOutButton } from './views/sign-in.tsx';

const KEYS: readonly (readonly [string, string])[] = [
  ['/', 'search'],
  ['j, k', 'next, previous row'],
  ['Enter', 'open the row'],
  ...Object.entries(VIEW_KEYS).map(([key, view]) => [`g ${key}`, view] as const),
  ['?', 'this list'],
];

const VIEWS = {
  overview: 'Overview',
  incidents: 'Incidents',
  results: 'Results',
  repositories: 'Repositories',
  automations: 'Automations',
  work: 'Work',
  waiting: 'Waiting for you',
  mesh: 'Mesh',
  learning: 'Learning',
  cost: 'Cost',
  health: 'Health',
} as const;
type ViewName = keyof typeof VIEWS;

/** Views without a menu entry of their own, and the entry that they belong to. */
const PARENT_VIEWS: Readonly<Record<string, ViewName>> = {
  events: 'results',
  runs: 'work',
  sessions: 'work',
  schedule: 'work',
  routes: 'mesh',
  ask: 'mesh',
  nodes: 'mesh',
  generals: 'mesh',
  partners: 'mesh',
};

const REFRESH_MS = 15_000;

/** Layout around every view: the menu with its badges, and the outcome of the last action. */
export function Shell({ children }: { readonly children: ComponentChildren }) {
  const { answer: status } = useQuery('status', undefined, { everyMs: REFRESH_MS });
  const counts = useCounts(status?.concerns.length ?? 0);
  const { view } = route.value;
  const current = PARENT_VIEWS[view] ?? view;
  return (
    <div class="shell">
      <button type="button" class="skip" onClick={() => document.getElementById('content')?.focus()}>
        Skip to content
      </button>
      <header class="menu">
        <a class="brand" href={buildHref('overview')}>
          mindmesh <span class="quiet">{status?.org}</span>
        </a>
        <nav aria-label="Views">
          {Object.entries(VIEWS).map(([name, title]) => (
            <a key={name} href={buildHref(name)} aria-current={name === current ? 'page' : undefined}>
              {title} {counts[name] ? <span class="badge">{counts[name]}</span> : null}
            </a>
          ))}
        </nav>
        <div class="about-me">
          <CurrentUser />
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
      <HeldNote />
      <NoticeBar />
      <Help />
    </div>
  );
}

/** Returns the badges of the navigation. `200+` means that a list was truncated. */
function useCounts(concerns: number): Readonly<Record<string, string>> {
  const lists = Object.values(useWaitingLists());
  const waiting = sumBy(lists, ({ answer = [] }) => answer.length);
  const isTruncated = lists.some(({ more }) => more !== undefined);
  return {
    ...(waiting > 0 && { waiting: `${waiting}${isTruncated ? '+' : ''}` }),
    ...(concerns > 0 && { health: String(concerns) }),
  };
}

function CurrentUser() {
  const { name, role, isSignedIn } = me.value ?? { name: '', role: '', isSignedIn: false };
  return (
    <span class="quiet">
      {name}, {role} {isSignedIn ? <SignOutButton /> : <SignInButton />}
    </span>
  );
}

function HeldNote() {
  if (!hasHeldUpdates.value) return null;
  return (
    <p class="banner held" role="status">
      Updates are paused while you point at a row.
    </p>
  );
}

function NoticeBar() {
  const current = notice.value;
  return (
    <div class="said" role="status">
      {current && (
        <p class={current.isProblem ? 'bad' : ''}>
          <CodeText>{current.text}</CodeText>{' '}
          <button type="button" class="plain" aria-label="Dismiss" onClick={dismiss}>
            ×
          </button>
        </p>
      )}
    </div>
  );
}

function Help() {
  if (!isHelpOpen.value) return null;
  const close = () => {
    isHelpOpen.value = false;
  };
  return (
    <Dialog title="Keyboard shortcuts" close={close}>
      <Facts rows={KEYS} />
    </Dialog>
  );
}
