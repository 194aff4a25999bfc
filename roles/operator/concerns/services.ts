import type { Concern } from '../../../protocols/api/operator.ts';
import { parseForgeHost } from '../../../protocols/repositories/repository-name.ts';
import { GITEA } from '../../policy/forges/gitea.ts';
import { GITHUB } from '../../policy/forges/github.ts';
import type { RetiringModel } from '../../ports/models/model.ts';
import { type ConcernFacts, warning } from './concern.ts';

export function checkMissingModel({ self, model }: ConcernFacts): Concern[] {
  if (!self.roles.includes('general') || model.configured) return [];
  const problem = 'no model is configured: generals use only their fixed rules';
  return [warning('model', problem, 'Set OPENAI_API_KEY, or OPENAI_BASE_URL for a local server.')];
}

export function checkModel({ self, model }: ConcernFacts): Concern[] {
  const { unpriced = [] } = model;
  if (!self.roles.includes('general')) return [...unpriced];
  const persistent = [...unpriced, ...(model.retiring ?? []).map(toRetirementWarning)];
  if (model.problem === undefined) return persistent;
  const problem = `the last model call failed: ${model.problem}`;
  const fix = 'Check the model’s URL, its API key and the provider’s status. Waiting tasks resume automatically.';
  return [warning('model', problem, fix), ...persistent];
}

function toRetirementWarning({ name, date, successor }: RetiringModel): Concern {
  const other = successor === undefined ? 'another model' : successor;
  return warning(
    'model',
    `the provider retires the model ${name} on ${date}`,
    `Use ${other} instead, in model.name or model.classes.`,
  );
}

export function checkDisabledEffects({ self, effects }: ConcernFacts): Concern[] {
  if (!self.roles.includes('general') || effects?.length !== 0) return [];
  const { source, name } = self.forges?.length && !self.asksGitHub ? GITEA : GITHUB;
  const fix = `Set effects.comments: on, and any other effects you want. See docs/${source}.md.`;
  return [warning(source, `generals write nothing to ${name}: all effects are disabled`, fix)];
}

export function checkPublishing({ publishProblem }: ConcernFacts): Concern[] {
  if (publishProblem === undefined) return [];
  const { subject = '', text, fix } = publishProblem;
  const { source } = parseForgeHost(subject) === undefined ? GITHUB : GITEA;
  return [warning(source, text, fix)];
}

export function checkNotices({ notices = [] }: ConcernFacts): Concern[] {
  return notices.map(({ text, fix }) => warning('notices', text, fix));
}

export function checkPolicy({ refusedPolicy }: ConcernFacts): Concern[] {
  if (refusedPolicy === undefined) return [];
  const problem = `the new policy for other organisations is invalid, so the previous one still applies: ${refusedPolicy}`;
  return [
    warning('policy', problem, 'Correct the file, and check it with `mindmesh policy test`. No restart is needed.'),
  ];
}
