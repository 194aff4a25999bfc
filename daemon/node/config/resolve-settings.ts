import { dirname, join } from 'node:path';
import type { RoleName } from '#protocols/names.ts';
import type { Problem, SettingSource } from '#protocols/settings/problem.ts';
import type { Settings, ValidatedSettings } from './config.ts';
import { type ConfigConflict, crossCheck } from './cross-checks.ts';
import { createSourceLookup, type SettingSources } from './merge.ts';
import { resolveToolPaths } from './node-tools.ts';
import { expandHomeVariable } from './path-variables.ts';
import { resolveUserPath } from './paths.ts';
import type { SecretRef } from './secret.ts';
import { withDefaultModels } from './sections/model-defaults.ts';

export interface ResolveContext {
  /** Absolute path of the configuration file, or undefined without one. */
  readonly file?: string;
  readonly cwd: string;
  readonly hostname: string;
  /** The directory that `~` stands for. */
  readonly home: string;
  /** Whether `$HOME` in a path is also replaced with the home directory. */
  readonly expandsHome: boolean;
}

/** Name of the issuing key in `org.dir`. */
const ISSUER_FILE = 'issuer.json';

/** Resolves what a single key cannot: absolute paths, the final ports, and checks across keys. */
export function resolveSettings(
  validated: ValidatedSettings,
  sources: SettingSources,
  context: ResolveContext,
): { settings: Settings; sources: SettingSources; problems: readonly Problem[] } {
  const base = context.file === undefined ? context.cwd : dirname(context.file);
  const resolveFrom = (folder: string, path: string) => {
    const resolved = resolveUserPath(folder, path, context.home);
    // Paths in variables and flags are already resolved.
    return context.expandsHome ? expandHomeVariable(resolved, [folder, context.cwd], context.home) : resolved;
  };
  const dataDir = resolveFrom(base, validated.node.dataDir);
  const absolute = (ref: SecretRef): SecretRef =>
    ref.file === undefined ? ref : { file: resolveFrom(base, ref.file) };
  const { port, ...http } = validated.http;
  const withoutPort = validated.node.roles.filter((role) => sources.get(`http.${role}.port`)?.from === 'default');
  const settings: Settings = {
    ...validated,
    node: {
      ...validated.node,
      name: validated.node.name ?? context.hostname,
      ...(validated.node.generalsDir && { generalsDir: resolveFrom(base, validated.node.generalsDir) }),
      dataDir,
      keyFile: resolveFrom(dataDir, validated.node.keyFile),
      socket: resolveFrom(dataDir, validated.node.socket),
    },
    org: {
      ...validated.org,
      policyFile: resolveFrom(base, validated.org.policyFile),
      dir: resolveFrom(dataDir, validated.org.dir),
      issuerFile: resolveFrom(dataDir, validated.org.issuerFile ?? join(validated.org.dir, ISSUER_FILE)),
    },
    http: {
      ...http,
      ...applySharedPort(port, withoutPort, http),
      dashboard: {
        ...http.dashboard,
        ...(http.dashboard.certFile && { certFile: resolveFrom(base, http.dashboard.certFile) }),
        ...(http.dashboard.keyFile && { keyFile: resolveFrom(base, http.dashboard.keyFile) }),
      },
      auth: { ...http.auth, tokenFile: resolveFrom(dataDir, http.auth.tokenFile) },
    },
    ingest: {
      ...validated.ingest,
      github: withAbsoluteList(validated.ingest.github, absolute),
      gitea: withAbsoluteList(validated.ingest.gitea, absolute),
      alertmanager: withAbsoluteList(validated.ingest.alertmanager, absolute),
      grafana: withAbsoluteList(validated.ingest.grafana, absolute),
      gitlens: withAbsoluteList(validated.ingest.gitlens, absolute),
    },
    model: {
      ...withDefaultModels(withAbsoluteKey(validated.model, absolute)),
      providers: validated.model.providers.map((provider) => withAbsoluteKey(provider, absolute)),
    },
    mesh: { ...validated.mesh, ...(validated.mesh.secret && { secret: absolute(validated.mesh.secret) }) },
    overlay: {
      ...withAbsoluteKey(validated.overlay, absolute),
      ...(validated.overlay.tailscaled && { tailscaled: resolveFrom(base, validated.overlay.tailscaled) }),
    },
    definitions: {
      ...validated.definitions,
      ...(validated.definitions.dir && { dir: resolveFrom(base, validated.definitions.dir) }),
    },
    embeddings: withAbsoluteKey(validated.embeddings, absolute),
    slack: {
      ...validated.slack,
      ...(validated.slack.token && { token: absolute(validated.slack.token) }),
      ...(validated.slack.appToken && { appToken: absolute(validated.slack.appToken) }),
    },
    discord: { ...validated.discord, ...(validated.discord.token && { token: absolute(validated.discord.token) }) },
    tools: resolveToolPaths(validated.tools, absolute),
    endpoints: validated.endpoints.map((each) => ({ ...each, ...(each.token && { token: absolute(each.token) }) })),
    github: withAbsoluteSecrets(validated.github, absolute),
    gitea: { ...validated.gitea, ...(validated.gitea.token && { token: absolute(validated.gitea.token) }) },
    jobs: {
      ...validated.jobs,
      ...(validated.jobs.templatesDir && { templatesDir: resolveFrom(base, validated.jobs.templatesDir) }),
      ...(validated.jobs.secretsDir && { secretsDir: resolveFrom(base, validated.jobs.secretsDir) }),
    },
  };
  const conflicts = crossCheck(settings, port === undefined ? [] : withoutPort);
  const problems = withSources(conflicts, sources);
  return { settings, sources: new Map([...sources, ...findSharedPortSource(port, withoutPort, sources)]), problems };
}

export function withSources(conflicts: readonly ConfigConflict[], sources: SettingSources): Problem[] {
  return conflicts.map((conflict) => ({ ...conflict, source: createSourceLookup(sources)(conflict.key.split('.')) }));
}

function withAbsoluteKey<P extends { readonly apiKey?: SecretRef }>(
  provider: P,
  absolute: (ref: SecretRef) => SecretRef,
): P {
  return { ...provider, ...(provider.apiKey && { apiKey: absolute(provider.apiKey) }) };
}

function withAbsoluteList<S extends { readonly secrets: SecretRef[] }>(
  sender: S,
  absolute: (ref: SecretRef) => SecretRef,
): S {
  return { ...sender, secrets: sender.secrets.map(absolute) };
}

function withAbsoluteSecrets(
  { token, app, ...rest }: ValidatedSettings['github'],
  absolute: (ref: SecretRef) => SecretRef,
): Settings['github'] {
  return {
    ...rest,
    ...(token && { token: absolute(token) }),
    ...(app && { app: { ...app, privateKey: absolute(app.privateKey) } }),
  };
}

type Ports = Settings['http'];

/** `http.port` serves one role, the only one without a port of its own; a role's own port takes precedence. */
function applySharedPort(port: number | undefined, withoutPort: readonly RoleName[], ports: Ports): Partial<Ports> {
  const role = findSoleRole(port, withoutPort);
  return role === undefined || port === undefined ? {} : { [role]: { ...ports[role], port } };
}

function findSharedPortSource(
  port: number | undefined,
  withoutPort: readonly RoleName[],
  sources: SettingSources,
): [string, SettingSource][] {
  const role = findSoleRole(port, withoutPort);
  const source = sources.get('http.port');
  return role === undefined || source === undefined ? [] : [[`http.${role}.port`, source]];
}

function findSoleRole(port: number | undefined, withoutPort: readonly RoleName[]): RoleName | undefined {
  return port !== undefined && withoutPort.length === 1 ? withoutPort[0] : undefined;
}
