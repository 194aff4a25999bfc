import { MeshError } from '#protocols/errors.ts';
import { buildNewAppUrl, PRIVATE_CHANNEL_SCOPE } from '../../../../adapters/chat/slack/app-manifest.ts';
import type { Settings } from '../../../../node/config/config.ts';
import type { Secret } from '../../../../node/config/secret.ts';
import { probeSlackApp, probeSlackChannel } from '../../../offline/setup.ts';
import { usageError } from '../../args.ts';
import type { InitContext } from './context.ts';

/** Prints how to create the app, and where Slack shows its tokens. */
export function describeSlackApp({ checklist }: InitContext, channel: string, takesQuestions: boolean): void {
  const appToken = [
    'App-level token (xapp-): under Basic Information → App-Level Tokens, generate one with the scope connections:write.',
    'For an existing app, copy the scopes and settings of this manifest to its App Manifest page, and reinstall the app.',
  ];
  checklist.note(
    'Create the Slack app from this manifest, install it, and /invite it to the channel:',
    buildNewAppUrl([channel], takesQuestions),
    'Bot token (xoxb-): under OAuth & Permissions, copy the Bot User OAuth Token.',
    ...(takesQuestions ? appToken : []),
  );
}

/**
 * Looks a channel up, and returns how the configuration must name it: Slack finds a private one only by its id.
 * @throws MeshError `setup-failed` if the channel cannot work
 */
export async function findSlackChannel(
  context: InitContext,
  channel: string,
  askers: readonly string[],
  given: Secret | undefined,
): Promise<string> {
  const { files, questions, checklist, signal } = context;
  const { baseUrl, token: ref } = (await files.load()).settings.slack;
  const token =
    given ?? (ref && !files.lacksSecret(ref) ? await files.readSecret('slack.token', ref, 'token') : undefined);
  const skip = (cause: string): undefined =>
    void checklist.warn(`${channel} was not looked up: ${cause}`, 'When the node runs, `mindmesh doctor` tests it.');
  const found = token
    ? await probeSlackChannel({ baseUrl, token }, { channel, askers }, signal).catch((error: unknown) => {
        if (!(error instanceof MeshError) || signal.aborted) throw error;
        return skip(error.message);
      })
    : skip('the bot’s token is not in this directory');
  if (found === undefined) return channel;
  if (found.kind === 'unusable')
    throw new MeshError('setup-failed', { problem: `${channel}: ${found.problem}`, fix: found.fix });
  if (found.kind !== 'unknown') {
    checklist.warn(`${channel}: ${found.problem}`, found.fix);
    return channel;
  }
  const problem = `Slack has no public channel ${channel}`;
  const fix =
    'Correct the name. For a private channel, pass the id at the bottom of its details: --chat slack:C0123ABCDEF';
  if (!questions.isInteractive) throw new MeshError('setup-failed', { problem, fix });
  checklist.warn(problem);
  const text = 'Id of the private channel (at the bottom of its details), or another #NAME';
  return findSlackChannel(context, await questions.askAgain(text, parseChannelName), askers, token);
}

function parseChannelName(answer: string): string {
  if (/^([CG][A-Z0-9]{6,20}|#[^\s#*]+)$/.test(answer)) return answer;
  throw usageError('expected an id like C0123ABCDEF, or a name like #ops');
}

/**
 * Tests the tokens that were given, or else the configured ones.
 * @param settings as they will be saved
 * @throws MeshError `setup-failed`
 */
export async function testSlackApp(
  { files, checklist, signal }: InitContext,
  { slack, notices }: Settings,
  given: Readonly<Record<'token' | 'appToken', Secret | undefined>>,
): Promise<void> {
  const keys = ['token', 'appToken'] as const;
  const isInClone = files.lacksSecret(...keys.map((key) => (given[key] ? undefined : slack[key])));
  const read = (key: (typeof keys)[number]) =>
    given[key] ?? (slack[key] && files.readSecret(`slack.${key}`, slack[key], 'token'));
  const [token, appToken] = isInClone ? [] : await Promise.all(keys.map(read));
  if (token === undefined || appToken === undefined)
    return checklist.warn(
      'The Slack app was not tested, because its tokens are not both in this directory',
      'After the install, `mindmesh doctor` tests it.',
    );
  const options = { ...slack, token, appToken, channels: notices.channels.flatMap((each) => each.slack ?? []) };
  const askers = notices.channels.flatMap((each) => each.askers);
  const { botName, missingScopes } = await probeSlackApp(options, askers, signal).catch((cause: unknown) => {
    if (!(cause instanceof MeshError)) throw cause;
    const unreachable = `Run the command again on a machine that reaches ${slack.baseUrl}, or set HTTPS_PROXY.`;
    const fix = cause.code === 'slack-unavailable' ? unreachable : cause.fix;
    throw new MeshError('setup-failed', { problem: cause.message, fix }, { cause });
  });
  const toFix = (scopes: string) =>
    `Add ${scopes} under OAuth & Permissions → Bot Token Scopes, and reinstall the app.`;
  // A public channel may be named by its id too.
  const missing = missingScopes.filter((scope) => scope !== PRIVATE_CHANNEL_SCOPE).join(', ');
  if (missing !== '')
    throw new MeshError('setup-failed', {
      problem: `the Slack app is missing scopes: ${missing}`,
      fix: toFix(missing),
    });
  checklist.tick(`Slack accepts both tokens of @${botName}`);
  if (missingScopes.length > 0)
    checklist.warn('The Slack app cannot read private channels', toFix(PRIVATE_CHANNEL_SCOPE));
}
