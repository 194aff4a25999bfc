import { MeshError } from '../../../../protocols/errors.ts';
import { loadPolicy } from '../../../orgs/load-policy.ts';
import { textOf } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { testedPolicyRendering } from '../../views/policy.ts';
import { policyPlace } from './location.ts';

/** Checks the policy file as a node does at its start. */
export const run: Verb = async (args, terminal) => {
  const place = await policyPlace(textOf(args, 'file'), args, terminal);
  const loaded = await loadPolicy(place);
  if (loaded === undefined) {
    throw new MeshError('policy-invalid', { file: place.file, problem: 'there is no such file' });
  }
  const { policy, tests, concerns } = loaded;
  const view = {
    valid: true,
    file: place.file,
    orgs: [...policy.keys()],
    tests,
    ...(concerns.length > 0 && { concerns }),
  };
  await print(view, testedPolicyRendering, args, terminal);
  return EXIT.ok;
};
