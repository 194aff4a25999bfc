import { ACCESS_ROLES } from '../../../../protocols/api/access.ts';
import { type Args, textOf, usageError } from '../../args.ts';
import type { Command } from '../../command.ts';
import { ASKS_DAEMON } from '../options.ts';
import { view } from '../view-command.ts';

const NAME = { name: 'name', help: 'name of the token: its person or program', required: true } as const;

/** Give people and programs access over HTTP. */
export const TOKEN_COMMANDS: readonly Command[] = [
  {
    name: 'token create',
    summary: 'create a bearer token for a person or program, and print it once',
    about:
      'A viewer reads. An operator also acts on work: approvals, sessions, runs, retries, replays, events. An admin also manages tokens. The token is valid at this node only.',
    operands: [NAME],
    options: [
      { name: 'role', type: 'text', choices: ACCESS_ROLES, help: 'what the token allows', fallback: 'viewer' },
      { name: 'expires', type: 'text', value: 'TIME', help: 'time until it expires, e.g. 90d', fallback: 'never' },
      ...ASKS_DAEMON,
    ],
    examples: [['mindmesh token create ci --role operator --expires 90d', 'for a pipeline that replays events']],
    load: view(
      async (client, args) => {
        const role = ACCESS_ROLES.find((each) => each === textOf(args, 'role')) ?? 'viewer';
        return client.createToken({ name: textOf(args, 'name') ?? '', role, ...(await expiryOf(args)) });
      },
      async () => (await import('../../views/tokens.ts')).newTokenRendering,
    ),
  },
  {
    name: 'token list',
    summary: 'list the bearer tokens of a node, with their roles and last use',
    options: ASKS_DAEMON,
    load: view(
      (client) => client.tokens(),
      async () => (await import('../../views/tokens.ts')).tokensRendering,
    ),
  },
  {
    name: 'token revoke',
    summary: 'revoke a bearer token at once',
    operands: [NAME],
    options: ASKS_DAEMON,
    listedBy: 'token list',
    load: view(
      (client, args) => client.revokeToken(textOf(args, 'name') ?? ''),
      async () => (await import('../../views/tokens.ts')).revokedRendering,
    ),
  },
];

/** `--expires 90d` as milliseconds. @throws MeshError `usage` */
async function expiryOf(args: Args): Promise<{ readonly expiresIn?: number }> {
  const text = textOf(args, 'expires');
  if (text === undefined) return {};
  // Loaded only here, because few commands need it.
  const { parseDuration } = await import('../../../config/units.ts');
  const expiresIn = parseDuration(text);
  if (expiresIn) return { expiresIn };
  throw usageError(`--expires takes a time like 12h or 90d, not ${text}`);
}
