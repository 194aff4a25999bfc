import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { DAY_MS, MINUTE_MS } from '../../protocols/time.ts';
import { HOOK_SECRET, OrgNode } from '../e2e/org-node.ts';
import { startSlackLab } from '../support/slack-lab.ts';
import { jump, runUntil } from './fast-clock.ts';
import { startServices } from './services.ts';

/**
 * Starts the roles of the Helm guide with required credentials and an offline root key, a second aggregator, a joined
 * cluster and a partner. The generals are a Pod without a volume, which gets its credential by an invite here.
 */
export async function startInstall() {
  const ends: (() => Promise<unknown>)[] = [];
  const services = await startServices(['acme/shop']);
  const slack = await startSlackLab({ postIntervalMs: 0 });
  /** What the Secret of the install holds. */
  const secrets = { ...services.keys, slack: slack.token };
  const all = new Set<OrgNode>();
  const running = new Set<OrgNode>();
  const create = async (name: string, { node, ...sections }: Record<string, object>) => {
    const own = {
      log: { level: process.env.LOG_LEVEL ?? 'error' },
      jobs: { host: 'off' },
      node: { cluster: 'home', ...node },
    };
    const created = await OrgNode.create({ after: (end) => ends.push(end) }, name, { ...own, ...sections });
    for (const [file, value] of Object.entries(secrets)) await created.write(file, value);
    all.add(created);
    return created;
  };
  const start = async (node: OrgNode) => {
    await node.start();
    running.add(node);
  };
  const stop = async (node: OrgNode) => {
    let isStopped = false;
    running.delete(node);
    const stopped = node.stop().finally(() => {
      isStopped = true;
    });
    await Promise.all([stopped, runUntil('the node to stop', () => isStopped)]);
  };
  const { model } = services.settings;
  const ingest = {
    ...services.settings,
    ingest: { minFreeShare: 0, github: { secrets: [{ file: 'hook-secret' }], sweep: { hooks: [] } } },
    slack: { baseUrl: slack.baseUrl, token: { file: 'slack' } },
    notices: { channels: [{ slack: slack.channelId }] },
    routing: { reviewers: 'one' },
  };
  const ops = await create('ops-0', {
    ...ingest,
    node: { roles: ['aggregator', 'orchestrator'] },
    org: { requireCredentials: true },
  });
  const gate = await create('gate-0', ingest);
  const edge = await create('generals-0.edge', { model, node: { cluster: 'edge' } });
  const partner = await create('partner', { model, node: { org: 'globex' } });
  const acme = await ops.json('org', 'init', 'acme', '--dir', 'offline');
  await cp(acme.issuerFile, join(ops.dir, 'data/org/issuer.json'));
  const globex = {
    keys: [(await partner.json('org', 'init', 'globex')).key],
    addresses: [`127.0.0.1:${partner.ports.border}`],
  };
  await ops.write('orgs.yaml', JSON.stringify({ orgs: { globex } }));
  await partner.write('orgs.yaml', JSON.stringify({ orgs: { acme: { keys: [acme.key] } } }));
  for (const node of [partner, ops]) await start(node);
  await ops.invite(gate, '--roles', 'aggregator', '--cluster', 'home');
  await ops.invite(edge, '--roles', 'general', '--cluster', 'edge', '--generals', 'triage');
  for (const node of [gate, edge]) await start(node);
  services.lab.hook({ url: `http://127.0.0.1:${ops.ports.hooks}/webhook/github`, secret: HOOK_SECRET });

  const isConnected = () => {
    const cores = [...running].filter((node) => node !== partner).map(({ core }) => core);
    const isWhole = cores.every(({ roster, membership, runtime, isReady }) => {
      const heard = roster
        .members()
        .filter(
          ({ live, heardAt, presence }) =>
            live && presence.ready && !presence.draining && runtime.monotonic() - heardAt < MINUTE_MS,
        );
      const hasRenewed = heard.every(({ presence }) => !presence.health?.concerns.some(({ about }) => about === 'org'));
      return isReady() && heard.length === cores.length && hasRenewed && (membership.facts()?.endsAt ?? 0) > Date.now();
    });
    return isWhole && (!running.has(ops) || ops.core.late.partners?.()?.length === 1);
  };
  const connect = () => runUntil('the nodes to connect', isConnected);
  const startedAt = Date.now();
  let pods = 0;
  let pod: OrgNode | undefined;
  const removePod = async () => {
    if (pod === undefined) return;
    await stop(pod);
    all.delete(pod);
    await rm(pod.dir, { recursive: true });
    pod = undefined;
  };
  const replacePod = async () => {
    const next = await create(`generals-7c9d8b6f5d-${String(++pods).padStart(5, '0')}`, services.settings);
    await ops.invite(next, '--roles', 'general', '--cluster', 'home');
    await start(next);
    await connect();
    await removePod();
    pod = next;
  };
  await replacePod();
  await runUntil('credentials to be required', () => edge.core.replica.writers.requirement);
  return {
    ...services,
    ...{ slack, ops, gate, edge, start, stop, connect, removePod, replacePod },
    today: () => Math.floor((Date.now() - startedAt) / DAY_MS),
    skip: (ms: number) => jump(ms, isConnected),
    skipTo: (day: number) => jump(startedAt + day * DAY_MS - Date.now(), isConnected),
    async updateSecret(name: 'github' | 'model') {
      secrets[name] = services.keys[name];
      for (const node of all) await node.write(name, secrets[name]);
    },
    async end() {
      await Promise.all(ends.map((end) => end()));
      await Promise.all([services.stop(), slack.stop()]);
    },
  };
}
