import { buildConfigRows } from '../../../../node/config/view.ts';
import { isOn } from '../../args.ts';
import { resolveConfigTarget } from '../../client/service.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { configRendering } from './config-view.ts';

/** Shows the local or the service's configuration, or with `--running` that of the running daemon. */
export const run: CommandHandler = async (args, terminal) => {
  const rows = isOn(args, 'running') ? await (await createClient(args, terminal)).config() : await loadLocalRows();
  const shown = isOn(args, 'changed') ? rows.filter(({ source }) => source !== 'default') : rows;
  await print(shown, configRendering, args, terminal);
  return EXIT.ok;

  async function loadLocalRows() {
    const target = await resolveConfigTarget(args, terminal);
    const { settings, sources } = await loadCliSettings(target.args, target.environment);
    return buildConfigRows(settings, sources);
  }
};
