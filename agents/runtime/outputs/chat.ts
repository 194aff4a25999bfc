import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { AgentHandler } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import { isForChat, isNoReply } from '../../context/prompts/reply.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { hasFindingAtLeast } from './output.ts';

/** Marks the results that aggregators post to chat channels, because only a general's node knows its manifest. */
export function withChatOutput(next: AgentHandler, { manifests }: Pick<AgentParts, 'manifests'>): AgentHandler {
  return async (runner, context, session) => {
    const analysis = await next(runner, context, session);
    const manifest = manifests.get(context.general.name);
    if (manifest === undefined || !isForChat(manifest, context.event) || context.assignment === undefined)
      return analysis;
    if (isWait(analysis) || isSkipped(analysis)) return analysis;
    return markForChat(analysis, { title: manifest.title });
  };
}

export function markForChat(analysis: Analysis, chat: NonNullable<Analysis['chat']>): Analysis {
  const { answer, incomplete } = analysis;
  if (!isNoReply(answer)) return { ...analysis, chat };
  // Readers take silence to mean that all is well.
  if (incomplete === undefined && !hasFindingAtLeast(analysis, 'low'))
    return { ...analysis, passed: 'the general chose not to reply' };
  return { ...analysis, chat, answer: { ...answer, summary: answer.findings[0]?.title ?? 'No findings so far.' } };
}

function isSkipped({ incomplete, ...by }: Analysis): boolean {
  return !getAnswerer(by).judges && incomplete === undefined;
}
