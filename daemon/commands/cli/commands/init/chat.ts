import { getAtPath } from '#protocols/settings/tree.ts';
import { isChannelPattern } from '#roles/ports/chat-channels.ts';
import { parseConfig } from '../../../../node/config/document.ts';
import type { Secret } from '../../../../node/config/secret.ts';
import { usageError } from '../../args.ts';
import type { InitContext } from './context.ts';
import type { Changes } from './edit-yaml.ts';
import { describeSlackApp, findSlackChannel, testSlackApp } from './slack-app.ts';

const TOKEN_OPTION = 'chat-token-file';
const APP_TOKEN_OPTION = 'chat-app-token-file';
const ASKERS_OPTION = 'chat-askers';

interface Channel {
  readonly service: 'slack' | 'discord';
  readonly name: string;
}

/**
 * Adds a channel for notices with the people who may ask there, and saves the tokens of its bot.
 * @param isAsked whether to ask without the option
 */
export async function setUpChat(context: InitContext, isAsked: boolean): Promise<void> {
  const { args, files, checklist } = context;
  const channel = await askChannel(context, isAsked);
  if (channel === undefined) return;
  const { service } = channel;
  const { settings } = await files.load();
  const listAskers = (name: string) => settings.notices.channels.find((each) => each[service] === name)?.askers ?? [];
  const listed = listAskers(channel.name);
  const added = service === 'slack' ? await askAskers(context, listed) : [];
  const isPattern = service === 'slack' && isChannelPattern(channel.name);
  if (isPattern && listed.length + added.length === 0)
    throw usageError(`a pattern like ${channel.name} only takes questions: pass --${ASKERS_OPTION}`);
  const hasAppToken = settings.slack.appToken !== undefined;
  const needsToken = settings[service].token === undefined || args[TOKEN_OPTION] !== undefined;
  const needsAppToken = (added.length > 0 && !hasAppToken) || args[APP_TOKEN_OPTION] !== undefined;
  const takesQuestions = needsAppToken || (hasAppToken && listed.length + added.length > 0);
  const isMissing = (needsToken && !args[TOKEN_OPTION]) || (needsAppToken && !args[APP_TOKEN_OPTION]);
  if (service === 'slack' && isMissing) describeSlackApp(context, channel.name, takesQuestions);

  const token = needsToken ? await askToken(context, service) : undefined;
  const appToken = needsAppToken ? await askAppToken(context) : undefined;
  const name =
    service === 'slack' ? await findSlackChannel(context, channel.name, [...listed, ...added], token) : channel.name;
  const askers = [...new Set([...listAskers(name), ...added])];
  const changes = await planChannel(context, { service, name }, askers);
  if (takesQuestions) await testSlackApp(context, (await files.load(changes)).settings, { token, appToken });
  await files.save({
    ...(token && { [`${service}.token`]: await files.saveSecret(`${service}-token`, token.reveal()) }),
    ...(appToken && { 'slack.appToken': await files.saveSecret('slack-app-token', appToken.reveal()) }),
    ...changes,
  });
  if (!isPattern)
    checklist.tick(`Notices are configured for ${name}; \`mindmesh status\` warns if the bot cannot post there`);
  if (!takesQuestions) return;
  if (askers.length > 0)
    checklist.tick(
      `After you /invite the app to ${name}, ${askers.join(', ')} can ask it there`,
      'To let them open reverts and issues too, add `commands: [investigate, revert, issue]` to the channel (docs/alerts.md#commands-in-an-incidents-thread).',
    );
  else checklist.warn(`Nobody may ask in ${name}`, `Pass --${ASKERS_OPTION}.`);
}

async function askChannel({ args, questions }: InitContext, isAsked: boolean): Promise<Channel | undefined> {
  const text = 'Channel for alerts and approvals (slack:#NAME, discord:#NAME, or none)';
  const question = { option: 'chat', text, fallback: 'none', parse: parseChannel };
  const channel = isAsked || args.chat !== undefined ? await questions.ask(question) : undefined;
  if (channel === undefined && args[TOKEN_OPTION] !== undefined) throw usageError(`--${TOKEN_OPTION} requires --chat`);
  const slackOption = [ASKERS_OPTION, APP_TOKEN_OPTION].find((option) => args[option] !== undefined);
  if (slackOption !== undefined && channel?.service !== 'slack')
    throw usageError(`--${slackOption} requires a Slack channel, such as --chat slack:#ops`);
  return channel;
}

async function askAskers({ args, questions }: InitContext, listed: readonly string[]): Promise<string[]> {
  // A command line with the channel and only the bot's token is complete, also in a terminal.
  const isComplete = args.chat !== undefined && args[TOKEN_OPTION] !== undefined && !args[APP_TOKEN_OPTION];
  if (args[ASKERS_OPTION] === undefined && (isComplete || listed.length > 0)) return [];
  const text = 'Who may ask questions there (ids of Slack members and user groups)';
  return questions.ask({ option: ASKERS_OPTION, text, fallback: 'nobody', parse: parseAskers });
}

async function askToken({ questions }: InitContext, service: Channel['service']): Promise<Secret> {
  const token = await questions.askSecret(TOKEN_OPTION, `Token of the ${service} bot`);
  if (token !== undefined) return token;
  throw usageError(`--chat requires the bot’s token: create one (docs/notices.md), and pass --${TOKEN_OPTION}`);
}

async function askAppToken({ questions }: InitContext): Promise<Secret> {
  const token = await questions.askSecret(APP_TOKEN_OPTION, 'App-level token of the Slack app');
  if (token !== undefined) return token;
  throw usageError(
    `--${ASKERS_OPTION} requires an app-level token: generate one with the scope connections:write under Basic Information → App-Level Tokens, and pass --${APP_TOKEN_OPTION}`,
  );
}

async function planChannel({ files }: InitContext, { service, name }: Channel, askers: string[]): Promise<Changes> {
  const { settings, text = '' } = await files.load();
  // As they are written: the settings have every default filled in.
  const written = getAtPath(parseConfig(text, files.file).value, ['notices', 'channels']) ?? [];
  const index = settings.notices.channels.findIndex((each) => each[service] === name);
  if (index === -1) {
    const added = { [service]: name, ...(askers.length > 0 && { askers }) };
    const isList = Array.isArray(written) && written.length > 0;
    return isList ? { [`notices.channels.${written.length}`]: added } : { 'notices.channels': [written, added].flat() };
  }
  if (askers.every((id) => settings.notices.channels[index]?.askers.includes(id))) return {};
  return { [`notices.channels${Array.isArray(written) ? `.${index}` : ''}.askers`]: askers };
}

function parseAskers(answer: string): string[] {
  const ids = answer === 'nobody' ? [] : answer.split(/[\s,]+/).filter(Boolean);
  if (ids.every((id) => /^[UWS][A-Z0-9]{6,20}$/.test(id))) return ids;
  throw usageError(
    'expected ids like U0123ABCDEF (a profile’s “Copy member ID”) or S0123ABCDEF (a user group), or nobody',
  );
}

function parseChannel(answer: string): Channel | undefined {
  if (answer === 'none') return undefined;
  const [service, name] = answer.split(/:\s*/, 2);
  if ((service === 'slack' || service === 'discord') && name) return { service, name };
  throw usageError('expected a channel like slack:#ops or discord:#ops, or none');
}
