import { BoundedMap } from '#lib/bounded-map.ts';

/** How the user left a URL. */
interface Visit {
  scrollY: number;
  /** Number of loaded pages of each list, by endpoint. */
  readonly pages: Record<string, number>;
}

const MAX_VISITS = 200;
const STORAGE_KEY = 'mindmesh-visits';

/** The latest last. */
export const visits = new BoundedMap<string, Visit>(MAX_VISITS);
export let visit: Visit = { scrollY: 0, pages: {} };

// A reload keeps the visits of its tab.
try {
  for (const [href, each] of JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? '[]')) visits.set(href, each);
  addEventListener('pagehide', () => {
    visit.scrollY = scrollY;
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify([...visits]));
  });
} catch {
  // The browser forbids storage, so a reload starts at the top.
}

/** A page grows while its data loads, so the position is set again until it is reached. */
const restorer = new ResizeObserver(() => {
  scrollTo(0, visit.scrollY);
  if (scrollY >= visit.scrollY - 1) restorer.disconnect();
});
for (const type of ['wheel', 'pointerdown', 'keydown']) addEventListener(type, () => restorer.disconnect());

/** Call it when the URL has changed, before the page is rendered. */
export function startVisit(isReturn: boolean): void {
  restorer.disconnect();
  visit.scrollY = scrollY;
  visit = (isReturn && visits.get(location.href)) || { scrollY: 0, pages: {} };
  visits.set(location.href, visit);
  if (isReturn) restorer.observe(document.body);
}
