import type { CommandHandler } from '../../command.ts';
import { loadCliConfig, loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { readCommit, VERSION } from '../maintenance/version.ts';

/** Runs one node in this process until it is stopped. */
export const run: CommandHandler = async (args, terminal) => {
  let loaded = await loadCliConfig(args, terminal);
  const [{ composeNode }, { exitOnUncaught, scheduleExit, waitForShutdownSignal }] = await Promise.all([
    import('../../../../node/node.ts'),
    import('../../../../node/lifecycle.ts'),
  ]);
  const shutdownSignal = waitForShutdownSignal();
  if (loaded.config.node.awaitRestore) {
    const { awaitRestore } = await import('../../../../node/await-restore.ts');
    const loadSettings = async () => (await loadCliSettings(args, terminal)).settings;
    if (!(await awaitRestore(loadSettings, shutdownSignal))) return EXIT.ok;
    // A backup may contain the settings of `join`.
    loaded = await loadCliConfig(args, terminal);
  }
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
