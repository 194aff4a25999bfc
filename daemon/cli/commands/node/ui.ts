import { spawn } from 'node:child_process';
import { ACCESS_ROLES } from '../../../../protocols/api/access.ts';
import { getString, isOn } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Programs that open a URL in the default browser, by platform. */
const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
  linux: ['xdg-open'],
};

/** Prints a sign-in link, and opens it if the terminal is interactive. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const role = ACCESS_ROLES.find((each) => each === getString(args, 'role'));
  const { url } = await client.signInLink(role);
  terminal.stdout.write(`${url}\n`);
  if (!terminal.stdout.isTTY || isOn(args, 'no-open')) return EXIT.ok;
  terminal.stderr.write('The link works once, within 5 minutes.\n');
  const [program, ...options] = OPENERS[process.platform] ?? ['xdg-open'];
  // Without a desktop there is no such program, and the link is printed anyway.
  spawn(program, [...options, url], { stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
  return EXIT.ok;
};
