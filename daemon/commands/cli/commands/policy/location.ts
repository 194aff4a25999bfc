import { resolve } from 'node:path';
import type { PolicySource } from '../../../../adapters/orgs/load-policy.ts';
import type { Settings } from '../../../../node/config/config.ts';
import type { Args } from '../../args.ts';
import { resolveConfigTarget } from '../../client/service.ts';
import { loadCliSettings } from '../../config-flags.ts';
import type { Terminal } from '../../terminal.ts';

/** Returns the policy file given on the command line, or else the configured one, with the node's settings. */
export async function resolvePolicySource(
  fileArg: string | undefined,
  args: Args,
  terminal: Terminal,
): Promise<PolicySource & { readonly settings: Settings }> {
  // `--org` names the other organisation here; it is not a configuration flag.
  const own = { args: { config: args.config }, environment: terminal };
  const target = fileArg === undefined ? await resolveConfigTarget(own.args, terminal) : own;
  const { settings } = await loadCliSettings(target.args, target.environment);
  const file = fileArg === undefined ? settings.org.policyFile : resolve(terminal.cwd, fileArg);
  return { file, self: settings.node.org, settings };
}
