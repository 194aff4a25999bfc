import { Prose } from './text.tsx';

/** What a coding agent was asked to do. */
export function TaskText({ text }: { readonly text?: string }) {
  if (text === undefined) return null;
  return (
    <>
      <h2>Task</h2>
      <Prose>{text}</Prose>
    </>
  );
}
