import type { ComponentChildren } from 'preact';

interface FactsProps {
  /** Label and value. Rows without a value are omitted. */
  readonly rows: readonly (readonly [label: string, value: ComponentChildren])[];
}

export function Facts({ rows }: FactsProps) {
  return (
    <dl class="facts">
      {rows
        .filter(([, value]) => value !== undefined && value !== '' && value !== false)
        .map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
