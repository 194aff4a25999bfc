import type { CreationOutcome } from '#roles/ports/effects.ts';

interface LabelPlan<L> {
  readonly missing: readonly string[];
  readonly surplus: readonly L[];
  /** The outcome of the effect after the plan is applied. */
  readonly outcome: CreationOutcome;
}

/** Compares the labels of an issue with a change, ignoring case. */
export function planLabels<L extends { readonly name: string }>(
  { add, remove }: Readonly<Record<'add' | 'remove', readonly string[]>>,
  existing: readonly L[],
): LabelPlan<L> {
  const names = existing.map(({ name }) => name);
  const missing = add.filter((name) => !hasName(names, name));
  const surplus = existing.filter(({ name }) => hasName(remove, name) && !hasName(add, name));
  const id = [...add.map((name) => `+${name}`), ...remove.map((name) => `-${name}`)].join(' ');
  return {
    missing,
    surplus,
    outcome: { outcome: missing.length + surplus.length > 0 ? 'created' : 'exists', ref: { id } },
  };
}

function hasName(names: readonly string[], wanted: string): boolean {
  return names.some((name) => name.toLowerCase() === wanted.toLowerCase());
}
