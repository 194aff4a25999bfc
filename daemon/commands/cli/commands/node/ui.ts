import { ACCESS_ROLES } from '#protocols/api/access.ts';
import { getString, isOn } from '../../args.ts';
import { openBrowser } from '../../browser.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Prints a sign-in link, and opens it if the terminal is interactive. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const role = ACCESS_ROLES.find((each) => each === getString(args, 'role'));
  const { url } = await client.signInLink(role);
  terminal.stdout.write(`${url}\n`);
  if (!terminal.stdout.isTTY || isOn(args, 'no-open')) return EXIT.ok;
  terminal.stderr.write('The link can be used once, and expires in 5 minutes.\n');
  openBrowser(url);
  return EXIT.ok;
};
