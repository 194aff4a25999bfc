import { filter, place } from '../place.ts';

interface SearchProps {
  readonly label: string;
  /** Name in the address. */
  readonly name?: string;
}

/** A text field whose content is in the address. The key / leads to the first one. */
export function Search({ label, name = 'q' }: SearchProps) {
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      value={place.value.query[name] ?? ''}
      onInput={({ currentTarget }) => filter({ [name]: currentTarget.value })}
    />
  );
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
      value={place.value.query[name] ?? ''}
      onChange={({ currentTarget }) => filter({ [name]: currentTarget.value })}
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
