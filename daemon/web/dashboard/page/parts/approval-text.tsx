import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ApprovalLine } from '#protocols/api/people.ts';
import './approval-text.css';
import { Markdown } from './markdown.tsx';
import { Prose } from './text.tsx';

/** What a person must read before approving. */
export function ApprovalText({ text, buildProblem }: Pick<ApprovalLine, 'text' | 'buildProblem'>) {
  return (
    <div class="approval">
      {text && <WholeText key={text} text={text} />}
      {buildProblem && <strong>The developer stopped. Answer any question in the issue, then approve again.</strong>}
      {buildProblem && <Markdown>{buildProblem}</Markdown>}
    </div>
  );
}

/** The agent reads the source. So the source is shown if formatting hides a word, such as the title of a link. */
function WholeText({ text }: { readonly text: string }) {
  const box = useRef<HTMLDivElement>(null);
  const [isWhole, setWhole] = useState(true);
  useLayoutEffect(() => {
    const withoutLanguages = text.replaceAll(/^```[a-z]{1,10}\r?$/gm, '');
    setWhole(keepLetters(box.current?.textContent ?? '') === keepLetters(withoutLanguages));
  }, [text]);
  return <div ref={box}>{isWhole ? <Markdown>{text}</Markdown> : <Prose>{text}</Prose>}</div>;
}

function keepLetters(text: string): string {
  return text.replaceAll(/\P{L}/gu, '');
}
