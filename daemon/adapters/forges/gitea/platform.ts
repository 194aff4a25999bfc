import type { Platform } from '#roles/ports/forge/platform.ts';
import type { PlatformParts } from '../shared/platform-parts.ts';
import { createGiteaAddresses } from './addresses.ts';
import type { GiteaPlatformOptions } from './platform-client.ts';

/** The client's modules are loaded only if a token is configured. */
export async function createGiteaPlatform(options: GiteaPlatformOptions, parts: PlatformParts): Promise<Platform> {
  const { url, token } = options.gitea;
  const platform = { name: 'Gitea', addresses: createGiteaAddresses(url) };
  if (token === undefined) return platform;
  const { createPlatformClient } = await import('./platform-client.ts');
  return { ...platform, client: createPlatformClient(options, token, parts) };
}
