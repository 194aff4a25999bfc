import { joinPlatforms } from '../../../../daemon/node/forges/join-platforms.ts';
import { withoutHost } from '../../../../protocols/repositories/repository-name.ts';
import type { Platform, PlatformClient, Platforms } from '../../../../roles/ports/forge/platform.ts';

/** The repositories that each forge shows to this node, or its failure. Absent: the node has no credentials. */
export interface Readable {
  readonly github?: readonly string[] | Error;
  readonly gitea?: readonly string[] | Error;
}

/** Returns GitHub, and a Gitea that is served below a path. */
export function createPlatforms({ github, gitea }: Readable, githubUrl = 'https://github.com'): Platforms {
  const others = new Map([['git.test', createPlatform('https://git.test:3000/code', gitea)]]);
  return joinPlatforms(createPlatform(githubUrl, github), others);
}

function createPlatform(siteUrl: string, readable: Readable['github']): Platform {
  const names = async ({ repository }: { readonly repository: string }) => {
    if (readable instanceof Error) throw readable;
    return readable?.includes(withoutHost(repository)) ? { repository, defaultBranch: 'main' } : undefined;
  };
  const addresses = { siteUrl, repositoryUrl: (name: string) => `${siteUrl}/${withoutHost(name)}` };
  const client = readable && ({ forge: { names }, webhooks: [] } as unknown as PlatformClient);
  return { name: siteUrl, addresses: addresses as Platform['addresses'], client };
}
