import { buildHref, route } from '../router.ts';
import { useQuery } from '../use-query.ts';
import { Choice } from './filters.tsx';
import { sanitizeText } from './format.ts';

const RANGES = [
  ['hours', '24'],
  ['days', '3'],
  ['days', '7'],
  ['days', '30'],
  ['days', '90'],
] as const;

export interface Scope {
  readonly range: { readonly days?: string; readonly hours?: string };
  /** Empty: all. */
  readonly repository: string;
}

/** Returns the range and the repository in the URL. */
export function readScope(defaultDays = '7'): Scope {
  const { days = defaultDays, hours, repository = '' } = route.value.query;
  return { range: hours === undefined ? { days } : { hours }, repository };
}

/** Chooses the range and the repository of the current view, and keeps its other parameters. */
export function RangePicker({ range, repository }: Scope) {
  const { view, query } = route.value;
  // The URL may name a range that is not offered.
  const ranges = RANGES.some(([unit, length]) => range[unit] === length)
    ? RANGES
    : [...Object.entries(range), ...RANGES];
  const connected = useQuery('repositories', {}).answer?.repositories ?? [];
  const repositories = [...new Set([...connected.map(({ name }) => name), repository])].filter(Boolean);
  return (
    <div class="headline range">
      <nav class="tabs" aria-label="Range">
        {ranges.map(([unit, length]) => (
          <a
            key={unit + length}
            href={buildHref(view, '', { ...query, days: '', hours: '', [unit]: length })}
            aria-current={unit in range && (range.days ?? range.hours) === length ? 'page' : undefined}
          >
            {length} {length === '1' ? unit.slice(0, -1) : unit}
          </a>
        ))}
      </nav>
      {repositories.length > 0 && (
        <Choice label="All repositories" name="repository" choices={repositories} format={sanitizeText} />
      )}
    </div>
  );
}
