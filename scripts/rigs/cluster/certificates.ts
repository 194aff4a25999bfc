import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import { API_PORT, type Cluster, NODE } from './cluster.ts';

interface Identity {
  /** `O` is the group, `CN` the user that Kubernetes sees. */
  readonly subject: string;
  /** Host names and addresses, for a server. */
  readonly names?: readonly string[];
}

const SERVICE = ['kubernetes', 'kubernetes.default', 'kubernetes.default.svc', 'kubernetes.default.svc.cluster.local'];

/** Every client of the API server has its own identity, as in any cluster, so that RBAC applies here too. */
function identitiesOf({ nodeAddress }: Cluster): Record<string, Identity> {
  return {
    apiserver: {
      subject: '/CN=kube-apiserver',
      names: [
        ...['localhost', ...SERVICE].map((name) => `DNS:${name}`),
        `IP:${nodeAddress}`,
        'IP:127.0.0.1',
        'IP:10.96.0.1',
      ],
    },
    admin: { subject: '/O=system:masters/CN=admin' },
    'controller-manager': { subject: '/CN=system:kube-controller-manager' },
    scheduler: { subject: '/CN=system:kube-scheduler' },
    proxy: { subject: '/CN=system:kube-proxy' },
    kubelet: {
      subject: `/O=system:nodes/CN=system:node:${NODE}`,
      names: [`DNS:${NODE}`, `IP:${nodeAddress}`],
    },
  };
}

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];

/**
 * Creates a certificate authority, and `NAME.crt`, `NAME.key` and `NAME.kubeconfig` for each identity, in the `pki`
 * directory of the cluster.
 */
export function issueCertificates(cluster: Cluster): void {
  const pki = join(cluster.dir, 'pki');
  mkdirSync(pki, { recursive: true, mode: 0o700 });
  // Ignores the machine's OpenSSL settings, which would make every certificate an authority.
  writeFileSync(join(pki, 'openssl.cnf'), '[req]\ndistinguished_name = dn\n[dn]\n');
  const issue = (file: string, subject: string, extensions: readonly string[], signer: readonly string[]) => {
    const args = ['req', '-x509', '-config', 'openssl.cnf', ...NEW_KEY, '-days', '365', '-subj', subject, ...signer];
    const added = extensions.flatMap((extension) => ['-addext', extension]);
    runProgram('openssl', [...args, ...added, '-keyout', `${file}.key`, '-out', `${file}.crt`], { cwd: pki });
  };
  issue('ca', '/CN=mindmesh-test', ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign'], []);
  for (const [file, { subject, names = [] }] of Object.entries(identitiesOf(cluster))) {
    const served = names.length > 0 ? [`subjectAltName=${names.join(',')}`] : [];
    const extensions = ['basicConstraints=CA:FALSE', 'extendedKeyUsage=clientAuth,serverAuth', ...served];
    issue(file, subject, extensions, ['-CA', 'ca.crt', '-CAkey', 'ca.key']);
    writeFileSync(join(pki, `${file}.kubeconfig`), kubeconfigOf(cluster, pki, file), { mode: 0o600 });
  }
  const curve = ['-algorithm', 'EC', '-pkeyopt', 'ec_paramgen_curve:P-256'];
  runProgram('openssl', ['genpkey', ...curve, '-out', 'tokens.key'], { cwd: pki });
  runProgram('openssl', ['pkey', '-in', 'tokens.key', '-pubout', '-out', 'tokens.pub'], { cwd: pki });
}

/** Embeds all certificates and keys, so that the file can be copied. */
function kubeconfigOf({ name: cluster, nodeAddress }: Cluster, pki: string, user: string): string {
  const server = `https://${nodeAddress}:${API_PORT}`;
  const read = (file: string) => readFileSync(join(pki, file)).toString('base64');
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: cluster, cluster: { server, 'certificate-authority-data': read('ca.crt') } }],
    users: [
      {
        name: user,
        user: { 'client-certificate-data': read(`${user}.crt`), 'client-key-data': read(`${user}.key`) },
      },
    ],
    contexts: [{ name: cluster, context: { cluster, user } }],
    'current-context': cluster,
  });
}
