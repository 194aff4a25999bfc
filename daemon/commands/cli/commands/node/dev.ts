import type { DevOptions } from '../../../dev/dev.ts';
import { type Args, getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';

/** Runs a small mesh on loopback, one process for each node, until it is stopped. */
export const run: CommandHandler = async (args) => {
  const options = parseDevOptions(args);
  const { runDev } = await import('../../../dev/dev.ts');
  return runDev(options);
};

export function parseDevOptions(args: Args): DevOptions {
  const ports = getString(args, 'ports') ?? 'default';
  if (ports !== 'auto' && ports !== 'default') {
    throw usageError(`--ports takes auto or default, not ${ports}`);
  }
  const dataDir = getString(args, 'data-dir');
  const orgs = getString(args, 'orgs') ?? '1';
  if (orgs !== '1' && orgs !== '2') throw usageError(`--orgs takes 1 or 2, not ${orgs}`);
  const config = getString(args, 'config');
  if (config !== undefined && orgs === '2') throw usageError('--config cannot be combined with --orgs 2');
  return {
    headless: isOn(args, 'headless'),
    sample: !isOn(args, 'no-sample'),
    keep: isOn(args, 'keep'),
    ports,
    json: isOn(args, 'json'),
    orgs: orgs === '2' ? 2 : 1,
    dataDir,
    config,
  };
}
