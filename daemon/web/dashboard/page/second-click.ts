/** Longer than the slowest double click. */
const PAUSE_MS = 1_000;
/** How far a hand or a finger drifts between two clicks. */
const DRIFT_PX = 24;

/** The last click on a button or a link. Browsers report one by keyboard at 0, 0. */
let first: { readonly x: number; readonly y: number; at: number } | undefined;

/** Starts the pause again, because the page is about to change under a pointer that has not moved. */
export function extendClickPause(): void {
  if (first !== undefined) first.at = performance.now();
}

/**
 * Ignores a second click at the same place, whatever is there by then: the next card, a dialog or another page.
 * A click is deliberate after a pause, or if the user has moved the pointer or typed.
 */
export function ignoreSecondClicks(): void {
  const forgetIfMoved = ({ clientX, clientY }: MouseEvent) => {
    if (first !== undefined && Math.hypot(clientX - first.x, clientY - first.y) > DRIFT_PX) first = undefined;
  };
  const filter = (event: MouseEvent) => {
    const { type, target, clientX: x, clientY: y, timeStamp: at } = event;
    forgetIfMoved(event);
    if (first !== undefined && at - first.at < PAUSE_MS) {
      event.preventDefault();
      event.stopImmediatePropagation();
      extendClickPause();
    } else if (type === 'click') {
      first = target instanceof Element && target.closest('button, a') ? { x, y, at } : undefined;
    }
  };
  addEventListener('pointermove', forgetIfMoved);
  addEventListener('keydown', ({ key }) => {
    if (key !== 'Enter' && key !== ' ') first = undefined;
  });
  // A press alone would move the focus, select text or open a list.
  addEventListener('mousedown', (event) => event.button === 0 && filter(event), true);
  addEventListener('click', filter, true);
}
