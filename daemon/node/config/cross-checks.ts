import { type RoleName, SOURCES, type Source } from '#protocols/names.ts';
import { toEnrolmentPort } from '#protocols/orgs/enrolment.ts';
import { parseRepositoryName, toForgeHost } from '#protocols/repositories/repository-name.ts';
import { formatPath } from '#protocols/settings/issues.ts';
import { checkLearningRoutes, checkSchedules } from '#protocols/settings/route-checks.ts';
import { formatSize } from '#protocols/settings/size.ts';
import { MAX_ANNOUNCED_BYTES, selectAnnouncedValues } from './announced.ts';
import type { Settings } from './config.ts';
import { listEnabledWrites } from './sections/effects.ts';

/** A conflict between keys that are each valid on their own. */
export interface ConfigConflict {
  readonly key: string;
  readonly text: string;
}

/** sun_path has 104 bytes on macOS and 108 on Linux, including the terminating zero. */
export const MAX_SOCKET_PATH_BYTES = 100;

/** @param sharingRoles the roles that `http.port` would serve; only one is valid */
export function crossCheck(settings: Settings, sharingRoles: readonly RoleName[]): ConfigConflict[] {
  const ports = sharingRoles.length > 1 ? [sharedPortConflict(sharingRoles)] : checkPorts(settings);
  return [
    ...ports,
    ...checkSocket(settings),
    ...checkPeers(settings),
    ...checkJoin(settings),
    ...checkExpose(settings),
    ...checkOverlay(settings),
    ...checkPeople(settings),
    ...checkDashboard(settings),
    ...checkOrg(settings),
    ...checkModel(settings),
    ...checkEmbeddings(settings),
    ...checkAck(settings),
    ...checkWebhookPaths(settings),
    ...checkSweep(settings),
    ...checkPoll(settings),
    ...checkEffects(settings),
    ...checkRuns(settings),
    ...checkRetention(settings),
    ...checkRoutes(settings),
    ...checkAnnouncement(settings),
  ];
}

/** An orchestrator sends these values with each of its presences. */
function checkAnnouncement(settings: Settings): ConfigConflict[] {
  if (!settings.node.roles.includes('orchestrator')) return [];
  const bytes = Buffer.byteLength(JSON.stringify([selectAnnouncedValues(settings), settings.reviews]));
  if (bytes <= MAX_ANNOUNCED_BYTES) return [];
  const text = `together with routing, approvals, reviews and model.budgets takes ${bytes} bytes, but an orchestrator can announce only ${formatSize(MAX_ANNOUNCED_BYTES)}: replace lists of repositories with patterns, or move routes to a file routes.yaml and run \`mindmesh apply\``;
  return [{ key: 'routes', text }];
}

function checkRoutes({ routes, node }: Settings) {
  const problems = [...checkSchedules(routes, node.retention), ...checkLearningRoutes(routes)];
  return problems.map(({ path, text }) => ({ key: formatPath(path), text }));
}

function sharedPortConflict(roles: readonly RoleName[]): ConfigConflict {
  const own = roles.map((role) => `http.${role}.port`).join(' and ');
  return { key: 'http.port', text: `cannot serve ${roles.join(' and ')} at once; set ${own} instead` };
}

function checkPorts({ node, http, mesh }: Settings): ConfigConflict[] {
  const taken = new Map<number, string>([[mesh.port, 'mesh.port']]);
  return node.roles.flatMap((role) => {
    const { port } = http[role];
    const key = `http.${role}.port`;
    const other = port === 0 ? undefined : taken.get(port);
    taken.set(port, key);
    return other === undefined ? [] : [{ key, text: `is ${port}, the same as ${other}` }];
  });
}

function checkPeople({ http, overlay }: Settings): ConfigConflict[] {
  if (Object.keys(http.auth.people).length === 0 || overlay.tailscaled !== undefined) return [];
  return [{ key: 'http.auth.people', text: 'requires overlay.tailscaled, which identifies users of the tailnet' }];
}

function checkDashboard({ http }: Settings): ConfigConflict[] {
  const { certFile, keyFile, selfSigned } = http.dashboard;
  if ((certFile === undefined) !== (keyFile === undefined)) {
    return [{ key: 'http.dashboard', text: 'requires both certFile and keyFile, or neither' }];
  }
  return selfSigned && certFile !== undefined
    ? [{ key: 'http.dashboard.selfSigned', text: 'cannot be combined with http.dashboard.certFile' }]
    : [];
}

function checkSocket({ node }: Settings): ConfigConflict[] {
  const bytes = Buffer.byteLength(node.socket);
  if (bytes <= MAX_SOCKET_PATH_BYTES || process.platform === 'win32') return [];
  const text = `${node.socket} has ${bytes} bytes, but a Unix socket path may have at most ${MAX_SOCKET_PATH_BYTES}; choose a shorter path`;
  return [{ key: 'node.socket', text }];
}

function checkPeers({ mesh }: Settings): ConfigConflict[] {
  const seen = new Set<string>();
  return mesh.peers.flatMap(({ peer, addresses }) => {
    const conflicts: ConfigConflict[] = [];
    if (seen.has(peer)) conflicts.push({ key: 'mesh.peers', text: `lists ${peer} twice` });
    seen.add(peer);
    for (const address of addresses) {
      const named = address.split('/p2p/')[1];
      if (named !== undefined && named !== peer) {
        conflicts.push({ key: 'mesh.peers', text: `the address ${address} of ${peer} ends in a different peer id` });
      }
    }
    return conflicts;
  });
}

/** Peers discovered by DNS are not known in advance: only the secret can admit them. */
function checkJoin({ mesh }: Settings): ConfigConflict[] {
  if (mesh.join.length === 0 || mesh.secret !== undefined) return [];
  return [{ key: 'mesh.join', text: 'requires the same mesh.secret on all nodes; set it, or use mesh.peers instead' }];
}

/** An invite hands out the secret, which alone would let the new node claim any role. */
function checkExpose({ mesh, org, node }: Settings): ConfigConflict[] {
  if (mesh.expose === undefined) return [];
  const unmet = [
    !node.roles.includes('orchestrator') && 'requires the role orchestrator; set it only on issuers',
    mesh.secret === undefined && 'requires the same mesh.secret on all nodes',
    org.requireCredentials === false && 'requires credentials; remove `org.requireCredentials: false`',
    toEnrolmentPort(mesh.expose.port) > 65_535 && 'must have a port below 65535, because /enrol uses the next one',
  ];
  return unmet.flatMap((text) => (text ? [{ key: 'mesh.expose', text }] : []));
}

function checkOverlay({ overlay, mesh }: Settings): ConfigConflict[] {
  const key = overlay.tailscaled === undefined ? 'overlay.headscale' : 'overlay.tailscaled';
  const isUsed = overlay.tailscaled !== undefined || overlay.headscale !== undefined;
  const conflicts: ConfigConflict[] = [];
  if (isUsed && mesh.secret === undefined) conflicts.push({ key, text: 'requires the same mesh.secret on all nodes' });
  if ((overlay.headscale === undefined) !== (overlay.apiKey === undefined)) {
    conflicts.push({ key: 'overlay.headscale', text: 'must be set together with overlay.apiKey' });
  }
  return conflicts;
}

/** A Pod must be able to authenticate its issuer, and its token must not be sent in cleartext. */
function checkOrg({ org, mesh }: Settings): ConfigConflict[] {
  if (mesh.secret === undefined && org.pods.length > 0) return [{ key: 'org.pods', text: 'requires mesh.secret' }];
  if (org.issuerUrl === undefined || (org.keys.length > 0 && mesh.secret !== undefined)) return [];
  return [{ key: 'org.issuerUrl', text: 'requires org.keys and mesh.secret' }];
}

function checkModel({ model }: Settings): ConfigConflict[] {
  const { provider, name, providers } = model;
  const isWrongProvider = provider === 'anthropic' && name.startsWith('gpt-');
  const text = `is set to "${name}", which Anthropic does not offer; use an Anthropic model`;
  const isConfigured = model.apiKey !== undefined || model.baseUrl !== undefined;
  const names = [...(isConfigured ? [provider] : []), ...providers.map((each) => each.name)];
  const duplicate = names.find((each, index) => names.indexOf(each) < index);
  return [
    ...(isWrongProvider ? [{ key: 'model.name', text }] : []),
    ...(duplicate === undefined
      ? []
      : [{ key: 'model.providers', text: `has the name ${duplicate} twice (model.provider counts too); rename one` }]),
    ...checkClasses(model),
  ];
}

/** `model.provider` may use any of its models. Other providers may only use the models that they list. */
function checkClasses({ provider, name, providers, classes }: Settings['model']): ConfigConflict[] {
  const known = providers.flatMap((each) => each.models.map((model) => `${each.name}/${model.name}`));
  const all = [`${provider}/${name}`, ...known];
  return (['small', 'large'] as const).flatMap((modelClass) => {
    const isKnown = (model: string) => all.includes(model) || model.startsWith(`${provider}/`);
    const unknown = classes[modelClass]?.filter((model) => !isKnown(model)) ?? [];
    const text = `lists the unknown model ${unknown.join(', ')}; known models are ${all.join(', ')}`;
    return unknown.length === 0 ? [] : [{ key: `model.classes.${modelClass}`, text }];
  });
}

/** Without another node, no event would ever be acknowledged. */
function checkAck({ ingest, mesh, overlay, node }: Settings): ConfigConflict[] {
  const canDiscoverPeers = mesh.join.length > 0 || overlay.tailscaled !== undefined || overlay.headscale !== undefined;
  if (ingest.ack !== 'peer' || !node.roles.includes('aggregator') || mesh.peers.length > 0 || canDiscoverPeers)
    return [];
  return [
    {
      key: 'ingest.ack',
      text: 'is set to "peer", but mesh.peers lists no other node; add a peer, or set it to "auto"',
    },
  ];
}

/** One of two sources with the same path would never receive its webhooks. */
function checkWebhookPaths({ ingest }: Settings): ConfigConflict[] {
  const taken = new Map<string, Source>();
  return SOURCES.flatMap((source) => {
    const { path, secrets } = ingest[source];
    // Without a secret, Gitea's path is not served, so another source may use it.
    if (source === 'gitea' && secrets.length === 0) return [];
    const other = taken.get(path);
    taken.set(path, source);
    return other === undefined
      ? []
      : [{ key: `ingest.${source}.path`, text: `is ${path}, the same as ingest.${other}.path` }];
  });
}

/** Events must outlive the retries of their tasks. */
function checkRetention({ node, routing }: Settings): ConfigConflict[] {
  const longest = Math.max(routing.deadline, routing.waitingDeadline);
  if (node.retention >= longest) return [];
  const text =
    'is shorter than routing.deadline or routing.waitingDeadline; make it at least as long as the longer one';
  return [{ key: 'node.retention', text }];
}

/** Effects need credentials. */
function checkEffects({ effects, github, gitea, node }: Settings): ConfigConflict[] {
  const hasCredentials = (github.token ?? github.app ?? gitea.token) !== undefined;
  if (hasCredentials || !node.roles.includes('general')) return [];
  return listEnabledWrites(effects).map((name) => {
    return {
      key: `effects.${name}`,
      text: 'is set to "on", but requires github.token or github.app, or gitea.url and gitea.token',
    };
  });
}

/** Without pull requests, nobody would notice the branches that agents push. */
function checkRuns({ runs, effects, node }: Settings): ConfigConflict[] {
  if (runs.length === 0 || effects.pullRequests === 'on' || !node.roles.includes('general')) return [];
  return [
    { key: 'runs', text: 'requires effects.pullRequests: on, to open pull requests for the branches that agents push' },
  ];
}

/** A repository is polled with the credentials of its forge. Other roles may share the file, without the secrets. */
function checkPoll({ node, ingest, github, gitea }: Settings): ConfigConflict[] {
  const findProblem = (host: string | undefined): string | undefined => {
    if (host === undefined) return (github.token ?? github.app) ? undefined : 'requires github.token or github.app';
    if (gitea.url === undefined || host !== toForgeHost(gitea.url))
      return 'is not on the host of gitea.url; write a GitHub repository as OWNER/NAME';
    return gitea.token ? undefined : 'requires gitea.token';
  };
  return (node.roles.includes('aggregator') ? ingest.poll.repositories : []).flatMap((repository) => {
    const problem = findProblem(parseRepositoryName(repository).host);
    return problem ? [{ key: 'ingest.poll.repositories', text: `lists ${repository}, which ${problem}` }] : [];
  });
}

/** A sweep needs credentials to list deliveries. */
function checkSweep({ ingest, github }: Settings): ConfigConflict[] {
  const { hooks = [] } = ingest.github.sweep;
  const key = 'ingest.github.sweep.hooks';
  const isAppMissing = hooks.some((hook) => 'app' in hook) && github.app === undefined;
  if (isAppMissing) return [{ key, text: 'lists the webhook of the GitHub App, but github.app is not set' }];
  const hasCredentials = github.token !== undefined || github.app !== undefined;
  return hooks.length === 0 || hasCredentials
    ? []
    : [{ key, text: 'requires github.token or github.app, to list deliveries' }];
}

/** The key of another provider must not be sent to OpenAI. */
function checkEmbeddings({ embeddings, model }: Settings): ConfigConflict[] {
  const has = ({ baseUrl, apiKey }: Pick<Settings['embeddings'], 'baseUrl' | 'apiKey'>) => baseUrl ?? apiKey;
  const isReachable = has(embeddings) ?? (model.provider === 'openai' ? has(model) : undefined);
  if (embeddings.enabled === 'off' || isReachable !== undefined) return [];
  const text = 'requires embeddings.apiKey or embeddings.baseUrl, unless model is configured with the provider openai';
  return [{ key: 'embeddings.enabled', text }];
}
