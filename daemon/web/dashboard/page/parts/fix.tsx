import { buildHref } from '../router.ts';
import { sanitizeText } from './format.ts';
import { Text } from './text.tsx';

/** Commands that have an equivalent view. */
const VIEWS: ReadonlyMap<string, string> = new Map([
  ['mindmesh approvals ls', 'waiting'],
  ['mindmesh dlq ls', 'waiting'],
  ['mindmesh peers', 'mesh'],
  ['mindmesh tasks', 'work'],
]);

/** The fix for a problem. Its commands are shown as code, and link to the view with the same content. */
export function Fix({ children }: { readonly children: string }) {
  return (
    <>
      Fix: <CodeText>{children}</CodeText>
    </>
  );
}

/** Untrusted text in which backticks mark code. */
export function CodeText({ children }: { readonly children: string }) {
  const parts = children.split(/`([^`]+)`/);
  return <>{parts.map((part, at) => (at % 2 === 0 ? <Text key={at}>{part}</Text> : <Code key={at} text={part} />))}</>;
}

function Code({ text }: { readonly text: string }) {
  const eventId = /^mindmesh explain ([\w-]+:[\w.:@#/-]+)$/.exec(text)?.[1];
  const view = eventId === undefined ? VIEWS.get(text) : 'events';
  const code = <code dir="ltr">{sanitizeText(text)}</code>;
  return view === undefined ? code : <a href={buildHref(view, eventId)}>{code}</a>;
}
