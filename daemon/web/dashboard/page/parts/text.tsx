import { sanitizeProse } from './format.ts';

/** Untrusted text: never rendered as markup, and bidi-isolated. */
export function Text({ children }: { readonly children: string }) {
  return <bdi>{sanitizeProse(children)}</bdi>;
}

/** Untrusted text of several lines. */
export function Prose({ children }: { readonly children: string }) {
  return (
    <div class="prose" dir="auto">
      {sanitizeProse(children)}
    </div>
  );
}
