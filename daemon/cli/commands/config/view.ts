import { configRows } from '../../../config/view.ts';
import { isOn } from '../../args.ts';
import { subjectOf } from '../../client/service.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { settingsOf } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { configRendering } from '../../views/config.ts';

/** Shows the configuration of a daemon that would start here or of the service, or with `--running` of the running one. */
export const run: Verb = async (args, terminal) => {
  const rows = isOn(args, 'running') ? await (await clientOf(args, terminal)).config() : await ownRows();
  const shown = isOn(args, 'changed') ? rows.filter(({ source }) => source !== 'default') : rows;
  await print(shown, configRendering, args, terminal);
  return EXIT.ok;

  async function ownRows() {
    const subject = await subjectOf(args, terminal);
    const { settings, sources } = await settingsOf(subject.args, subject.place);
    return configRows(settings, sources);
  }
};
