import { join } from 'node:path';
import { condaPrograms } from '../conda.ts';

/** Returns the program that tests start: `GITEA_BINARY`, or else conda-forge's build, which is fetched once. */
export async function installGitea(): Promise<string> {
  return process.env.GITEA_BINARY || join(await condaPrograms('gitea', { gitea: '1.25.5' }), 'gitea');
}
