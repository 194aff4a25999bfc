import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { MeshError } from '#protocols/errors.ts';
import { toLossError } from '../../shared/pods.ts';
import { suggestPolicyEnforcement } from '../../shared/policy-fix.ts';

/** Returns the output of a program in the helper of a Pod, which has the network of the tests. Rejects if it fails. */
type RunHelper = (argv: readonly string[]) => Promise<string>;

/** Longer than the first retransmission of a lost packet. */
const CONNECT_TIMEOUT_MS = 1_200;
/** Some network plugins apply a policy only a moment after the Pod has started. */
const POLICY_DELAY_MS = 10_000;
const ISOLATED = 'isolated';
const ISOLATION_FIX = `${suggestPolicyEnforcement()} Check that the namespace of the sandboxes has its policy. To run tests with network access instead, set sandbox.jobs.isolation: unchecked.`;

/** How a firewall or a closed port rejects a connection. Any other error says nothing about the network. */
const REJECTION = /^E(CONNREFUSED|HOSTUNREACH|NETUNREACH|TIMEDOUT|PERM|ACCES)$/;

const CONNECT = `
const connects = (host, port) => new Promise((resolve, reject) => {
  const socket = require('node:net').connect({ host, port, timeout: ${CONNECT_TIMEOUT_MS} });
  const end = (isOpen) => () => { socket.destroy(); resolve(isOpen); };
  socket.on('connect', end(true)).on('timeout', end(false));
  socket.on('error', (error) => (${REJECTION}.test(error.code) ? resolve(false) : reject(error)));
});
const pause = () => new Promise((resolve) => setTimeout(resolve, 200));`;

/** A policy of the node's own Pod may hide that the sandbox has none, so the cluster's DNS is tried too. */
const PROBE_ISOLATION = `${CONNECT}
(async () => {
  const dns = /^nameserver +(\\S+)/m.exec(require('node:fs').readFileSync('/etc/resolv.conf', 'utf8'))?.[1];
  const targets = [['this node', process.argv[1], process.argv[2]], ...(dns ? [['the DNS server', dns, 53]] : [])];
  for (const until = Date.now() + ${POLICY_DELAY_MS}; ; await pause()) {
    const open = await Promise.all(targets.map(([, host, port]) => connects(host, Number(port))));
    const reached = targets.find((_, index) => open[index]);
    if (!reached || Date.now() > until) return console.log(reached ? reached[0] : '${ISOLATED}');
  }
})();`;

const AWAIT_PORTS = `${CONNECT}
(async () => {
  const until = Date.now() + Number(process.argv[1]);
  for (const port of process.argv.slice(2)) {
    const isOpen = (host) => connects(host, Number(port)).catch(() => false);
    while (!(await isOpen('127.0.0.1')) && !(await isOpen('::1'))) {
      if (Date.now() > until) return console.log(port);
      await pause();
    }
  }
  console.log('none');
})();`;

/**
 * Confirms that the Pod can open no connection, with a port that this node opens for that moment.
 * @param address this node's, as the cluster sees it
 * @throws MeshError `sandbox-unavailable` if the Pod has a network
 */
export async function confirmIsolation(run: RunHelper, address: string | undefined): Promise<void> {
  if (address === undefined) throw toLossError({ problem: 'the connection to the Pod was closed' });
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, address), 'listening');
  try {
    const answer = await run(['node', '-e', PROBE_ISOLATION, address, String((server.address() as AddressInfo).port)]);
    if (answer === ISOLATED) return;
    const problem = `the cluster does not isolate sandboxes: one could connect to ${answer}`;
    throw new MeshError('sandbox-unavailable', { problem }, { fix: ISOLATION_FIX });
  } finally {
    server.close();
  }
}

/** Waits up to `waitMs` for the ports on localhost, and returns the first that stays closed. */
export async function findClosedPort(
  run: RunHelper,
  ports: readonly number[],
  waitMs: number,
): Promise<number | 'none'> {
  const answer = await run(['node', '-e', AWAIT_PORTS, ...[waitMs, ...ports].map(String)]);
  return answer === 'none' ? answer : Number(answer);
}
