import type { Config } from '../../node/config/config.ts';
import { isOfficialEndpoint } from '../../node/config/sections/model-defaults.ts';
import { buildProviderUrl, isAzureOpenAi } from './addresses.ts';
import { CHAT } from './chat.ts';
import { MESSAGES } from './messages.ts';
import type { Protocol, ProtocolName } from './protocol.ts';
import { RESPONSES } from './responses.ts';

export const PROTOCOLS: Readonly<Record<ProtocolName, Protocol>> = {
  chat: CHAT,
  responses: RESPONSES,
  messages: MESSAGES,
};

type Provider = Pick<Config['model'], 'provider' | 'baseUrl' | 'protocol'>;

/** The preferred protocol of each provider's official endpoint. */
const PREFERRED_PROTOCOLS: Readonly<Record<Provider['provider'], ProtocolName>> = {
  openai: 'responses',
  anthropic: 'messages',
};

/** Returns the protocol that the configuration names or implies; undefined for a third-party server. */
export function getConfiguredProtocol(provider: Provider): ProtocolName | undefined {
  return provider.protocol ?? (isOfficialEndpoint(provider) ? PREFERRED_PROTOCOLS[provider.provider] : undefined);
}

export function resolveProtocol(provider: Provider): ProtocolName {
  return getConfiguredProtocol(provider) ?? guessProtocol(provider);
}

/** Bedrock and Azure serve Anthropic's protocol under a separate path. Other servers support chat completions. */
function guessProtocol(provider: Provider): ProtocolName {
  if (isAzureOpenAi(provider)) return 'responses';
  return buildProviderUrl(provider, '').pathname.endsWith('/anthropic/v1') ? 'messages' : 'chat';
}
