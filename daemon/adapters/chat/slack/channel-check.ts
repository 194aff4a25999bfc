import * as z from 'zod';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { isChannelPattern } from '#roles/ports/chat-channels.ts';
import { PRIVATE_CHANNEL_SCOPE, PRIVATE_NAME_SCOPE } from './app-manifest.ts';
import { type SlackChannel, SlackChannels } from './channels.ts';
import { IdentitySchema } from './setup.ts';
import { type Clock, getSlackErrorCode, INVITE_FIX, Slack, type SlackOptions } from './slack.ts';

export interface ChannelProblem {
  /** As it is configured. */
  readonly channel: string;
  /**
   * `unknown`: no public channel has the name. `public-only`: a pattern works, but not in private channels. `unverified`:
   * it works, but its details cannot be read.
   */
  readonly kind: 'unknown' | 'uninvited' | 'unusable' | 'public-only' | 'unverified';
  readonly problem: string;
  readonly fix: string;
}
type Problem = Omit<ChannelProblem, 'channel'>;

const UNINVITED: Problem = { kind: 'uninvited', problem: 'the app is not in the channel', fix: INVITE_FIX };
const UNVERIFIED: Problem = {
  kind: 'unverified',
  problem: 'the app cannot see whether the channel is shared with another organisation, and would post diagnoses there',
  fix: `Grant the app ${PRIVATE_NAME_SCOPE}, and reinstall the app.`,
};

/**
 * Returns why the app could not post, or read a question, in each of these channels. Posts nothing.
 * @throws MeshError if Slack is unavailable, or rejects the token or the request for its list of channels
 */
export async function checkSlackChannels(
  options: SlackOptions,
  entries: readonly { readonly channel: string; readonly askers?: readonly string[] }[],
  clock: Clock,
  signal: AbortSignal,
): Promise<ChannelProblem[]> {
  const slack = new Slack(options, clock);
  const directory = new SlackChannels(slack);
  const scopes = (await slack.call('auth.test', {}, IdentitySchema, signal)).response_metadata?.scopes;
  const names = entries.map(({ channel }) => channel).filter((each) => each.startsWith('#') && !isChannelPattern(each));
  const named = await directory.findPublic(names, signal);

  const check = async (channel: string, takesQuestions: boolean): Promise<Problem | undefined> => {
    if (isChannelPattern(channel)) return checkPatternScopes(scopes);
    if (names.includes(channel) && !named.has(channel)) {
      const { message, fix } = new MeshError('slack-channel-unknown', { channel });
      return { kind: 'unknown', problem: message, fix };
    }
    // A channel that is named by its id works without the scope for its details.
    const details = named.get(channel) ?? (await directory.get(channel, signal).catch(ignoreRejection));
    const problem = (details && checkDetails(details, takesQuestions)) ?? checkScopes(['chat:write'], scopes);
    if (problem !== undefined) return problem;
    const args = { channel: details?.id ?? channel, limit: 1 };
    const warning = details ? undefined : UNVERIFIED;
    return slack.call('conversations.history', args, z.unknown(), signal).then(() => warning, describeRejection);
  };
  const lists = entries.map(async ({ channel, askers = [] }) => {
    const problem = await check(channel, askers.length > 0);
    return problem === undefined ? [] : [{ channel, ...problem }];
  });
  return (await Promise.all(lists)).flat();
}

function checkDetails(channel: SlackChannel, takesQuestions: boolean): Problem | undefined {
  const fix = 'Set another channel in notices.channels.';
  if (channel.is_archived) return { kind: 'unusable', problem: 'the channel is archived', fix };
  if (channel.is_ext_shared && takesQuestions)
    return { kind: 'unusable', problem: 'nobody can ask in a channel that is shared with another organisation', fix };
  return channel.is_member === false ? UNINVITED : undefined;
}

/** The app is in each channel from which it gets a mention, so only the scopes decide. */
function checkPatternScopes(granted: readonly string[] | undefined): Problem | undefined {
  const forPrivate = granted?.includes(PRIVATE_NAME_SCOPE) ? [PRIVATE_CHANNEL_SCOPE] : [];
  const problem = checkScopes(['chat:write', 'channels:read', 'channels:history', ...forPrivate], granted);
  const limit = checkScopes([PRIVATE_NAME_SCOPE, PRIVATE_CHANNEL_SCOPE], granted);
  if (problem !== undefined || limit === undefined) return problem;
  return { ...limit, kind: 'public-only', problem: `nobody can ask in a private channel, because ${limit.problem}` };
}

/** @param granted undefined if a proxy removes the header that lists the scopes */
function checkScopes(required: readonly string[], granted = required): Problem | undefined {
  const missing = required.filter((scope) => !granted.includes(scope)).join(', ');
  const fix = `Grant the app ${missing}, and reinstall the app.`;
  return missing === '' ? undefined : { kind: 'unusable', problem: `the app is missing scopes: ${missing}`, fix };
}

function describeRejection(error: unknown): Problem {
  if (!hasCode(error, 'slack-refused')) throw error;
  const isOutside = ['not_in_channel', 'channel_not_found'].includes(getSlackErrorCode(error) ?? '');
  return { kind: isOutside ? 'uninvited' : 'unusable', problem: error.message, fix: error.fix };
}

function ignoreRejection(error: unknown): undefined {
  if (!hasCode(error, 'slack-refused')) throw error;
}
