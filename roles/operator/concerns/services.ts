import type { Concern } from '../../../protocols/api/operator.ts';
import type { RetiringModel } from '../../ports/models/model.ts';
import { type ConcernFacts, warning } from './concern.ts';

export function checkModel({ self, model }: ConcernFacts): Concern[] {
  const { unpriced = [] } = model;
  if (!self.roles.includes('general')) return [...unpriced];
  if (!model.configured) {
    return [
      warning(
        'model',
        'no model is configured: generals answer with offline-rules',
        'Set OPENAI_API_KEY, or OPENAI_BASE_URL for a local server.',
      ),
    ];
  }
  const persistent = [...unpriced, ...(model.retiring ?? []).map(toRetirementWarning)];
  if (model.problem === undefined) return persistent;
  const problem = `the last model call failed: ${model.problem}`;
  const fix = 'Check the address, the key and the provider. Work that waits for a model resumes automatically.';
  return [warning('model', problem, fix), ...persistent];
}

function toRetirementWarning({ name, date, successor }: RetiringModel): Concern {
  const other = successor === undefined ? 'another model' : successor;
  return warning('model', `${name} shuts down on ${date}`, `Use ${other} instead, in model.name or model.classes.`);
}

export function checkDisabledEffects({ self, effects }: ConcernFacts): Concern[] {
  if (!self.roles.includes('general') || effects?.length !== 0) return [];
  const fix = 'Set effects.comments: on, and any other effects you want: docs/github.md.';
  return [warning('github', 'generals write nothing to GitHub: every effect is off', fix)];
}

export function checkPublishing({ publishProblem }: ConcernFacts): Concern[] {
  return publishProblem === undefined ? [] : [warning('github', publishProblem.text, publishProblem.fix)];
}

export function checkNotices({ notices }: ConcernFacts): Concern[] {
  return notices === undefined ? [] : [warning('notices', notices.text, notices.fix)];
}

export function checkPolicy({ refusedPolicy }: ConcernFacts): Concern[] {
  if (refusedPolicy === undefined) return [];
  const problem = `the earlier policy for other organisations still applies, because the new one is invalid: ${refusedPolicy}`;
  return [warning('policy', problem, 'Correct the file: `mindmesh policy test` checks it. No restart is needed.')];
}
