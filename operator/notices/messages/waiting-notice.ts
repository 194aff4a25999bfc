import { formatDetailsHint } from '#protocols/display/details-hint.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import { getEventTitle } from '#roles/policy/title.ts';
import { formatTopic, linkTo } from './event-notice.ts';
import { COLOURS, shorten } from './style.ts';

const MAX_LINE_CHARACTERS = 500;
const MAX_QUESTIONS = 5;

/** Omits the approval code: approvers should first read the text that the command shows. */
export function buildApprovalNotice(event: MeshEvent, what: string, isIssue = false): Notice {
  const command = 'Whoever runs mindmesh can read the request with `mindmesh approvals ls -o yaml`.';
  const action = isIssue ? `The issue says how to approve it. ${command}` : command;
  return buildWaitingNotice(event, { title: 'Approval required', lines: [what], action, colour: COLOURS.yellow });
}

/** For the thread of a question. It omits the code too, because the request may be truncated here. */
export function buildThreadApprovalNotice(subject: string, what: string): Notice {
  const text = [
    shorten(what, MAX_LINE_CHARACTERS),
    'Nothing can be approved in Slack. An operator approves or denies this request in the dashboard, or reads it and its ' +
      `code with \`mindmesh approvals ls -o yaml\`, and runs \`mindmesh approvals approve ${subject} CODE\`. The answer then follows here.`,
  ];
  return { title: 'Waiting for approval', text: text.join('\n'), colour: COLOURS.yellow };
}

export function buildQuestionsNotice(event: MeshEvent, questions: readonly string[]): Notice {
  const more = questions.length > MAX_QUESTIONS ? [`${questions.length - MAX_QUESTIONS} more not shown.`] : [];
  const lines = [...questions.slice(0, MAX_QUESTIONS).map((question) => `• ${question}`), ...more];
  const action = 'Answer in a comment on the issue.';
  return buildWaitingNotice(event, { title: 'Answers needed', lines, action, colour: COLOURS.yellow });
}

export function buildDeadLetterNotice(event: MeshEvent, slot: string, reason: string): Notice {
  const action = `Whoever runs mindmesh can retry with \`mindmesh dlq retry ${event.id}\``;
  const lines = [`No result from ${slot}: ${reason}`];
  return buildWaitingNotice(event, { title: 'Failed', lines, action, colour: COLOURS.red });
}

export function buildUnansweredNotice(event: MeshEvent, missing: readonly string[], minutes: number): Notice {
  return {
    title: `No answer yet: ${formatTopic(event)}`,
    text: [
      shorten(`No answer after ${minutes} minutes from ${missing.join(', ')}.`, MAX_LINE_CHARACTERS),
      `Late answers are still posted. ${formatDetailsHint(event.id)}`,
    ].join('\n'),
    colour: COLOURS.yellow,
  };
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
  // Content from another org is never posted.
  if (org !== undefined) return { title: `${title}: a request from ${org}`, text: action, colour };
  const text = [getEventTitle(event), ...lines].map((line) => shorten(line, MAX_LINE_CHARACTERS));
  return {
    title: `${title}: ${formatTopic(event)}`,
    text: [...text, action].join('\n'),
    colour,
    ...linkTo(event),
  };
}
