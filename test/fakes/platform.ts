import { createGitHubAddresses } from '../../daemon/github/addresses.ts';
import type { Platform } from '../../roles/ports/platform.ts';

export const ADDRESSES = createGitHubAddresses('https://api.github.com');

/** The forge of a node without credentials. */
export const PLATFORM: Platform = { name: 'GitHub', addresses: ADDRESSES };
