import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { buildHref, route } from '../router.ts';
import { Choice, Search, Switch } from './filters.tsx';

const HOURS: Readonly<Record<string, string>> = {
  1: 'Last hour',
  24: 'Last 24 hours',
  72: 'Last 3 days',
  168: 'Last 7 days',
};
const TABS = { results: 'By subject', events: 'Events' } as const;
const DEBOUNCE_MS = 200;

interface SearchFormProps {
  /** Further choices. */
  readonly children?: ComponentChildren;
  readonly switches?: ComponentChildren;
}

/** The head of both tabs of Results. The filters that they share are kept when the tab changes. */
export function SearchForm({ children, switches }: SearchFormProps) {
  const { view, query } = route.value;
  const { q = '', repository = '', person = '', severity = '', hours = '', all = '' } = query;
  const shared = { q, repository, person, severity, hours, all };
  const [isFolded, setFolded] = useState(true);
  const active = Object.keys(query).filter((name) => name !== 'q').length;
  return (
    <search class={isFolded ? 'folded' : undefined}>
      <h1>Results</h1>
      <nav class="tabs" aria-label="Kinds of results">
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={buildHref(name, '', shared)} aria-current={name === view ? 'page' : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <div class="filters">
        <Search label="Search titles, texts and findings" />
        {/* On a phone, the filters would fill the screen. */}
        <button type="button" class="filters-toggle" aria-expanded={!isFolded} onClick={() => setFolded(!isFolded)}>
          Filters{active > 0 && ` (${active})`}
        </button>
        <Search label="Repository" name="repository" class="optional" />
        <Search label="Person" name="person" class="optional" />
      </div>
      <div class="filters optional">
        {children}
        <Choice
          label="Any severity"
          name="severity"
          choices={SEVERITIES.toReversed()}
          format={(name) => `${name} or worse`}
        />
        <Choice label="Any time" name="hours" choices={Object.keys(HOURS)} format={(hours) => HOURS[hours] ?? hours} />
        {switches}
        <RoutineSwitch />
      </div>
    </search>
  );
}

export function RoutineSwitch() {
  return <Switch label="Show routine events" name="all" />;
}

/** Returns the filters in the URL as a request, once typing pauses. The node validates them. */
export function useSearchRequest(): Readonly<Record<string, string>> {
  const current = route.value.query;
  const [settled, setSettled] = useState(current);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(current), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [current]);
  return useMemo(() => {
    const trimmed = Object.entries(settled).flatMap(([name, value]) => (value.trim() ? [[name, value.trim()]] : []));
    const { q, hours, ...rest }: Record<string, string> = Object.fromEntries(trimmed);
    return {
      all: 'false',
      ...rest,
      ...(q && { search: q }),
      ...(hours && { since: String(Date.now() - Number(hours) * HOUR_MS) }),
    };
  }, [settled]);
}
