import type { ComponentChildren } from 'preact';

/** Scrolls sideways in a narrow window, also by keyboard. */
export function Table({ children }: { readonly children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be focusable (WCAG 2.1.1)
    <div class="wide" tabIndex={0}>
      <table>{children}</table>
    </div>
  );
}
