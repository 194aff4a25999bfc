import type { Message } from '#roles/ports/models/model.ts';
import { withInstructions } from '../../../context/prompts/customised.ts';
import { loadSettingsWithProblems } from '../../../context/settings/repository-settings.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { formatChange } from '../../../repository/diff/page-text.ts';
import { loadReviewScope, type ReviewScope } from '../../../repository/diff/scope.ts';
import type { PromptSpace } from '../../../runtime/loop/agent.ts';
import { BYTES_PER_TOKEN, countBytes } from '../../../runtime/loop/budget.ts';
import { type StopReason, think } from '../../../runtime/loop/think.ts';
import { EMPTY_TRANSCRIPT, type Transcript } from '../../../runtime/loop/transcript.ts';
import { NO_MODEL } from '../../../runtime/rules/offline-rules.ts';
import { loadGuidelinesPrompt } from '../conventions/brief.ts';
import { isNamedIn, type ReviewFeedback } from '../pull/feedback.ts';
import { formatPullFeedback } from '../pull/prompt.ts';
import { MAX_SUGGESTIONS, ProposalSchema, type SuggestionState } from './proposal.ts';

const TEMPLATES = 'generals/_fix';
const FORM = { name: 'suggestions', schema: ProposalSchema };
const MAX_PROMPT_BYTES = 160_000;
/** Share of the prompt for the request and its context. */
const REQUEST_SHARE = 0.3;
/** Reserved for the text around the diff. */
const FRAME_TOKENS = 400;

/**
 * Asks the model for suggestions on the diff. It gets no tools and no workspace: no code of the pull request is run.
 * @throws MeshError of the model, or while the forge is unavailable
 */
export async function propose(
  { review }: SuggestionState,
  step: StepContext,
): Promise<NonNullable<SuggestionState['answer']> | StopReason> {
  const { model, runtime } = step.parts;
  if (model === undefined) return { cause: 'no-model', reason: NO_MODEL };
  const settings = await loadSettingsWithProblems(step.toolContext);
  if (settings.lacksExclusions === true) return { cause: 'settings', reason: settings.problems.join('; ') };
  const scope = await loadReviewScope(step.toolContext);
  if (scope === undefined) return { cause: 'diff', reason: 'the forge denied access to the diff' };
  const agent = { form: FORM, prompt: (space: PromptSpace) => buildPrompt(review, scope, space, step) };
  let transcript: Transcript = { ...EMPTY_TRANSCRIPT, began: runtime.wall() };
  // Each retry has a shorter prompt, or throws.
  for (;;) {
    const turn = await think(transcript, agent, step, model);
    if (turn.next === 'stop' && turn.error !== undefined) throw turn.error;
    if (turn.next === 'stop') return { cause: turn.cause, reason: turn.reason };
    if (turn.next === 'answer')
      return { proposal: turn.answer, model: turn.model, usage: turn.transcript.usage, unread: turn.prompt.unread };
    transcript = turn.transcript;
  }
}

async function buildPrompt(
  review: ReviewFeedback,
  scope: ReviewScope,
  { spareTokens }: PromptSpace,
  step: StepContext,
) {
  const { parts } = step;
  const bytes = Math.min(MAX_PROMPT_BYTES, (spareTokens([]) - FRAME_TOKENS) * BYTES_PER_TOKEN);
  const brief = await loadGuidelinesPrompt({ paths: scope.files.map(({ path }) => path), opensPull: false }, step);
  // There is at most one thread, so thread labels are not needed.
  const remarks = review.remarks.map(({ thread: _, ...remark }) => remark);
  const variables = {
    node: { org: parts.self.org, cluster: parts.self.cluster },
    limit: MAX_SUGGESTIONS,
    rules: brief.length <= bytes * REQUEST_SHARE ? brief : '',
    request: formatPullFeedback({ ...review, remarks }, step.toolContext, Math.floor(bytes * REQUEST_SHARE)),
  };
  const own = parts.customisations.get(step.task.general.name);
  const render = (change: string): readonly Message[] => [
    { role: 'system', text: withInstructions(parts.templates.render(`${TEMPLATES}/system`, variables), own) },
    { role: 'user', text: parts.templates.render(`${TEMPLATES}/user`, { ...variables, change }) },
  ];
  const isNamed = (path: string) => isNamedIn(review, path);
  const options = { bytes: bytes - countBytes(render('')), redact: step.toolContext.redact, isNamed };
  const { text, unread } = formatChange(scope.files, options);
  return { messages: render(text), unread: unread.length };
}
