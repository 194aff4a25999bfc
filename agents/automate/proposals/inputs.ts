import { TOOL_NAMES } from '#protocols/manifest.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import type { PromptDocument } from '#roles/general/workflow/workflow.ts';
import { canAgentWrite } from '#roles/policy/allowed-tools.ts';
import type { ToolCall } from '#roles/ports/models/model.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import type { EarlierProposal, Survey } from './survey.ts';

// What the model of a proposal reads, and whether an untrusted author may have written it (T13). The lists are
// allowlists, so that triggers and tools added later count as untrusted.

/** None returns commit messages: a squash merge copies text that an author can edit after the review. */
const TRUSTED_TOOLS = ['read_file', 'list_paths', 'grep', 'search_code', 'read_diff'];

export const OPEN_LABEL = 'PROPOSAL';

const HEADINGS: Readonly<Record<EarlierProposal['fate'], string>> = {
  active:
    'Your open proposal. To keep it as it is, answer with proposal null; never just reword it. A new proposal replaces it, so repeat what still applies, with the checkboxes that people ticked. If nothing of it applies any more, answer with proposal null and obsolete true, and say why in the summary.',
  frozen:
    'This proposal of yours is already being built, although the code does not show it yet. Do not repeat any of it. Propose only what is new, which goes into a separate issue.',
  edited:
    'A person edited this proposal of yours and then closed it, which is how they get a new issue. That does not mean that they declined it. Propose what the repository still needs.',
  declined:
    'A person closed or declined this proposal of yours. Do not propose it again, even in other words. Propose only what is new.',
  merged: 'A pull request for this proposal of yours was merged. Propose only what the repository still needs.',
};

const KEEP_REQUESTS =
  ' It contains earlier requests, possibly from other people, which are recorded nowhere else. Keep every one of them and add the new one. Drop a request only if it is done or explicitly withdrawn, and say so in the summary.';

const WAS_OBSOLETE = ' You found earlier that it is obsolete. It stays so unless you propose a text.';

const WAS_PARTIAL =
  ' It may be incomplete, because its task could not check everything. Check again, and this time propose the whole text even if nothing changes.';

export function findUntrustedInput(survey: Survey, step: StepContext): string | undefined {
  // Nobody knows what a service has read.
  if (!getGeneralAnswerer(step.manifest).usesTools) return 'the answer of a service';
  if (!isTrustedTrigger(step)) return `the ${step.task.event.kind} event`;
  return listShown(survey, step).every(({ isTrusted }) => isTrusted) ? undefined : 'an earlier proposal';
}

export function findUntrustedCall(calls: readonly ToolCall[]): string | undefined {
  const call = calls.find(({ name }) => !TRUSTED_TOOLS.includes(name));
  return call && `the results of ${TOOL_NAMES.find((name) => name === call.name) ?? 'another tool'}`;
}

export function toDocuments(survey: Survey, step: StepContext): PromptDocument[] {
  const keep = step.task.event.type === REPOSITORY_TASK_TYPE ? '' : KEEP_REQUESTS;
  const note = survey.wasObsolete ? WAS_OBSOLETE : keep + (survey.open?.stamp.partial ? WAS_PARTIAL : '');
  return listShown(survey, step).map(({ fate, shown }) => ({
    heading: HEADINGS[fate] + (fate === 'active' ? note : ''),
    label: fate === 'active' ? OPEN_LABEL : 'PREDECESSOR',
    text: shown,
  }));
}

function isTrustedTrigger({ task: { event }, trust }: StepContext): boolean {
  const isBranchPush = event.data.push?.ref.startsWith('refs/heads/') === true;
  return event.type === REPOSITORY_TASK_TYPE || (isBranchPush && canAgentWrite(trust));
}

/** The code shows what was merged. Showing its untrusted brief too would make every later brief untrusted. */
function listShown({ open, frozen, closed }: Survey, step: StepContext): EarlierProposal[] {
  return [open, ...frozen, closed]
    .filter((each) => each !== undefined)
    .filter(({ fate, isTrusted }) => fate !== 'merged' || isTrusted || !isTrustedTrigger(step));
}
