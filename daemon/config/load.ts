import { hostname } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { MeshError, messageOf } from '../../protocols/errors.ts';
import type { Source } from '../../protocols/names.ts';
import type { SettingsDocument } from '../../protocols/settings/document.ts';
import { decodeText } from '../../protocols/settings/text.ts';
import type { Config, Settings } from './config.ts';
import { parseConfig, restrict } from './document.ts';
import { readEnvironment } from './environment.ts';
import { FILES, type Files } from './files.ts';
import { type GivenFlags, readFlags } from './flags.ts';
import { invalidConfig } from './invalid-config.ts';
import { JOINED_FILE } from './joined.ts';
import { findLeftBehind, usesLiteralHome } from './left-behind.ts';
import { mergeLayers, type Sources } from './merge.ts';
import { homeOf, pathFrom } from './paths.ts';
import { readSecret } from './read-secret.ts';
import type { Secret, SecretRef } from './secret.ts';
import type { SecretForm } from './secret-text.ts';
import type { Surroundings } from './section.ts';
import { settle, withSources } from './settle.ts';

export interface LoadOptions extends Surroundings {
  /** Flags that set keys, by name. */
  readonly flags?: GivenFlags;
  /** Value of `--config`. Default: `MINDMESH_CONFIG`, then `mindmesh.yaml` in the working directory if it exists. */
  readonly file?: string;
  /** Default: the real file system. */
  readonly files?: Files;
  /** Default name of the node. Default: the host name. */
  readonly hostname?: string;
}

export interface LoadedSettings {
  readonly settings: Settings;
  readonly sources: Sources;
  /** Absolute path of the file that was read, if any. */
  readonly file?: string;
}

export interface LoadedConfig extends LoadedSettings {
  readonly config: Config;
}

const CONFIG_FILE = 'mindmesh.yaml';
/** A file shared with other programs; only its key `git` is read. */
const DISCOVERY_FILE = 'discovery.yml';

/**
 * Loads the configuration of a daemon, with its secrets.
 * @throws MeshError `config-unreadable`, `config-invalid` (every problem at once), `secret-unreadable`,
 * `secret-exposed`
 */
export async function loadConfig(options: LoadOptions): Promise<LoadedConfig> {
  const loaded = await loadSettings(options);
  return { ...loaded, config: await readSecrets(loaded.settings, options) };
}

/** Loads the configuration without its secrets, for commands that do not start a daemon. */
export async function loadSettings(options: LoadOptions): Promise<LoadedSettings> {
  const { files = FILES } = options;
  const main = await readMain(options, files);
  const folder = main === undefined ? options.cwd : dirname(main.path);
  const discovery = await readDiscovery(join(folder, DISCOVERY_FILE), options.cwd, files);
  const documents = [main?.document, discovery].filter((document) => document !== undefined);
  const settleAt = mergedLayers(documents, options, main?.path);
  const expandsHome = !(await usesLiteralHome(settleAt(false).settings, files));
  const alone = settleAt(expandsHome);
  const joined = await readJoined(alone.settings, options.cwd, files);
  const {
    settings,
    sources,
    problems: conflicts,
  } = joined === undefined ? alone : mergedLayers([...documents, joined], options, main?.path)(expandsHome);
  if (conflicts.length > 0) throw invalidConfig(conflicts);
  const places = { bases: [folder, options.cwd, settings.node.dataDir], home: homeOf(options.env) };
  const leftBehind = await findLeftBehind(settings, places, files);
  if (leftBehind.length > 0) throw invalidConfig(withSources(leftBehind, sources));
  return { settings, sources, ...(main && { file: main.path }) };
}

/** Returns a function that settles the merged layers. */
function mergedLayers(documents: readonly SettingsDocument[], options: LoadOptions, file: string | undefined) {
  const environment = readEnvironment(options);
  const merged = mergeLayers({
    flags: readFlags(options.flags ?? {}, options),
    environment: environment.settings,
    files: documents,
  });
  const problems = [...(merged.ok ? [] : merged.problems), ...environment.problems];
  if (!merged.ok || problems.length > 0) throw invalidConfig(problems);
  return (expandsHome: boolean) =>
    settle(merged.value, merged.sources, {
      expandsHome,
      ...(file !== undefined && { file }),
      cwd: options.cwd,
      hostname: options.hostname ?? hostname(),
      home: homeOf(options.env),
    });
}

/** Reads what `mindmesh join` wrote. The other layers say where it lies. */
async function readJoined({ org }: Settings, cwd: string, files: Files): Promise<SettingsDocument | undefined> {
  const path = join(org.dir, JOINED_FILE);
  const text = await readText(path, files);
  return text === undefined ? undefined : parseConfig(text, shortName(path, cwd));
}

async function readMain(
  { file, env, cwd }: LoadOptions,
  files: Files,
): Promise<{ path: string; document: SettingsDocument } | undefined> {
  const named = file ?? (env.MINDMESH_CONFIG || undefined);
  const path = pathFrom(cwd, named ?? CONFIG_FILE, homeOf(env));
  const text = await readText(path, files);
  if (text !== undefined) return { path, document: parseConfig(text, shortName(path, cwd)) };
  if (named === undefined) return undefined;
  throw new MeshError('config-unreadable', { file: path, problem: 'there is no such file' });
}

async function readDiscovery(path: string, cwd: string, files: Files): Promise<SettingsDocument | undefined> {
  const text = await readText(path, files);
  return text === undefined ? undefined : restrict(parseConfig(text, shortName(path, cwd)), ['git', 'gitlens']);
}

async function readText(path: string, files: Files): Promise<string | undefined> {
  try {
    const bytes = await files.read(path);
    return bytes && decodeText(bytes);
  } catch (error) {
    throw new MeshError('config-unreadable', { file: path, problem: messageOf(error) }, { cause: error });
  }
}

async function readSecrets(settings: Settings, options: LoadOptions): Promise<Config> {
  const { files = FILES } = options;
  const read: Read = (name, ref, form) => readSecret(name, ref, options, { files, ...(form && { form }) });
  const { mesh, overlay, ingest, model, embeddings, discord, github } = settings;
  const { apiKey: overlayKey, ...overlayRest } = overlay;
  const { apiKey, ...embeddingsRest } = embeddings;
  const { token, ...discordRest } = discord;
  return {
    ...settings,
    mesh: await readMesh(mesh, read),
    ingest: await readIngest(ingest, read),
    model: await readModel(model, read),
    overlay: { ...overlayRest, ...(overlayKey && { apiKey: await read('overlay.apiKey', overlayKey, 'token') }) },
    embeddings: { ...embeddingsRest, ...(apiKey && { apiKey: await read('embeddings.apiKey', apiKey, 'token') }) },
    discord: { ...discordRest, ...(token && { token: await read('discord.token', token, 'token') }) },
    github: await readGithub(github, read),
  };
}

type Read = (name: string, ref: SecretRef, form?: SecretForm) => Promise<Secret>;

async function readIngest(ingest: Settings['ingest'], read: Read): Promise<Config['ingest']> {
  const readSender = async <S extends Source>(source: S) => ({
    ...ingest[source],
    secrets: await Promise.all(ingest[source].secrets.map((ref) => read(`ingest.${source}.secrets`, ref))),
  });
  return {
    ...ingest,
    github: await readSender('github'),
    alertmanager: await readSender('alertmanager'),
    grafana: await readSender('grafana'),
    gitlens: await readSender('gitlens'),
  };
}

/** A handshake reveals a hash of the secret, so an eavesdropper could guess short ones. */
const MIN_SECRET_CHARACTERS = 32;

async function readMesh({ secret: ref, ...rest }: Settings['mesh'], read: Read): Promise<Config['mesh']> {
  if (ref === undefined) return rest;
  const secret = await read('mesh.secret', ref);
  const { length } = secret.reveal();
  if (length >= MIN_SECRET_CHARACTERS) return { ...rest, secret };
  const problem = `it has ${length} characters, but needs ${MIN_SECRET_CHARACTERS}; create one with: openssl rand -hex 32`;
  throw new MeshError('secret-unreadable', { name: 'mesh.secret', file: secret.origin, problem });
}

async function readModel({ apiKey, providers, ...rest }: Settings['model'], read: Read): Promise<Config['model']> {
  const withKeys = providers.map(async ({ apiKey: own, ...provider }, at) => {
    return { ...provider, ...(own && { apiKey: await read(`model.providers[${at}].apiKey`, own, 'token') }) };
  });
  return {
    ...rest,
    ...(apiKey && { apiKey: await read('model.apiKey', apiKey, 'token') }),
    providers: await Promise.all(withKeys),
  };
}

async function readGithub({ token, app, ...rest }: Settings['github'], read: Read): Promise<Config['github']> {
  return {
    ...rest,
    ...(token && { token: await read('github.token', token, 'token') }),
    ...(app && { app: { ...app, privateKey: await read('github.app.privateKey', app.privateKey, 'private-key') } }),
  };
}

/** Returns the path as a person would write it: relative if it is below the working directory. */
function shortName(path: string, cwd: string): string {
  const short = relative(cwd, path);
  return short.startsWith('..') ? path : short || basename(path);
}
