import { signal } from '@preact/signals';
import { route } from './router.ts';

/**
 * A click hits what the person aimed at. A row under the pointer is held: its list is not updated until the pointer
 * leaves. Whatever else appears there, such as a dialog or another page, accepts a click only after a moment.
 */

const LIST_ROWS = '.row, tr:has(button), .card:has(.acts)';
/** The page of one item shows its progress live. */
const ITEM_ROWS = 'tr:has(button)';
/** Long enough to cross the gap between two rows. */
const LEAVE_MS = 200;
/** Longer than the slowest double click. */
const SETTLE_MS = 1_000;
/** How far a hand or a finger drifts between two clicks. */
const DRIFT_PX = 24;

let isHeld = false;
let leaving: ReturnType<typeof setTimeout> | undefined;
const updates = new Map<object, () => void>();

/** True while an update waits for the pointer to leave. */
export const hasHeldUpdates = signal(false);

/** Runs an update now, or when no row is held. It replaces a waiting update of the same owner. */
export function updateWhenFree(owner: object, update: () => void): void {
  if (isHeld) {
    updates.set(owner, update);
    hasHeldUpdates.value = true;
  } else update();
}

export function cancelUpdate(owner: object): void {
  updates.delete(owner);
  hasHeldUpdates.value = updates.size > 0;
}

function release(): void {
  isHeld = false;
  for (const [owner, update] of updates) {
    cancelUpdate(owner);
    update();
  }
}

function holdRowOf(target: EventTarget | null): void {
  const rows = route.peek().id === '' ? LIST_ROWS : ITEM_ROWS;
  if (target instanceof Element && target.closest(`main :is(${rows}):not(dialog *)`)) {
    isHeld = true;
    clearTimeout(leaving);
    leaving = undefined;
  } else if (isHeld) {
    leaving ??= setTimeout(() => {
      leaving = undefined;
      release();
    }, LEAVE_MS);
  }
}

/** Where the pointer rests. Browsers report a click by keyboard at 0, 0. */
let rest: { readonly x: number; readonly y: number; button?: Element; label?: string; changedAt: number } | undefined;

function moveTo({ clientX: x, clientY: y }: MouseEvent): void {
  if (rest !== undefined && Math.hypot(x - rest.x, y - rest.y) <= DRIFT_PX) return;
  rest = { x, y, ...findButton(x, y), changedAt: -Infinity };
}

function findButton(x: number, y: number): { readonly button?: Element; readonly label?: string } {
  const button = document.elementFromPoint(x, y)?.closest('button') ?? undefined;
  return { button, label: button?.textContent };
}

function noteChange(): void {
  if (rest === undefined) return;
  const { button, label } = findButton(rest.x, rest.y);
  if (button !== undefined && (button !== rest.button || label !== rest.label)) rest.changedAt = performance.now();
  Object.assign(rest, { button, label });
}

function filterClick(event: MouseEvent): void {
  const { type, target, button, timeStamp } = event;
  moveTo(event);
  if (rest === undefined || button !== 0) return;
  if (timeStamp - rest.changedAt < SETTLE_MS) {
    event.preventDefault();
    event.stopImmediatePropagation();
  } else if (type === 'click' && target instanceof Element && target.closest('button, a')) rest.changedAt = timeStamp;
}

export function followPointer(): void {
  addEventListener('pointermove', (event) => {
    moveTo(event);
    holdRowOf(event.target);
  });
  // These also fire if the page changes or scrolls below a pointer that rests. That is no aim, unless it is on a button.
  addEventListener('pointerover', ({ target }) => {
    if (isHeld || (target instanceof Element && target.closest('button'))) holdRowOf(target);
  });
  addEventListener('pointerout', ({ relatedTarget }) => relatedTarget === null && holdRowOf(null));
  addEventListener('keydown', ({ key }) => {
    if (key !== 'Enter' && key !== ' ') rest = undefined;
  });
  // A press alone would move the focus, select text or open a list.
  for (const type of ['mousedown', 'click'] as const) addEventListener(type, filterClick, true);
  new MutationObserver(noteChange).observe(document.body, { childList: true, characterData: true, subtree: true });
  route.subscribe(release);
}
