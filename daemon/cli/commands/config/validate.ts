import { settingsConcerns } from '../../../config/concerns.ts';
import { asUserOf, subjectOf } from '../../client/service.ts';
import type { Verb } from '../../command.ts';
import { configOf } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { warnOfNetwork } from '../../network.ts';
import { checkedRendering } from '../../views/checked.ts';

/** Reads everything a daemon would read, including secrets, custom generals and the policy for other orgs, and starts nothing. */
export const run: Verb = async (args, terminal) => {
  const { loadPolicy } = await import('../../../orgs/load-policy.ts');
  const subject = await subjectOf(args, terminal);
  const { config, settings, file, policy } = await asUserOf(subject.service, async () => {
    const loaded = await configOf(subject.args, subject.place);
    const { org, node } = loaded.config;
    return { ...loaded, policy: await loadPolicy({ file: org.policyFile, self: node.org }) };
  });
  const { name, org, cluster, roles, generalsDir } = config.node;
  if (generalsDir !== undefined && roles.includes('general')) {
    const { loadGenerals } = await import('../../../templates/generals.ts');
    await loadGenerals({ own: generalsDir });
  }
  warnOfNetwork(terminal);
  const { priceConcerns } = await import('../../../node/model-concerns.ts');
  const concerns = [...priceConcerns(config), ...settingsConcerns(settings), ...(policy?.concerns ?? [])];
  const view = { valid: true, ...(file && { file }), name, org, cluster, roles };
  await print({ ...view, ...(concerns.length > 0 && { concerns }) }, checkedRendering, args, terminal);
  return EXIT.ok;
};
