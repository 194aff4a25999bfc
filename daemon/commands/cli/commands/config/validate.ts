import { existsSync } from 'node:fs';
import type { Concern } from '#protocols/api/operator.ts';
import { findSettingsConcerns } from '../../../../node/config/concerns.ts';
import type { Config } from '../../../../node/config/config.ts';
import { findMissingEndpoints } from '../../../../node/config/offered-endpoints.ts';
import { assertNoBlankRestriction, findRiskyValues } from '../../../../node/config/risky-values.ts';
import { findUnclearValues } from '../../../../node/config/unclear-values.ts';
import { resolveConfigTarget, runAsServiceUser } from '../../client/service.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliConfig } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { warnAboutNetworkSettings } from '../../network.ts';
import { loadMeshNames } from '../policy/mesh-names.ts';
import { configValidationRendering } from './validate-view.ts';

/**
 * Reads everything a daemon would read, including secrets, custom generals and the policy for other orgs, and starts
 * nothing. It is stricter than a daemon, which starts with an invalid general or a restriction without a value.
 */
export const run: CommandHandler = async (args, terminal) => {
  const { loadPolicy } = await import('../../../../adapters/orgs/load-policy.ts');
  const target = await resolveConfigTarget(args, terminal);
  const { config, settings, file, policy, unclear } = await runAsServiceUser(target.service, async () => {
    const loaded = await loadCliConfig(target.args, target.environment);
    assertNoBlankRestriction(loaded);
    const { org, node } = loaded.config;
    return {
      ...loaded,
      unclear: [...findRiskyValues(loaded), ...findUnclearValues(loaded)],
      policy: await loadPolicy({ file: org.policyFile, self: node.org }),
    };
  });
  const { name, org, cluster, roles, generalsDir } = config.node;
  const skipped = generalsDir === undefined ? [] : await checkGenerals(generalsDir, config);
  warnAboutNetworkSettings(terminal);
  const { findPriceConcerns } = await import('../../../../node/models/model-concerns.ts');
  const { checkConfiguredPatterns, checkSharedPatterns } = await import(
    '../../../../node/forges/repository-patterns.ts'
  );
  const { hosts } = await loadMeshNames(settings);
  const concerns = [
    ...findPriceConcerns(config),
    ...findSettingsConcerns(settings),
    ...checkConfiguredPatterns(settings, hosts),
    ...unclear,
    ...skipped,
    ...(policy ? [...policy.concerns, ...checkSharedPatterns(policy.policy, hosts)] : []),
  ];
  const view = { valid: true, file, name, org, cluster, roles };
  await print({ ...view, ...(concerns.length > 0 && { concerns }) }, configValidationRendering, args, terminal);
  return EXIT.ok;
};

/** An orchestrator reads only the Markdown files, for their routes. */
async function checkGenerals(dir: string, config: Config): Promise<Concern[]> {
  const { roles } = config.node;
  const { findSkippedFileConcerns, readLocalDefinitions } = await import('../../../../node/config/definition-files.ts');
  if (roles.includes('general')) {
    const { loadGenerals } = await import('../../../../adapters/templates/generals.ts');
    await loadGenerals({ own: dir });
  } else if (!roles.includes('orchestrator') || !existsSync(dir)) return [];
  const { concerns, definitions } = readLocalDefinitions(dir);
  return [...concerns, ...findSkippedFileConcerns(dir), ...findMissingEndpoints(definitions, config)];
}
