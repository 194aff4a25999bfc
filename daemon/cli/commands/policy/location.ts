import { resolve } from 'node:path';
import type { PolicyPlace } from '../../../orgs/load-policy.ts';
import type { Args } from '../../args.ts';
import { subjectOf } from '../../client/service.ts';
import { settingsOf } from '../../config-flags.ts';
import type { Terminal } from '../../terminal.ts';

/** Returns the policy file that a command names, or else that of the configuration. */
export async function policyPlace(named: string | undefined, args: Args, terminal: Terminal): Promise<PolicyPlace> {
  // `--org` names the other organisation here, and is no flag of the configuration.
  const own = { args: { config: args.config }, place: terminal };
  const subject = named === undefined ? await subjectOf(own.args, terminal) : own;
  const { settings } = await settingsOf(subject.args, subject.place);
  const file = named === undefined ? settings.org.policyFile : resolve(terminal.cwd, named);
  return { file, self: settings.node.org };
}
