import type { ApprovalLine } from '#protocols/api/people.ts';
import { Prose } from './text.tsx';

/** What a person must read before approving. */
export function ApprovalText({ text, buildProblem }: Pick<ApprovalLine, 'text' | 'buildProblem'>) {
  return (
    <div class="approval">
      {text && <Prose>{text}</Prose>}
      {buildProblem && <strong>The developer stopped. Answer any question in the issue, then approve again.</strong>}
      {buildProblem && <Prose>{buildProblem}</Prose>}
    </div>
  );
}
