import type { Verb } from '../../command.ts';
import { configOf } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { VERSION } from '../upkeep/version.ts';

/** Runs one node in this process until it is stopped. */
export const run: Verb = async (args, terminal) => {
  const loaded = await configOf(args, terminal);
  const [{ composeNode }, { endOnUncaught, endSoon, untilAskedToLeave }] = await Promise.all([
    import('../../../node/node.ts'),
    import('../../../node/lifecycle.ts'),
  ]);
  const leave = untilAskedToLeave();
  const daemon = await composeNode(loaded, VERSION);
  const { log } = daemon;
  endOnUncaught(log);
  await daemon.start();
  log.info({}, 'started');
  log.info({ why: await leave }, 'stopping: work in progress is finished first');
  await daemon.stop();
  log.info({}, 'stopped');
  endSoon();
  return EXIT.ok;
};
