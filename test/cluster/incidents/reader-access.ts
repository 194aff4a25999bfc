import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { waitFor } from '../../support/wait-for.ts';
import { kubectl } from '../kubectl.ts';
import type { Namespace } from '../namespace.ts';

const RBAC = join(import.meta.dirname, '../../../deploy/cluster-tools/rbac.yaml');

/**
 * Writes a kubeconfig that has the shipped role of the tools in one namespace only. To a general with it, another
 * namespace is as closed as another cluster.
 */
export async function writeReaderConfig(namespace: Namespace, file: string): Promise<string> {
  const manifests = parseAllDocuments(await readFile(RBAC, 'utf8')).map((each) => each.toJS());
  const { rules } = manifests.find(({ kind }) => kind === 'ClusterRole');
  await namespace.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { name: 'reader' },
    rules,
  });
  await namespace.kubectl(
    'create',
    'rolebinding',
    'reader',
    '--role=reader',
    `--serviceaccount=${namespace.name}:default`,
  );
  const who = `--as=system:serviceaccount:${namespace.name}:default`;
  await waitFor('the role to count', () => namespace.kubectl('auth', 'can-i', 'list', 'pods', who), 60_000);
  const token = (await namespace.kubectl('create', 'token', 'default')).trim();
  const admin = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '--output=json']));
  await writeFile(file, JSON.stringify({ ...admin, users: [{ name: admin.users[0].name, user: { token } }] }));
  return file;
}
