import { createGitHubAddresses } from '../../daemon/adapters/forges/github/addresses.ts';
import { joinPlatforms } from '../../daemon/node/forges/join-platforms.ts';
import type { Platforms } from '../../roles/ports/forge/platform.ts';

export const ADDRESSES = createGitHubAddresses('https://api.github.com');

/** The forge of a node without credentials. */
export const PLATFORM: Platforms = joinPlatforms({ name: 'GitHub', addresses: ADDRESSES });
