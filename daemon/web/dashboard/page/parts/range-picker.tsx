import { buildHref, route } from '../router.ts';
import { useQuery } from '../use-query.ts';
import { Choice } from './filters.tsx';
import { sanitizeText } from './format.ts';

const DAY_RANGES = [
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
export function RangePicker({ range, repository, hasHours = true }: Scope & { readonly hasHours?: boolean }) {
  const { view, query } = route.value;
  const offered = [hasHours ? (['hours', '24'] as const) : (['days', '1'] as const), ...DAY_RANGES];
  // The URL may name a range that is not offered.
  const ranges = offered.some(([unit, length]) => range[unit] === length)
    ? offered
    : [...Object.entries(range), ...offered];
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
            {length !== '1' ? `${length} ${unit}` : unit === 'days' ? 'Today' : '1 hour'}
          </a>
        ))}
      </nav>
      {repositories.length > 0 && (
        <Choice label="All repositories" name="repository" choices={repositories} format={sanitizeText} />
      )}
    </div>
  );
}
