import { constants } from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { SOURCES, type Source } from '#protocols/names.ts';
import type { SettingsDocument } from '#protocols/settings/document.ts';
import { formatPath } from '#protocols/settings/issues.ts';
import { formatProblem, type Problem } from '#protocols/settings/problem.ts';
import { decodeText } from '#protocols/settings/text.ts';
import type { Config, Settings } from './config.ts';
import { parseConfig, restrictDocument } from './document.ts';
import { readEnvironment } from './environment.ts';
import { cacheByStamp } from './file-stamp.ts';
import { type ConfigFileSystem, REAL_FILE_SYSTEM } from './files.ts';
import { type FlagValues, readFlags } from './flags.ts';
import { JOINED_FILE, withAdjacentSecret } from './joined.ts';
import { mergeLayers, type SettingSources } from './merge.ts';
import { NO_TOOLS, readToolSecrets } from './node-tools.ts';
import { getHomeDir, resolveUserPath } from './paths.ts';
import { selectVariables } from './provider-variables.ts';
import { readSecret } from './read-secret.ts';
import { resolveSettings, withSources } from './resolve-settings.ts';
import type { Secret, SecretRef } from './secret.ts';
import type { SecretForm } from './secret-text.ts';
import type { ProcessContext, Variable } from './section.ts';
import { findStrandedState, usesLiteralHome } from './stranded-state.ts';

export interface LoadOptions extends ProcessContext {
  /** Flags that set keys, by name. */
  readonly flags?: FlagValues;
  /** Value of `--config`. Default: `MINDMESH_CONFIG`, then `mindmesh.yaml` in the working directory if it exists. */
  readonly file?: string;
  /** Default: the real file system. */
  readonly files?: ConfigFileSystem;
  /** Default name of the node. Default: the host name. */
  readonly hostname?: string;
}

export interface LoadedSettings {
  readonly settings: Settings;
  readonly sources: SettingSources;
  /** Absolute path of the file that was read, if any. */
  readonly file?: string;
  /** Its text. */
  readonly text?: string;
  /** Its keys without a value that no other source sets, except empty sections. */
  readonly blanks?: SettingsDocument['blanks'];
}

export interface LoadedConfig extends LoadedSettings {
  readonly config: Config;
  /** Loads the settings again. Returns undefined if the file is unchanged since the last call or since startup. */
  readonly reloadSettings?: () => Promise<LoadedSettings | undefined>;
}

export const CONFIG_FILE = 'mindmesh.yaml';
/** A file shared with other programs; only its key `git` is read. */
const DISCOVERY_FILE = 'discovery.yml';

/**
 * Loads the configuration of a daemon, with its secrets.
 * @throws MeshError `config-unreadable`, `config-invalid` (every problem at once), `secret-unreadable`,
 * `secret-exposed`
 */
export async function loadConfig(options: LoadOptions): Promise<LoadedConfig> {
  const loaded = await loadSettings(options);
  const reloadSettings = await createReloader(loaded, options);
  return { ...loaded, config: await readSecrets(loaded.settings, options), reloadSettings };
}

async function createReloader(loaded: LoadedSettings, options: LoadOptions): Promise<LoadedConfig['reloadSettings']> {
  const { files = REAL_FILE_SYSTEM } = options;
  const { file } = loaded;
  const stats = file === undefined ? undefined : await files.owner(file).catch(() => undefined);
  // A pipe, as in `--config <(…)`, can be read only once.
  if (file === undefined || ((stats?.mode ?? 0) & constants.S_IFMT) !== constants.S_IFREG) return undefined;
  const read = cacheByStamp(
    () => files.stamp?.(file),
    () => readText(file, files),
  );
  let lastText = loaded.text;
  return async () => {
    const text = await read();
    if (text === lastText) return undefined;
    lastText = text;
    return loadSettings({ ...options, file });
  };
}

/** Like `loadConfig`, for a process that is not a node. Omits the node's own secrets if any secret is unreadable. */
export async function loadClientConfig(options: LoadOptions): Promise<LoadedConfig> {
  const loaded = await loadSettings(options);
  const config = await readSecrets(loaded.settings, options).catch(() =>
    readSecrets(withoutNodeSecrets(loaded.settings), options),
  );
  return { ...loaded, config };
}

function withoutNodeSecrets(settings: Settings): Settings {
  const { secret: _secret, ...mesh } = settings.mesh;
  const { apiKey: _apiKey, ...overlay } = settings.overlay;
  const { token: _slackToken, appToken: _appToken, ...slack } = settings.slack;
  const { token: _token, ...discord } = settings.discord;
  const senders = Object.fromEntries(SOURCES.map((source) => [source, { ...settings.ingest[source], secrets: [] }]));
  return { ...settings, mesh, overlay, slack, discord, tools: NO_TOOLS, ingest: { ...settings.ingest, ...senders } };
}

/** Loads the configuration without its secrets, for commands that do not start a daemon. */
export async function loadSettings(options: LoadOptions): Promise<LoadedSettings> {
  const { files = REAL_FILE_SYSTEM } = options;
  const main = await readMain(options, files);
  const folder = main === undefined ? options.cwd : dirname(main.path);
  const discovery = await readDiscovery(join(folder, DISCOVERY_FILE), options.cwd, files);
  const documents = [main?.document, discovery].filter((document) => document !== undefined);
  const resolveWith = prepareResolver(documents, options, main?.path);
  const expandsHome = !(await usesLiteralHome(resolveWith(false).settings, files));
  const withoutJoined = resolveWith(expandsHome);
  const joined = await readJoined(withoutJoined.settings, options.cwd, files);
  const {
    settings,
    sources,
    problems: conflicts,
  } = joined === undefined ? withoutJoined : prepareResolver([...documents, joined], options, main?.path)(expandsHome);
  if (conflicts.length > 0) throw invalidConfigError(conflicts);
  const roots = { bases: [folder, options.cwd, settings.node.dataDir], home: getHomeDir(options.env) };
  const stranded = await findStrandedState(settings, roots, files);
  if (stranded.length > 0) throw invalidConfigError(withSources(stranded, sources));
  const blanks = main?.document.blanks.filter(
    (path) => path.length > 1 && (sources.get(formatPath(path))?.from ?? 'default') === 'default',
  );
  return { settings, sources, file: main?.path, text: main?.text, blanks };
}

/** Checks the configuration of a node on another machine, without reading any file. @throws MeshError `config-invalid` */
export function checkDocument(document: SettingsDocument, context: ProcessContext): void {
  const { problems } = prepareResolver([document], context, undefined)(true);
  if (problems.length > 0) throw invalidConfigError(problems);
}

/** Merges the layers, and returns a function that resolves them to settings. */
function prepareResolver(documents: readonly SettingsDocument[], options: LoadOptions, file: string | undefined) {
  const merge = (variables?: Variable[]) => {
    const environment = readEnvironment(options, variables);
    const flags = readFlags(options.flags ?? {}, options);
    const result = mergeLayers({ flags, environment: environment.settings, files: documents });
    const problems = [...(result.ok ? [] : result.problems), ...environment.problems];
    if (!result.ok || problems.length > 0) throw invalidConfigError(problems);
    return result;
  };
  // Any layer may name the provider, which decides about some variables.
  const first = merge();
  const { model } = first.value;
  const isInFile = (key: string) => documents.some((document) => document.has(key.split('.')));
  const merged = model.provider === 'anthropic' ? merge(selectVariables(model, options, isInFile)) : first;
  return (expandsHome: boolean) =>
    resolveSettings(merged.value, merged.sources, {
      expandsHome,
      file,
      cwd: options.cwd,
      hostname: options.hostname ?? hostname(),
      home: getHomeDir(options.env),
    });
}

/** Reads what `mindmesh join` wrote. Its location comes from the other layers. */
async function readJoined(
  { org }: Settings,
  cwd: string,
  files: ConfigFileSystem,
): Promise<SettingsDocument | undefined> {
  const path = join(org.dir, JOINED_FILE);
  const text = await readText(path, files);
  if (text === undefined) return undefined;
  return withAdjacentSecret(parseConfig(text, toDisplayPath(path, cwd)), org.dir, files);
}

async function readMain(
  { file, env, cwd }: LoadOptions,
  files: ConfigFileSystem,
): Promise<{ path: string; text: string; document: SettingsDocument } | undefined> {
  const explicit = file ?? (env.MINDMESH_CONFIG || undefined);
  const path = resolveUserPath(cwd, explicit ?? CONFIG_FILE, getHomeDir(env));
  const text = await readText(path, files);
  if (text !== undefined) return { path, text, document: parseConfig(text, toDisplayPath(path, cwd)) };
  if (explicit === undefined) return undefined;
  throw new MeshError('config-unreadable', { file: path, problem: 'the file does not exist' });
}

async function readDiscovery(
  path: string,
  cwd: string,
  files: ConfigFileSystem,
): Promise<SettingsDocument | undefined> {
  const text = await readText(path, files);
  return text === undefined
    ? undefined
    : restrictDocument(parseConfig(text, toDisplayPath(path, cwd)), ['git', 'gitlens']);
}

async function readText(path: string, files: ConfigFileSystem): Promise<string | undefined> {
  try {
    const bytes = await files.read(path);
    return bytes && decodeText(bytes);
  } catch (error) {
    throw new MeshError('config-unreadable', { file: path, problem: errorMessage(error) }, { cause: error });
  }
}

async function readSecrets(settings: Settings, options: LoadOptions): Promise<Config> {
  const { files = REAL_FILE_SYSTEM } = options;
  const read: SecretReader = (name, ref, form) => readSecret(name, ref, options, { files, form });
  const { mesh, overlay, ingest, model, embeddings, discord, github } = settings;
  const { apiKey: overlayKey, ...overlayRest } = overlay;
  const { apiKey, ...embeddingsRest } = embeddings;
  const { token, ...discordRest } = discord;
  const { token: slackToken, appToken, ...slackRest } = settings.slack;
  const { token: giteaToken, ...giteaRest } = settings.gitea;
  return {
    ...settings,
    mesh: await readMesh(mesh, read),
    ingest: await readIngest(ingest, read),
    model: await readModel(model, read),
    overlay: { ...overlayRest, ...(overlayKey && { apiKey: await read('overlay.apiKey', overlayKey, 'token') }) },
    embeddings: { ...embeddingsRest, ...(apiKey && { apiKey: await read('embeddings.apiKey', apiKey, 'token') }) },
    slack: {
      ...slackRest,
      ...(slackToken && { token: await read('slack.token', slackToken, 'token') }),
      ...(appToken && { appToken: await read('slack.appToken', appToken, 'token') }),
    },
    discord: { ...discordRest, ...(token && { token: await read('discord.token', token, 'token') }) },
    tools: await readToolSecrets(settings.tools, read),
    endpoints: await readEndpoints(settings.endpoints, read),
    github: await readGithub(github, read),
    gitea: { ...giteaRest, ...(giteaToken && { token: await read('gitea.token', giteaToken, 'token') }) },
  };
}

type SecretReader = (name: string, ref: SecretRef, form?: SecretForm) => Promise<Secret>;

function readEndpoints(endpoints: Settings['endpoints'], read: SecretReader): Promise<Config['endpoints']> {
  return Promise.all(
    endpoints.map(async ({ token, ...endpoint }, index) => ({
      ...endpoint,
      ...(token && { token: await read(`endpoints[${index}].token`, token, 'token') }),
    })),
  );
}

async function readIngest(ingest: Settings['ingest'], read: SecretReader): Promise<Config['ingest']> {
  const readSender = async <S extends Source>(source: S) => ({
    ...ingest[source],
    secrets: await Promise.all(ingest[source].secrets.map((ref) => read(`ingest.${source}.secrets`, ref, 'password'))),
  });
  return {
    ...ingest,
    github: await readSender('github'),
    gitea: await readSender('gitea'),
    alertmanager: await readSender('alertmanager'),
    grafana: await readSender('grafana'),
    gitlens: await readSender('gitlens'),
  };
}

/** A handshake reveals a hash of the secret, so an eavesdropper could brute-force short ones. */
const MIN_SECRET_CHARACTERS = 32;

async function readMesh({ secret: ref, ...rest }: Settings['mesh'], read: SecretReader): Promise<Config['mesh']> {
  if (ref === undefined) return rest;
  const secret = await read('mesh.secret', ref);
  const { length } = secret.reveal();
  if (length >= MIN_SECRET_CHARACTERS) return { ...rest, secret };
  const problem = `it has ${length} characters, but needs at least ${MIN_SECRET_CHARACTERS}; generate one with: openssl rand -hex 32`;
  const fix = 'Set the same longer secret on all nodes.';
  throw new MeshError('secret-unreadable', { name: 'mesh.secret', file: secret.origin, problem }, { fix });
}

async function readModel(
  { apiKey, providers, ...rest }: Settings['model'],
  read: SecretReader,
): Promise<Config['model']> {
  const withKeys = providers.map(async ({ apiKey: own, ...provider }, index) => {
    return { ...provider, ...(own && { apiKey: await read(`model.providers[${index}].apiKey`, own, 'token') }) };
  });
  return {
    ...rest,
    ...(apiKey && { apiKey: await read('model.apiKey', apiKey, 'token') }),
    providers: await Promise.all(withKeys),
  };
}

async function readGithub({ token, app, ...rest }: Settings['github'], read: SecretReader): Promise<Config['github']> {
  return {
    ...rest,
    ...(token && { token: await read('github.token', token, 'token') }),
    ...(app && { app: { ...app, privateKey: await read('github.app.privateKey', app.privateKey, 'private-key') } }),
  };
}

/** Returns the path as a person would write it: relative if it is below the working directory. */
function toDisplayPath(path: string, cwd: string): string {
  const short = relative(cwd, path);
  return short.startsWith('..') ? path : short || basename(path);
}

/** Combines all problems into one error: a single problem stays on the line, several get a line each. */
export function invalidConfigError(problems: readonly Problem[]): MeshError<'config-invalid'> {
  const lines = problems.map(formatProblem);
  const problem = lines.length === 1 ? lines.join('') : lines.map((line) => `\n  ${line}`).join('');
  return new MeshError('config-invalid', { file: formatOrigin(problems), problem });
}

/** Names the files to fix, or the command if no problem is in a file. */
function formatOrigin(problems: readonly Problem[]): string {
  const files = problems.flatMap(({ source }) => (source.from === 'file' ? [source.file] : []));
  return [...new Set(files)].join(', ') || 'of this command';
}
