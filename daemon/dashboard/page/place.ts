import { computed, signal } from '@preact/signals';
import { ROOT } from './root.ts';

/** Where the page is: everything that somebody may want to send to a colleague is in the address. */
export interface Place {
  readonly view: string;
  /** What the view shows, like the id of an event. Empty: its list. */
  readonly id: string;
  readonly query: Readonly<Record<string, string>>;
}

const BASE = `${ROOT}/ui/`;
const HOME = 'events';

const address = signal(location.href);

export const place = computed((): Place => {
  const { pathname, searchParams } = new URL(address.value);
  const [view = '', ...id] = pathname.slice(BASE.length).split('/');
  return { view: view || HOME, id: decodeURIComponent(id.join('/')), query: Object.fromEntries(searchParams) };
});

export function hrefOf(view: string, id = '', query: Readonly<Record<string, string>> = {}): string {
  const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString();
  return `${BASE}${view}${id === '' ? '' : `/${encodeURIComponent(id)}`}${search === '' ? '' : `?${search}`}`;
}

export function go(href: string): void {
  history.pushState(null, '', href);
  address.value = location.href;
  scrollTo(0, 0);
}

/** Changes the filters of this view. Leaves no trace in the history, because people type them letter by letter. */
export function filter(changes: Readonly<Record<string, string>>): void {
  const { view, id, query } = place.value;
  history.replaceState(null, '', hrefOf(view, id, { ...query, ...changes }));
  address.value = location.href;
}

/** Follows links of the page without loading it again. */
export function followLinks(): void {
  addEventListener('popstate', () => {
    address.value = location.href;
  });
  document.addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    if (link === null || !isPlain || link.target !== '' || !link.pathname.startsWith(BASE)) return;
    if (link.origin !== location.origin) return;
    event.preventDefault();
    go(link.href);
  });
}
