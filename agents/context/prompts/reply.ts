import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { Manifest } from '../../../protocols/manifest.ts';
import { parseCronRoute } from '../../../protocols/work/cron.ts';
import type { Answer } from '../../../protocols/work/result.ts';
import { isFromOtherOrg } from '../../../roles/policy/orgs/questions.ts';
import { isMarkdownGeneral } from './definitions.ts';
import { classifyTopic, isAboutOpenPull } from './subject.ts';

/** Whether the summary is posted as a comment: that of a Markdown general, on an issue or a closed pull request. */
export function isReplying(
  { name, output }: Manifest,
  event: MeshEvent,
  sources: Parameters<typeof isMarkdownGeneral>[1],
): boolean {
  const hasThread = ['issue', 'change'].includes(classifyTopic(event)) && !isAboutOpenPull(event);
  return output === 'comment' && hasThread && isMarkdownGeneral(name, sources);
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
