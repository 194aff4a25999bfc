import { computed, signal } from '@preact/signals';
import { ROOT } from './root.ts';
import { startVisit, visits } from './visit.ts';

/** The current route. All state that somebody may want to share is in the URL. */
export interface PageRoute {
  readonly view: string;
  /** The item that the view shows, such as an event id. Empty for the list. */
  readonly id: string;
  readonly query: Readonly<Record<string, string>>;
}

const BASE = `${ROOT}/ui/`;
const HOME = 'overview';

const currentUrl = signal(location.href);

export const route = computed((): PageRoute => {
  const { pathname, searchParams } = new URL(currentUrl.value);
  const [view = '', ...id] = pathname.slice(BASE.length).split('/');
  return { view: view || HOME, id: decodeURIComponent(id.join('/')), query: Object.fromEntries(searchParams) };
});

export function buildHref(view: string, id = '', query: Readonly<Record<string, string>> = {}): string {
  const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== '')).toString();
  return `${BASE}${view}${id === '' ? '' : `/${encodeURIComponent(id)}`}${search === '' ? '' : `?${search}`}`;
}

/** Returns the URL of an event's own page. Without the parameter, an event of an incident leads to that incident. */
export function buildEventHref(id: string): string {
  return buildHref('events', id, { view: 'event' });
}

/** Returns the URL of a list with the filters that it had last. A link with `rel="up"` also restores its place. */
export function buildReturnHref(view: string): string {
  return [...visits.keys()].findLast((href) => new URL(href).pathname === buildHref(view)) ?? buildHref(view);
}

function showUrl(isReturn = false): void {
  startVisit(isReturn);
  currentUrl.value = location.href;
}

/** @param isReturn restores the rows and the position with which the user left that URL */
export function navigate(href: string, isReturn = false): void {
  history.pushState(null, '', href);
  showUrl(isReturn);
  scrollTo(0, 0);
}

export function replaceUrl(href: string): void {
  history.replaceState(null, '', href);
  showUrl();
}

/** Changes the filters of this view. Adds no history entry, because it is called on every keystroke. */
export function setFilters(changes: Readonly<Record<string, string>>): void {
  const { view, id, query } = route.value;
  replaceUrl(buildHref(view, id, { ...query, ...changes }));
}

/** Handles internal links without a page reload. */
export function interceptLinks(): void {
  // The browser would restore the position before the data has loaded.
  history.scrollRestoration = 'manual';
  const [load] = performance.getEntriesByType('navigation');
  showUrl(load instanceof PerformanceNavigationTiming && load.type !== 'navigate');
  addEventListener('popstate', () => showUrl(true));
  document.addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const isPlain = event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
    if (link === null || !isPlain || link.target !== '' || !link.pathname.startsWith(BASE)) return;
    if (link.origin !== location.origin) return;
    event.preventDefault();
    navigate(link.href, link.rel === 'up');
  });
}
