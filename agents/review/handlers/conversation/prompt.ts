import type { ToolName } from '#protocols/manifest.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import { TOOL_ACCESS } from '#roles/policy/allowed-tools.ts';
import type { Message, ToolSpec } from '#roles/ports/models/model.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { withInstructions } from '../../../context/prompts/customised.ts';
import { fenceUntrusted } from '../../../context/prompts/fence.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { formatBriefing, loadBriefing, withCallees } from '../../../repository/briefing/briefing.ts';
import { selectCallees } from '../../../repository/briefing/called-functions.ts';
import { formatChange } from '../../../repository/diff/page-text.ts';
import { loadReviewScope, type ReviewScope } from '../../../repository/diff/scope.ts';
import type { Prompt, PromptSpace } from '../../../runtime/loop/agent.ts';
import { BYTES_PER_TOKEN } from '../../../runtime/loop/budget.ts';
import type { Conversation } from './state.ts';

const TEMPLATES = 'generals/_conversation';
/** Size of the diff and the briefing. A question concerns part of a change, and tools can read the rest. */
const MAX_CONTEXT_BYTES = { member: 60_000, outsider: 15_000 } as const;
const BRIEFING_SHARE = 0.25;
/** The sentences around the diff. */
const FRAME_TOKENS = 400;

/** An outsider's question costs one call. */
export function listReadingTools({ standing }: Conversation, { allowed }: StepContext): readonly ToolName[] {
  return standing === 'outsider' ? [] : allowed.filter((tool) => TOOL_ACCESS[tool] === 'read');
}

export async function buildPrompt(
  conversation: Conversation,
  { tools, spareTokens }: PromptSpace,
  step: StepContext,
): Promise<Prompt> {
  const variables = buildVariables(conversation, tools, step);
  const own = step.parts.customisations.get(step.task.general.name);
  const render = (change: string): readonly Message[] => [
    { role: 'system', text: withInstructions(step.parts.templates.render(`${TEMPLATES}/system`, variables), own) },
    { role: 'user', text: step.parts.templates.render(`${TEMPLATES}/user`, { ...variables, change }) },
  ];
  const free = (spareTokens(render('')) - FRAME_TOKENS) * BYTES_PER_TOKEN;
  const bytes = Math.min(free, MAX_CONTEXT_BYTES[conversation.standing === 'outsider' ? 'outsider' : 'member']);
  const scope = await loadReviewScope(step.toolContext);
  const change =
    scope === undefined ? 'The diff is not available.' : await formatContext(scope, conversation, bytes, step);
  return { messages: render(change) };
}

function buildVariables(conversation: Conversation, tools: readonly ToolSpec[], step: StepContext) {
  const { standing, isCommand, comment, thread, earlier, omitted, pull, findings = [] } = conversation;
  const { task, manifest, toolContext, parts } = step;
  const { title, description, author } = pull;
  const fence = (label: string, value: unknown) => fenceUntrusted(label, JSON.stringify(value, null, 1));
  const file = thread && toolContext.redact(cleanPlain(thread.path).value);
  const comments = earlier.map(({ by, isOwn, text }) => (isOwn ? { isYours: true, text } : { by, text }));
  return {
    general: { name: task.general.name, title: manifest.title },
    node: { org: parts.self.org, cluster: parts.self.cluster },
    tools: tools.map(({ name }) => name).join(', '),
    isCommand,
    hasRemark: thread?.remark !== undefined,
    findings:
      findings.length === 0
        ? ''
        : fence(
            'FINDINGS',
            findings.map((each) => ({ ...each, id: formatFindingId(each.id) })),
          ),
    mayTeach: standing === 'approver',
    pull: fence('PULL', { repository: toolContext.repository, title, description, author }),
    thread: fence('THREAD', { file, line: thread?.line, ...(omitted > 0 && { omitted }), comments }),
    comment: fence('COMMENT', { by: task.event.actor, text: comment.text }),
  };
}

/** The thread's file comes first, however unimportant it is for the change. */
async function formatContext(scope: ReviewScope, { thread }: Conversation, bytes: number, step: StepContext) {
  const { redact } = step.toolContext;
  const loaded = await loadBriefing(scope, step);
  const briefing = formatBriefing(
    withCallees(loaded, selectCallees(loaded.callees, scope.files)),
    Math.max(0, bytes * BRIEFING_SHARE),
  );
  const isNamed = (path: string) => path === thread?.path;
  const { text } = formatChange(scope.files, { bytes: bytes - Buffer.byteLength(briefing), redact, isNamed });
  return `${briefing}\n\n${text}`.trim();
}
