import { Text } from './text.tsx';

/** The clusters that the answers to a question do not cover. */
export function NotAsked({ reasons = [] }: { readonly reasons?: readonly string[] }) {
  return (
    <>
      {reasons.map((reason) => (
        <p key={reason} class="banner">
          <Text>{`${reason}.`}</Text>
        </p>
      ))}
    </>
  );
}
