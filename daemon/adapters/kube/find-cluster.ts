import { existsSync, readFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { KubeConfig } from './package.js';

/** Context that the library falls back to when it finds no configuration: an unencrypted server on this machine. */
const FALLBACK_CONTEXT = 'loaded-context';
/** A line that is neither blank nor a comment. */
const CONTENT = /^[ \t]*[^\s#]/m;

/**
 * Finds the cluster as kubectl does: from KUBECONFIG, from ~/.kube/config, or from the service account of this Pod.
 * @param context replaces the current context
 * @throws MeshError `cluster-unknown`
 */
export function findCluster(paths = process.env.KUBECONFIG, context?: string): KubeConfig {
  const config = new KubeConfig();
  try {
    if (paths) config.loadFromOptions(mergeFiles(paths.split(delimiter)));
    else config.loadFromDefault();
  } catch (cause) {
    // After its first line, a syntax error quotes the file, which holds credentials.
    throw new MeshError('cluster-unknown', { problem: errorMessage(cause).replace(/\n.*/s, '') }, { cause });
  }
  const names = config.getContexts().flatMap(({ name }) => (name === FALLBACK_CONTEXT ? [] : name));
  if (context !== undefined && names.length > 0) {
    const fix = `Set --context to one of: ${names.join(', ')}.`;
    if (!names.includes(context))
      throw new MeshError('cluster-unknown', { problem: `the kubeconfig has no context ${context}` }, { fix });
    config.setCurrentContext(context);
  }
  if (config.getCurrentContext() === FALLBACK_CONTEXT || config.getCurrentCluster() === null) {
    throw new MeshError('cluster-unknown', {
      problem: paths
        ? `no file of KUBECONFIG (${paths}) sets a current context with a cluster`
        : 'neither KUBECONFIG nor ~/.kube/config defines a cluster, and this process is not in a Pod with a service account',
    });
  }
  return config;
}

/**
 * As in kubectl, missing and empty files are skipped, and the first file that sets a value wins. The library's own
 * merge takes the last context and rejects repeated names; its lookups return the first entry of a name.
 */
function mergeFiles(paths: readonly string[]) {
  const files = paths
    .filter((path) => existsSync(path) && CONTENT.test(readFileSync(path, 'utf8')))
    .map((path) => {
      const file = new KubeConfig();
      file.loadFromFile(path);
      return file;
    });
  return {
    clusters: files.flatMap((file) => file.getClusters()),
    users: files.flatMap((file) => file.getUsers()),
    contexts: files.flatMap((file) => file.getContexts()),
    currentContext: files.map((file) => file.getCurrentContext()).find(Boolean),
  };
}
