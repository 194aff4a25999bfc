import { KindSchema, SeveritySchema } from '../../../../protocols/event.ts';
import { explainPolicy } from '../../../orgs/explain-policy.ts';
import { loadPolicy } from '../../../orgs/load-policy.ts';
import { type Args, isOn, listOf, textOf, usageError } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { explainedPolicyRendering } from '../../views/policy.ts';
import { policyPlace } from './location.ts';

/** Shows what the policy decides about an event that never happened. */
export const run: Verb = async (args, terminal) => {
  const direction = textOf(args, 'direction') === 'accept' ? 'accept' : 'share';
  const severity = textOf(args, 'severity');
  const question = {
    org: required(args, 'org'),
    general: required(args, 'general'),
    kind: KindSchema.parse(textOf(args, 'kind') ?? 'pr_created'),
    repository: textOf(args, 'repository') ?? '',
    labels: listOf(args, 'label'),
    private: isOn(args, 'private'),
    ...(severity !== undefined && { severity: SeveritySchema.parse(severity) }),
  };
  const place = await policyPlace(textOf(args, 'file'), args, terminal);
  const loaded = await loadPolicy(place);
  const answer = explainPolicy(loaded?.policy ?? new Map(), direction, question, terminal.now());
  await print({ direction, org: question.org, ...answer }, explainedPolicyRendering, args, terminal);
  return EXIT.ok;
};

function required(args: Args, name: string): string {
  const text = textOf(args, name);
  if (text === undefined) throw usageError(`policy explain requires --${name}`);
  return text;
}
