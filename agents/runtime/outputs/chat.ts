import { parseCronRoute } from '../../../protocols/work/cron.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import type { AgentHandler } from '../../../roles/general/workflow/runner.ts';
import { isWait } from '../../../roles/general/workflow/waits.ts';
import type { TaskContext } from '../../../roles/general/workflow/workflow.ts';
import { isFromOtherOrg } from '../../../roles/policy/orgs/questions.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';

/** Marks the results that aggregators post to chat channels, because only a general's node knows its manifest. */
export function withChatOutput(next: AgentHandler, { manifests }: Pick<AgentParts, 'manifests'>): AgentHandler {
  return async (runner, context, session) => {
    const analysis = await next(runner, context, session);
    const manifest = manifests.get(context.general.name);
    if (manifest?.output !== 'chat' || isWait(analysis) || hasAsker(context) || isSkipped(analysis)) return analysis;
    return { ...analysis, chat: { title: manifest.title } };
  };
}

/** The answer to a question or to a partner goes only there. */
function hasAsker({ event, assignment }: TaskContext): boolean {
  const isQuestion = event.data.question !== undefined && parseCronRoute(event.id) === undefined;
  return isQuestion || assignment === undefined || isFromOtherOrg(event);
}

function isSkipped({ engine, incomplete }: Analysis): boolean {
  return engine !== 'model' && incomplete === undefined;
}
