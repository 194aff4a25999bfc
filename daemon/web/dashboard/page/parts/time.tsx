import { signal } from '@preact/signals';
import { formatElapsed } from './format.ts';

const TICK_MS = 10_000;
export const now = signal(Date.now());
setInterval(() => {
  now.value = Date.now();
}, TICK_MS);

const FULL_DATE_FORMAT = new Intl.DateTimeFormat('en', { dateStyle: 'medium', timeStyle: 'long' });

/** How long ago something was. Hovering shows the time with its zone. */
export function Ago({ at }: { readonly at: number }) {
  const age = Math.max(0, Math.max(now.value, at) - at);
  const text = age < TICK_MS ? 'just now' : `${formatElapsed(age)} ago`;
  return (
    <time dateTime={new Date(at).toISOString()} title={FULL_DATE_FORMAT.format(at)}>
      {text}
    </time>
  );
}

/** How long until something happens. */
export function Due({ at }: { readonly at: number }) {
  const left = at - now.value;
  return (
    <time dateTime={new Date(at).toISOString()} title={FULL_DATE_FORMAT.format(at)}>
      {left < TICK_MS ? 'in a moment' : `in ${formatElapsed(left)}`}
    </time>
  );
}
