import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { connectNode, FIRST_FILES, type ForgeLab } from '../../support/forge-lab.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';

/** Starts the GitHub stand-in with two connected nodes, until the tests of the process end. */
export async function openGitHubLab(): Promise<ForgeLab> {
  const repository = 'acme/app';
  const dir = await mkdtemp(join(tmpdir(), 'forge-'));
  const lab = await startGitHubLab({ repositories: [{ name: repository, files: FIRST_FILES }] });
  after(() => Promise.all([lab.stop(), rm(dir, { recursive: true, force: true })]));

  const section = `github: {baseUrl: "${lab.url}", token: {env: TOKEN}, throttle: false}`;
  const connect = () => connectNode(dir, section, ACCOUNTS['mesh-bot'].token);

  return { ...(await connect()), peer: await connect(), repository, as: lab.as, bare: async () => lab.bare() };
}
