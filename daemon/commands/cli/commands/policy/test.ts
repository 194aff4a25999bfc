import { MeshError } from '#protocols/errors.ts';
import { loadPolicy } from '../../../../adapters/orgs/load-policy.ts';
import { checkSharedPatterns } from '../../../../node/forges/repository-patterns.ts';
import { getString } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { resolvePolicySource } from './location.ts';
import { loadMeshNames } from './mesh-names.ts';
import { policyTestRendering } from './policy-view.ts';

/** Validates the policy file as a node does at startup. */
export const run: CommandHandler = async (args, terminal) => {
  const source = await resolvePolicySource(getString(args, 'file'), args, terminal);
  const loaded = await loadPolicy(source);
  if (loaded === undefined) {
    const fix = 'Pass the path of the policy file, or set org.policyFile.';
    throw new MeshError('policy-invalid', { file: source.file, problem: 'the file does not exist' }, { fix });
  }
  const { policy, tests } = loaded;
  const { hosts } = await loadMeshNames(source.settings);
  const concerns = [...loaded.concerns, ...checkSharedPatterns(policy, hosts)];
  const view = {
    valid: true,
    file: source.file,
    orgs: [...policy.keys()],
    tests,
    ...(concerns.length > 0 && { concerns }),
  };
  await print(view, policyTestRendering, args, terminal);
  return EXIT.ok;
};
