import type { RunTask } from '#protocols/work/run.ts';

/** The Secret with which a job signs in to a git server. */
interface GitSecret {
  readonly name: string;
  readonly key: 'token' | 'ssh-privatekey';
}

/** Where jobs get their Secrets: in a namespace of Kubernetes, or in `jobs.secretsDir` of a node. */
export type SecretPlace = { readonly namespace?: string } | { readonly node: string; readonly dir?: string };

/** The scheme of a URL decides which Secret is used for it. */
export function chooseGitSecret(url: string, githubUser: string): GitSecret {
  const user = githubUser.toLowerCase();
  return /^https?:/.test(url)
    ? { name: `github-pat-${user}`, key: 'token' }
    : { name: `github-ssh-${user}`, key: 'ssh-privatekey' };
}

/** Returns the names of the Secrets that a job gets, first that of the repository that it writes to. */
export function listGitSecrets({ kind, spec }: RunTask): string[] {
  const urls = [spec.repositoryUrl, ...(kind === 'code' ? [spec.docsRepositoryUrl] : [])];
  return [...new Set(urls.map((url) => chooseGitSecret(url, spec.githubUser).name))];
}

/** Returns the steps that store a credential, as an imperative clause in which "it" is that credential. */
export function formatSecretSteps({ name, key }: GitSecret, place: SecretPlace): string {
  if (!('node' in place)) {
    const namespace = place.namespace === undefined ? '' : ` -n ${place.namespace}`;
    const command = `kubectl create secret generic ${name}${namespace} --from-file=${key}=FILE`;
    return `create the Secret ${name} with the key ${key}: \`${command}\``;
  }
  const { node, dir } = place;
  return dir === undefined
    ? `set \`jobs.secretsDir\` to \`job-secrets\` in mindmesh.yaml of the node ${node}, write it to \`job-secrets/${name}/${key}\` beside that file, and restart the node`
    : `write it to \`${dir}/${name}/${key}\` (below \`jobs.secretsDir\`) on the node ${node}`;
}
