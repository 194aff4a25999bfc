import { signal } from '@preact/signals';
import { buildHref, navigate } from './router.ts';

export const isHelpOpen = signal(false);

/** Second key after `g`. */
export const VIEW_KEYS: Readonly<Record<string, string>> = {
  o: 'overview',
  i: 'incidents',
  r: 'results',
  p: 'repositories',
  e: 'events',
  u: 'automations',
  w: 'work',
  a: 'waiting',
  m: 'mesh',
  l: 'learning',
  c: 'cost',
  h: 'health',
};

const CHORD_TIMEOUT_MS = 1_000;

/** Installs the keyboard shortcuts. They are ignored while the user types in a field. */
export function listenToKeys(): void {
  let chordStartedAt = 0;
  addEventListener('keydown', (event) => {
    const { target, key } = event;
    const isTyping = target instanceof Element && target.closest('input, textarea, select, dialog') !== null;
    if (isTyping || event.metaKey || event.ctrlKey || event.altKey) return;
    const view = performance.now() - chordStartedAt < CHORD_TIMEOUT_MS ? VIEW_KEYS[key] : undefined;
    chordStartedAt = key === 'g' ? performance.now() : 0;
    if (view !== undefined) navigate(buildHref(view));
    else if (key === '/') focusSearch(event);
    else if (key === '?') isHelpOpen.value = true;
    else if (key === 'j') moveRowFocus(1);
    else if (key === 'k') moveRowFocus(-1);
  });
}

function focusSearch(event: Event): void {
  const search = document.querySelector<HTMLElement>('main input[type=search]');
  if (search === null) return;
  search.focus();
  // Otherwise the key would appear in the field.
  event.preventDefault();
}

/** Moves to the next or previous row of the first list. */
function moveRowFocus(direction: 1 | -1): void {
  const rows = [...document.querySelectorAll<HTMLElement>('main .rows a.row')];
  const index = rows.indexOf(document.activeElement as HTMLElement);
  const inView = rows.findIndex((row) => row.getBoundingClientRect().top >= 0);
  (index === -1 ? rows[inView] : rows[index + direction])?.focus();
}
