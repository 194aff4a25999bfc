import { type Matcher, parseMatchers } from '#protocols/settings/matchers.ts';
import type { Alert } from './alerts.ts';

/** Compiling an expression costs far more than matching it. */
const compiled = new WeakMap<readonly string[], readonly Matcher[]>();

/**
 * Whether all matchers accept the alert. A missing label counts as empty. But the unlisted alerts that one without an
 * id stands for may have that label, so they are selected instead of hidden.
 * @param matchers validated by `MatchersSchema`
 */
export function selectsAlert(matchers: readonly string[] | undefined, alert: Alert): boolean {
  if (matchers === undefined) return true;
  const parsed = compiled.getOrInsertComputed(matchers, () =>
    matchers.flatMap((text) => parseMatchers(text).matchers ?? []),
  );
  const { id, labels } = alert;
  return parsed.every(({ name, accepts }) =>
    Object.hasOwn(labels, name) ? accepts(labels[name] ?? '') : id === undefined || accepts(''),
  );
}
