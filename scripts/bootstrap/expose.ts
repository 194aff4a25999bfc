import type { Expose } from '../../daemon/commands/cli/commands/org/layout.ts';
import { hostAndPort } from '../../daemon/node/config/values.ts';
import { PORTS } from '../../protocols/names.ts';
import { toEnrolmentPort } from '../../protocols/orgs/enrolment.ts';
import { containerOf, coreObject, isWorkload, type Manifest, type Workload } from './manifest.ts';

const ORCHESTRATOR = 'mindos-orchestrator';

/** Sets `mesh.expose` on the orchestrators. Returns the objects that open its two ports, and no other. */
export function exposeOrchestrators(objects: readonly Manifest[], { address, type }: Expose): Manifest[] {
  const find = (name: string) => objects.filter(isWorkload).find(({ metadata }) => metadata.name === name);
  const orchestrator = find(ORCHESTRATOR);
  if (orchestrator === undefined) throw new Error(`--expose requires the workload ${ORCHESTRATOR}`);
  const border = find('mindmesh-border');
  // Other clusters must reach every orchestrator, and that Pod runs one.
  if (border && type !== 'Tailnet') throw new Error('with a Pod on a tailnet, --expose requires --expose-type Tailnet');
  if (!border && type === 'Tailnet') throw new Error('--expose-type Tailnet requires --tailnet-key or --headscale');
  containerOf(orchestrator).env?.push({ name: 'MINDMESH_EXPOSE', value: address });

  const { port } = hostAndPort(PORTS.exposed).parse(address);
  const enrolPort = toEnrolmentPort(port);
  const metadata = { name: 'mindmesh-exposed', namespace: orchestrator.metadata.namespace };
  const selector = { app: ORCHESTRATOR };
  const ports = [
    { name: 'peers', port, targetPort: 'peers' },
    { name: 'enrol', port: enrolPort, targetPort: enrolPort },
  ].map((each) => (type === 'NodePort' ? { ...each, nodePort: each.port } : each));
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { type: border ? 'ClusterIP' : type, selector, ports },
  };
  const ingress = [{ ports: [{ port: PORTS.peers }, { port: enrolPort }] }];
  const spec = { podSelector: { matchLabels: selector }, policyTypes: ['Ingress'], ingress };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec };
  return [service, policy, ...(border ? [forwardPorts(border, service, [port, enrolPort])] : [])];
}

/** Has tailscaled forward ports of its tailnet address to the Service. Returns the ConfigMap that says so. */
function forwardPorts(
  border: Workload,
  { metadata: { name, namespace } }: Manifest,
  ports: readonly number[],
): Manifest {
  const pod = border.spec.template.spec;
  const tailscale = containerOf(border, 'tailscale');
  tailscale.env?.push({ name: 'TS_SERVE_CONFIG', value: '/etc/tailscale-serve/serve.json' });
  tailscale.volumeMounts?.push({ name: 'serve', mountPath: '/etc/tailscale-serve', readOnly: true });
  pod.volumes?.push({ name: 'serve', configMap: { name } });
  const forwards = Object.fromEntries(ports.map((port) => [port, { TCPForward: `${name}.${namespace}:${port}` }]));
  const data = { 'serve.json': JSON.stringify({ TCP: forwards }) };
  return { ...coreObject('ConfigMap', border.metadata.namespace, name), data };
}
