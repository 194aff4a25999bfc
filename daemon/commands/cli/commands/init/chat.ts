import { getAtPath } from '#protocols/settings/tree.ts';
import { parseConfig } from '../../../../node/config/document.ts';
import { usageError } from '../../args.ts';
import type { InitContext } from './context.ts';

const TOKEN_OPTION = 'chat-token-file';

interface Channel {
  readonly service: 'slack' | 'discord';
  readonly name: string;
}

/**
 * Adds a channel for notices, and saves the token of its bot.
 * @param isAsked whether to ask without the option
 */
export async function setUpChat({ args, questions, files, checklist }: InitContext, isAsked: boolean): Promise<void> {
  const text = 'Channel for alerts and approvals (slack:#NAME, discord:#NAME, or none)';
  const question = { option: 'chat', text, fallback: 'none', parse: parseChannel };
  const channel = isAsked || args.chat !== undefined ? await questions.ask(question) : undefined;
  if (channel === undefined) {
    if (args[TOKEN_OPTION] === undefined) return;
    throw usageError(`--${TOKEN_OPTION} requires --chat`);
  }
  const { service, name } = channel;
  const { settings, text: yaml = '' } = await files.load();
  const needsToken = settings[service].token === undefined || args[TOKEN_OPTION] !== undefined;
  const token = needsToken ? await questions.askSecret(TOKEN_OPTION, `Token of the ${service} bot`) : undefined;
  if (needsToken && token === undefined)
    throw usageError(`--chat requires the bot’s token: create one (docs/notices.md), and pass --${TOKEN_OPTION}`);
  // As they are written: the settings have every default filled in.
  const channels = [getAtPath(parseConfig(yaml, files.file).value, ['notices', 'channels']) ?? []].flat();
  const isListed = settings.notices.channels.some((each) => each[service] === name);
  await files.save({
    ...(token && { [`${service}.token`]: await files.saveSecret(`${service}-token`, token.reveal()) }),
    ...(!isListed && { 'notices.channels': [...channels, { [service]: name }] }),
  });
  checklist.tick(`Notices are configured for ${name}; \`mindmesh status\` warns if the bot cannot post there`);
}

function parseChannel(answer: string): Channel | undefined {
  if (answer === 'none') return undefined;
  const [service, name] = answer.split(/:\s*/, 2);
  if ((service === 'slack' || service === 'discord') && name) return { service, name };
  throw usageError('expected a channel like slack:#ops or discord:#ops, or none');
}
