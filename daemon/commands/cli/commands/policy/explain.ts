import { KindSchema, SeveritySchema } from '#protocols/events/event.ts';
import { explainPolicy } from '../../../../adapters/orgs/explain-policy.ts';
import { loadPolicy } from '../../../../adapters/orgs/load-policy.ts';
import { type Args, getList, getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { resolvePolicySource } from './location.ts';
import { loadMeshNames } from './mesh-names.ts';
import { policyDecisionRendering } from './policy-view.ts';

/** Shows what the policy decides about a hypothetical event. */
export const run: CommandHandler = async (args, terminal) => {
  const direction = getString(args, 'direction') === 'accept' ? 'accept' : 'share';
  const severity = getString(args, 'severity');
  const question = {
    org: requireOption(args, 'org'),
    general: requireOption(args, 'general'),
    kind: KindSchema.parse(getString(args, 'kind') ?? 'pr_created'),
    labels: getList(args, 'label'),
    private: isOn(args, 'private'),
    ...(severity !== undefined && { severity: SeveritySchema.parse(severity) }),
  };
  const source = await resolvePolicySource(getString(args, 'file'), args, terminal);
  const loaded = await loadPolicy(source);
  const typed = direction === 'share' ? getString(args, 'repository') : undefined;
  const { repository } = typed ? await loadMeshNames(source.settings, typed) : {};
  const policy = loaded?.policy ?? new Map();
  const decision = explainPolicy(policy, direction, { ...question, repository: repository ?? '' }, terminal.now());
  await print({ direction, org: question.org, repository, ...decision }, policyDecisionRendering, args, terminal);
  return EXIT.ok;
};

function requireOption(args: Args, name: string): string {
  const text = getString(args, name);
  if (text === undefined) throw usageError(`policy explain requires --${name}`);
  return text;
}
