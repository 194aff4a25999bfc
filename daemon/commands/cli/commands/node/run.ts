import type { CommandHandler } from '../../command.ts';
import { loadCliConfig } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { readCommit, VERSION } from '../maintenance/version.ts';

/** Runs one node in this process until it is stopped. */
export const run: CommandHandler = async (args, terminal) => {
  const loaded = await loadCliConfig(args, terminal);
  const [{ composeNode }, { exitOnUncaught, scheduleExit, waitForShutdownSignal }] = await Promise.all([
    import('../../../../node/node.ts'),
    import('../../../../node/lifecycle.ts'),
  ]);
  const shutdownSignal = waitForShutdownSignal();
  const daemon = await composeNode(loaded, VERSION, readCommit());
  const { log } = daemon;
  exitOnUncaught(log);
  await daemon.start();
  log.info({}, 'started');
  log.info({ why: await shutdownSignal }, 'stopping after the work in progress has finished');
  await daemon.stop();
  log.info({}, 'stopped');
  scheduleExit();
  return EXIT.ok;
};
