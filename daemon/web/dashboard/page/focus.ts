/** Where the focus can go if its element is removed, the nearest first. */
let fallbacks: readonly (Element | null)[] = [];

/**
 * Keeps the keyboard's place when a dialog closes or a row leaves its list. The next row gets the focus, and not its
 * button, so that another Enter decides nothing.
 */
export function keepFocus(): void {
  addEventListener('focusin', ({ target }) => {
    if (!(target instanceof Element) || target.closest('dialog')) return;
    const row = target.closest('main :is(.card, tr)');
    fallbacks = row ? [target, row, row.nextElementSibling, row.previousElementSibling] : [];
  });
  addEventListener('pointerdown', () => {
    fallbacks = [];
  });
  new MutationObserver(() => {
    const next = document.activeElement === document.body && fallbacks.find((element) => element?.isConnected);
    if (!(next instanceof HTMLElement)) return;
    if (next.tabIndex < 0) next.tabIndex = -1;
    next.focus({ preventScroll: true });
  }).observe(document.body, { childList: true, subtree: true });
}
