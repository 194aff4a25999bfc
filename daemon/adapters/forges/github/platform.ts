import type { Platform } from '#roles/ports/forge/platform.ts';
import type { PlatformParts } from '../shared/platform-parts.ts';
import { createGitHubAddresses } from './addresses.ts';
import type { PlatformOptions } from './platform-client.ts';

/** The client's modules are loaded only if a token or an App is configured. */
export async function createGitHubPlatform(options: PlatformOptions, parts: PlatformParts): Promise<Platform> {
  const { baseUrl, token, app } = options.github;
  const platform = { name: 'GitHub', addresses: createGitHubAddresses(baseUrl) };
  if (token === undefined && app === undefined) return platform;
  const { createPlatformClient } = await import('./platform-client.ts');
  return { ...platform, client: createPlatformClient(options, parts) };
}
