import { Text } from './text.tsx';

/** A repository or a subject in a row. If it does not fit, its start is truncated, because names differ at the end. */
export function Name({ children }: { readonly children: string }) {
  return (
    <span class="name">
      <Text>{children}</Text>
    </span>
  );
}
