import { hasReplyLabels } from '#protocols/definitions/build-general.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { parseCronRoute } from '#protocols/work/cron.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import type { Answer } from '#protocols/work/result.ts';
import { listCommandWords } from '#roles/policy/commands.ts';
import { answersComment } from '#roles/policy/definitions/comments.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import { isMarkdownGeneral } from './definitions.ts';
import { classifyTopic, isAboutOpenPull } from './subject.ts';

type Sources = Parameters<typeof isMarkdownGeneral>[1];

/** Whether a Markdown general was started to answer the event's comment. */
export function isAnsweringComment({ name, output }: Manifest, event: MeshEvent, sources: Sources): boolean {
  return isMarkdownGeneral(name, sources) && answersComment(event, output, sources.customisations?.get(name)?.command);
}

/** Returns the general's command, if the event's comment has it. */
export function findUsedCommand(general: string, event: MeshEvent, { customisations }: Sources): string | undefined {
  const command = customisations?.get(general)?.command;
  return command && listCommandWords(event).find((word) => word === command);
}

/** Whether a task reviews an open pull request. One that answers a comment or makes a proposal never does. */
export function isReviewTask(manifest: Manifest, event: MeshEvent, sources: Sources): boolean {
  return isAboutOpenPull(event) && !isProposalOutput(manifest.output) && !isAnsweringComment(manifest, event, sources);
}

/** Whether the summary is posted as a comment: that of a Markdown general, unless it reviews. */
export function isReplying(manifest: Manifest, event: MeshEvent, sources: Sources): boolean {
  const hasThread = ['issue', 'change'].includes(classifyTopic(event)) && !isReviewTask(manifest, event, sources);
  return manifest.output === 'comment' && hasThread && isMarkdownGeneral(manifest.name, sources);
}

/** Whether the answer has labels. Only a Markdown general sets them beside a reply. */
export function isLabelling(manifest: Manifest, sources: Sources): boolean {
  return manifest.output === 'label' || (hasReplyLabels(manifest) && isMarkdownGeneral(manifest.name, sources));
}

/** Whether the answer goes to chat channels. The answer to a question or to a partner goes only there. */
export function isForChat({ output }: Manifest, event: MeshEvent): boolean {
  const isQuestion = event.data.question !== undefined && parseCronRoute(event.id) === undefined;
  return output === 'chat' && !isQuestion && !isFromOtherOrg(event);
}

/** A summary cannot be empty, so the prompt gives the model this word for silence. Models like to decorate it. */
export function isNoReply({ summary }: Pick<Answer, 'summary'>): boolean {
  return /^\W*NO_REPLY\b/.test(summary);
}
