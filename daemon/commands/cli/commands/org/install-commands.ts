import { BlockList } from 'node:net';
import { VERSION } from '../maintenance/version.ts';
import { DEFAULT_LAYOUT } from './layout.ts';

const TAILNET = new BlockList();
TAILNET.addSubnet('100.64.0.0', 10);

interface InvitedCluster {
  readonly org: string;
  readonly cluster: string;
  readonly invite: string;
}

/**
 * Returns the shell commands that install the generals of another Kubernetes cluster.
 * @param agentImage a node does not know its own image, but script and chart derive this one from it
 */
export function buildInstallCommands({ org, cluster, invite }: InvitedCluster, agentImage: string | undefined) {
  const [, name, tag] = /^(.+)-agent:([\w.-]+)$/.exec(agentImage ?? '') ?? [];
  const image = name === undefined ? 'IMAGE' : `${name}:${tag}`;
  const install = `helm upgrade --install mindmesh mindmesh-chart-${VERSION}.tgz --reuse-values --wait`;
  const verify = `kubectl exec -n ${DEFAULT_LAYOUT.namespaces.agents} generals-0 -- mindmesh org verify`;
  const needsTailnet = TAILNET.check(new URL(invite).hostname);
  const [scriptKey, helmKey] = needsTailnet ? [' --tailnet-key FILE', ' --set-file tailnet.authKey=FILE'] : ['', ''];
  return {
    script: `scripts/bootstrap-org.sh ${org} --folder ../${org}-${cluster} --image ${image} --join '${invite}'${scriptKey}`,
    helm: `${install} --set image=${image} --set org.invite='${invite}'${helmKey} && ${verify}`,
  };
}
