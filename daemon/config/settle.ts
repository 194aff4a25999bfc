import { dirname, join } from 'node:path';
import type { RoleName } from '../../protocols/names.ts';
import type { Problem, Source } from '../../protocols/settings/problem.ts';
import type { Checked, Settings } from './config.ts';
import { crossCheck, type Finding } from './cross-checks.ts';
import { type Sources, sourceIn } from './merge.ts';
import { withHome } from './path-variables.ts';
import { pathFrom } from './paths.ts';
import type { SecretRef } from './secret.ts';
import { withDefaultModels } from './sections/model-defaults.ts';

export interface Place {
  /** Absolute path of the configuration file, or undefined without one. */
  readonly file?: string;
  readonly cwd: string;
  readonly hostname: string;
  /** The directory that `~` stands for. */
  readonly home: string;
  /** Whether `$HOME` stands for it too. */
  readonly expandsHome: boolean;
}

/** Name of the issuing key in `org.dir`. */
const ISSUER_FILE = 'issuer.json';

/** Resolves what a single key cannot: absolute paths, the final ports, and checks across keys. */
export function settle(
  checked: Checked,
  sources: Sources,
  place: Place,
): { settings: Settings; sources: Sources; problems: readonly Problem[] } {
  const base = place.file === undefined ? place.cwd : dirname(place.file);
  const from = (folder: string, path: string) => {
    const resolved = pathFrom(folder, path, place.home);
    // Paths in variables and flags are already resolved.
    return place.expandsHome ? withHome(resolved, [folder, place.cwd], place.home) : resolved;
  };
  const dataDir = from(base, checked.node.dataDir);
  const absolute = (ref: SecretRef): SecretRef => (ref.file === undefined ? ref : { file: from(base, ref.file) });
  const { port, ...http } = checked.http;
  const withoutPort = checked.node.roles.filter((role) => sources.get(`http.${role}.port`)?.from === 'default');
  const settings: Settings = {
    ...checked,
    node: {
      ...checked.node,
      name: checked.node.name ?? place.hostname,
      ...(checked.node.generalsDir && { generalsDir: from(base, checked.node.generalsDir) }),
      dataDir,
      keyFile: from(dataDir, checked.node.keyFile),
      socket: from(dataDir, checked.node.socket),
    },
    org: {
      ...checked.org,
      policyFile: from(base, checked.org.policyFile),
      dir: from(dataDir, checked.org.dir),
      issuerFile: from(dataDir, checked.org.issuerFile ?? join(checked.org.dir, ISSUER_FILE)),
    },
    http: {
      ...http,
      ...sharedPort(port, withoutPort, http),
      dashboard: {
        ...http.dashboard,
        ...(http.dashboard.certFile && { certFile: from(base, http.dashboard.certFile) }),
        ...(http.dashboard.keyFile && { keyFile: from(base, http.dashboard.keyFile) }),
      },
      auth: { ...http.auth, tokenFile: from(dataDir, http.auth.tokenFile) },
    },
    ingest: {
      ...checked.ingest,
      github: withAbsoluteList(checked.ingest.github, absolute),
      alertmanager: withAbsoluteList(checked.ingest.alertmanager, absolute),
      grafana: withAbsoluteList(checked.ingest.grafana, absolute),
      gitlens: withAbsoluteList(checked.ingest.gitlens, absolute),
    },
    model: {
      ...withDefaultModels(withAbsoluteKey(checked.model, absolute)),
      providers: checked.model.providers.map((provider) => withAbsoluteKey(provider, absolute)),
    },
    mesh: { ...checked.mesh, ...(checked.mesh.secret && { secret: absolute(checked.mesh.secret) }) },
    overlay: {
      ...withAbsoluteKey(checked.overlay, absolute),
      ...(checked.overlay.tailscaled && { tailscaled: from(base, checked.overlay.tailscaled) }),
    },
    embeddings: withAbsoluteKey(checked.embeddings, absolute),
    discord: { ...checked.discord, ...(checked.discord.token && { token: absolute(checked.discord.token) }) },
    github: withAbsoluteSecrets(checked.github, absolute),
    jobs: {
      ...checked.jobs,
      ...(checked.jobs.templatesDir && { templatesDir: from(base, checked.jobs.templatesDir) }),
      ...(checked.jobs.secretsDir && { secretsDir: from(base, checked.jobs.secretsDir) }),
    },
  };
  const findings = crossCheck(settings, port === undefined ? [] : withoutPort);
  const problems = withSources(findings, sources);
  return { settings, sources: new Map([...sources, ...sharedSource(port, withoutPort, sources)]), problems };
}

export function withSources(findings: readonly Finding[], sources: Sources): Problem[] {
  return findings.map((finding) => ({ ...finding, source: sourceIn(sources)(finding.key.split('.')) }));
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
  { token, app, ...rest }: Checked['github'],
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
function sharedPort(port: number | undefined, withoutPort: readonly RoleName[], ports: Ports): Partial<Ports> {
  const role = soleRole(port, withoutPort);
  return role === undefined || port === undefined ? {} : { [role]: { ...ports[role], port } };
}

function sharedSource(
  port: number | undefined,
  withoutPort: readonly RoleName[],
  sources: Sources,
): [string, Source][] {
  const role = soleRole(port, withoutPort);
  const source = sources.get('http.port');
  return role === undefined || source === undefined ? [] : [[`http.${role}.port`, source]];
}

function soleRole(port: number | undefined, withoutPort: readonly RoleName[]): RoleName | undefined {
  return port !== undefined && withoutPort.length === 1 ? withoutPort[0] : undefined;
}
