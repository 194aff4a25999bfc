import { hasTerms, parseSearch } from '#protocols/display/search.ts';
import { route, setFilters } from '../router.ts';

interface SearchProps {
  readonly label: string;
  /** Name of the query parameter. */
  readonly name?: string;
  readonly class?: string;
}

/** A text field bound to a query parameter. The / key focuses the first one. */
export function Search({ label, name = 'q', class: className }: SearchProps) {
  return (
    <input
      type="search"
      class={className}
      aria-label={label}
      placeholder={label}
      value={route.value.query[name] ?? ''}
      onInput={({ currentTarget }) => setFilters({ [name]: currentTarget.value })}
    />
  );
}

/** Whether the texts have all terms of the search in the URL. */
export function matchesSearch(...texts: readonly string[]): boolean {
  return hasTerms(parseSearch(route.value.query.q), texts.join('\n'));
}

interface ChoiceProps {
  readonly label: string;
  readonly name: string;
  readonly choices: readonly string[];
  readonly format: (choice: string) => string;
}

export function Choice({ label, name, choices, format }: ChoiceProps) {
  return (
    <select
      aria-label={label}
      value={route.value.query[name] ?? ''}
      onChange={({ currentTarget }) => setFilters({ [name]: currentTarget.value })}
    >
      <option value="">{label}</option>
      {choices.map((choice) => (
        <option key={choice} value={choice}>
          {format(choice)}
        </option>
      ))}
    </select>
  );
}

export function Switch({ label, name }: { readonly label: string; readonly name: string }) {
  return (
    <label class="switch">
      <input
        type="checkbox"
        checked={route.value.query[name] === 'true'}
        onChange={({ currentTarget }) => setFilters({ [name]: currentTarget.checked ? 'true' : '' })}
      />
      {label}
    </label>
  );
}
