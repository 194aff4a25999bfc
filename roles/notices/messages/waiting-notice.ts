import type { Notice } from '../../../protocols/effects/notice.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { parseRequestingOrg } from '../../../protocols/orgs/lent-work.ts';
import { getEventTitle } from '../../policy/title.ts';
import { formatTopic, linkTo } from './event-notice.ts';
import { COLOURS, shorten } from './style.ts';

const MAX_LINE_CHARACTERS = 500;
const MAX_QUESTIONS = 5;

/** Names no code: whoever approves should first read the text that the command shows. */
export function buildApprovalNotice(event: MeshEvent, what: string): Notice {
  const action = 'Read it: mindmesh approvals ls -o yaml';
  return buildWaitingNotice(event, { title: 'Approval wanted', lines: [what], action, colour: COLOURS.yellow });
}

export function buildQuestionsNotice(event: MeshEvent, questions: readonly string[]): Notice {
  const more = questions.length > MAX_QUESTIONS ? [`${questions.length - MAX_QUESTIONS} more not shown.`] : [];
  const lines = [...questions.slice(0, MAX_QUESTIONS).map((question) => `• ${question}`), ...more];
  const action = 'Answer in a comment on the issue.';
  return buildWaitingNotice(event, { title: 'Answers wanted', lines, action, colour: COLOURS.yellow });
}

export function buildDeadLetterNotice(event: MeshEvent, slot: string, reason: string): Notice {
  const action = `Details: mindmesh explain ${event.id}\nTry again: mindmesh dlq retry ${event.id}`;
  const lines = [`No answer from ${slot}: ${reason}`];
  return buildWaitingNotice(event, { title: 'Given up', lines, action, colour: COLOURS.red });
}

interface WaitingText {
  readonly title: string;
  readonly lines: readonly string[];
  /** What a person does next. */
  readonly action: string;
  readonly colour: number;
}

function buildWaitingNotice(event: MeshEvent, { title, lines, action, colour }: WaitingText): Notice {
  const org = parseRequestingOrg(event.id);
  // What another org sent is not shown outside.
  if (org !== undefined) return { title: `${title}: a task of ${org}`, text: action, colour };
  const text = [getEventTitle(event), ...lines].map((line) => shorten(line, MAX_LINE_CHARACTERS));
  return {
    title: `${title}: ${formatTopic(event)}`,
    text: [...text, action].join('\n'),
    colour,
    ...linkTo(event),
  };
}
