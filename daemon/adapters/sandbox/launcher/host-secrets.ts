import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { JobSpec } from '#roles/ports/runs/jobs.ts';

export interface JobSecrets {
  /** Contents of files for git, by Secret name and key. */
  readonly git: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Reads the local equivalent of Kubernetes Secrets: a directory for each Secret, with a file for each key.
 * @param dir absent: there are no Secrets
 * @throws MeshError `job-refused` if a variable has no value. A missing Secret for git is not an error, because the job
 * still has the node's token.
 */
export async function readSecrets(
  { name, gitSecrets, envFromSecrets }: Pick<JobSpec, 'name' | 'gitSecrets' | 'envFromSecrets'>,
  dir: string | undefined,
): Promise<JobSecrets> {
  const entries = await Promise.all(
    gitSecrets.map(async (secret) => [secret, await readSecretFiles(dir, secret)] as const),
  );
  const git = Object.fromEntries(entries.filter(([, keys]) => Object.keys(keys).length > 0));
  const env: Record<string, string> = {};
  for (const { name: variable, secretName, secretKey } of envFromSecrets) {
    const value = (await readSecretFiles(dir, secretName))[secretKey];
    if (value === undefined) {
      const file = join(dir ?? '<jobs.secretsDir>', secretName, secretKey);
      throw new MeshError(
        'job-refused',
        {
          job: name,
          problem: `the value of ${variable} is missing: ${file} does not exist`,
        },
        { fix: `Write the value to ${file}, then run \`mindmesh dlq retry EVENT\`.` },
      );
    }
    env[variable] = value;
  }
  return { git, env };
}

/** Returns the values of a Secret by key; none if it does not exist. */
export async function readSecretFiles(secretsDir: string | undefined, secret: string): Promise<Record<string, string>> {
  if (secretsDir === undefined) return {};
  const dir = join(secretsDir, secret);
  const names = await readdir(dir, { withFileTypes: true }).catch(() => []);
  const files = names.filter((entry) => !entry.isDirectory() && !entry.name.startsWith('..'));
  return Object.fromEntries(
    await Promise.all(files.map(async ({ name }) => [name, await readFile(join(dir, name), 'utf8')])),
  );
}
