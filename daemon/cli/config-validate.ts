import type { Verb } from './command.ts';
import { configOf } from './config-flags.ts';
import { EXIT } from './exit-codes.ts';
import { print } from './format.ts';
import { warnOfNetwork } from './network.ts';
import { checkedRendering } from './views/checked.ts';

/** Reads everything a daemon would read, including secrets, custom generals and the policy for other orgs, and starts nothing. */
export const run: Verb = async (args, terminal) => {
  const { config, file } = await configOf(args, terminal);
  const { name, org, cluster, roles, generalsDir } = config.node;
  if (generalsDir !== undefined && roles.includes('general')) {
    const { loadGenerals } = await import('../templates/generals.ts');
    await loadGenerals({ own: generalsDir });
  }
  const { loadPolicy } = await import('../orgs/load-policy.ts');
  await loadPolicy({ file: config.org.policyFile, self: org });
  warnOfNetwork(terminal);
  const { priceConcerns } = await import('../node/model-concerns.ts');
  const concerns = priceConcerns(config);
  const view = { valid: true, ...(file && { file }), name, org, cluster, roles };
  await print({ ...view, ...(concerns.length > 0 && { concerns }) }, checkedRendering, args, terminal);
  return EXIT.ok;
};
