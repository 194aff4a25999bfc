import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { isObject } from '#lib/json.ts';
import { asMeshError } from '#protocols/errors.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { getAtPath, setAtPath } from '#protocols/settings/tree.ts';
import { type Config, SECTIONS } from '../../node/config/config.ts';
import { parseConfig } from '../../node/config/document.ts';
import { REAL_FILE_SYSTEM } from '../../node/config/files.ts';
import { loadConfig, loadSettings } from '../../node/config/load.ts';
import { expandHomeVariable } from '../../node/config/path-variables.ts';
import { getHomeDir, resolveUserPath } from '../../node/config/paths.ts';
import type { ProcessContext } from '../../node/config/section.ts';

/**
 * The keys that the dev mesh takes from the user's configuration. Others would give its nodes one identity, or let them
 * write outside the mesh: effects, runs, notices, and an App, whose missed deliveries they would request.
 */
const ALLOWED_KEYS = [
  'model',
  'embeddings',
  'routes',
  'routing',
  'log',
  'node.generalsDir',
  'github.baseUrl',
  'github.token',
  'github.throttle',
];

export interface DevSettings {
  /** Added to the environment of every node. */
  readonly env: Readonly<Record<string, string>>;
  /** Merged into every node's configuration. */
  readonly overrides: Readonly<Record<string, unknown>>;
  /** Messages about which settings are used and which are ignored. */
  readonly notes: readonly string[];
}

/**
 * Returns the settings of a dev mesh, from the environment and a file.
 * @throws MeshError `config-unreadable`, `config-invalid`, or the error of a secret
 */
export async function loadDevSettings(file: string | undefined, surroundings: ProcessContext): Promise<DevSettings> {
  const { overrides, ignored } =
    file === undefined ? { overrides: {}, ignored: [] } : await readAllowedSettings(file, surroundings);
  const notes = ignored.length === 0 ? [] : [`the dev mesh ignores these keys: ${ignored.join(', ')}`];
  const env = clearVariablesExcept([
    'model',
    'log',
    'github',
    ...(file === undefined ? [] : ['embeddings', 'routing']),
  ]);
  try {
    const { github } = await loadConfigWithOverrides(overrides, {
      cwd: surroundings.cwd,
      env: { ...surroundings.env, ...env },
    });
    if (github.token === undefined) return { env, overrides, notes };
    const reads = `generals read ${github.baseUrl} with ${github.token.origin}, but never write to it`;
    // Rules then look at the diff, instead of describing the event.
    return { env, overrides: { ...overrides, effects: { offline: 'findings' } }, notes: [...notes, reads] };
  } catch (error) {
    const { facts, message } = asMeshError(error);
    if (file !== undefined || facts.name !== 'github.token') throw error;
    return withoutGithub(`GitHub access is disabled: ${message}`);
  }
}

/** For a mesh that does not read GitHub. */
export function withoutGithub(...notes: string[]): DevSettings {
  return { env: clearVariablesExcept(['model', 'log']), overrides: {}, notes };
}

/** Reads the secrets here, which gives one clear error instead of the logs of five nodes that did not start. */
async function loadConfigWithOverrides(overrides: object, surroundings: ProcessContext): Promise<Config> {
  // A virtual file, never written. Its path is short, because the default socket path below it is limited in length.
  const file = resolve('/mindmesh-dev/mindmesh.yaml');
  const read = async (path: string) =>
    path === file ? Buffer.from(JSON.stringify(overrides)) : REAL_FILE_SYSTEM.read(path);
  return (await loadConfig({ ...surroundings, file, files: { ...REAL_FILE_SYSTEM, read } })).config;
}

function clearVariablesExcept(shared: readonly string[]): Record<string, string> {
  const cleared = SECTIONS.filter(({ name }) => !shared.includes(name)).flatMap(({ variables }) => variables);
  return Object.fromEntries(cleared.map(({ name }) => [name, '']));
}

async function readAllowedSettings(requestedFile: string, surroundings: ProcessContext) {
  const { file = requestedFile, settings } = await loadSettings({ ...surroundings, file: requestedFile });
  const { value } = parseConfig(decodeText(await readFile(file)), file);
  const [folder, home] = [dirname(file), getHomeDir(surroundings.env)];
  const toAbsolute = (path: string) => expandHomeVariable(resolveUserPath(folder, path, home), [folder], home);
  const overrides: Record<string, unknown> = {};
  for (const key of ALLOWED_KEYS) {
    const path = key.split('.');
    const configured = getAtPath(value, path) ?? undefined;
    if (configured === undefined) continue;
    setAtPath(
      overrides,
      path,
      key === 'node.generalsDir' ? settings.node.generalsDir : resolveFilePaths(configured, toAbsolute),
    );
  }
  const keys = Object.entries(value).flatMap(([name, child]) => {
    const isSplit = isObject(child) && ALLOWED_KEYS.some((key) => key.startsWith(`${name}.`));
    return isSplit ? Object.keys(child).map((key) => `${name}.${key}`) : [name];
  });
  return { overrides, ignored: keys.filter((key) => !ALLOWED_KEYS.includes(key)) };
}

/** The nodes' configurations are in other directories, so secret files need absolute paths. */
function resolveFilePaths(value: unknown, toAbsolute: (path: string) => string): unknown {
  if (Array.isArray(value)) return value.map((each) => resolveFilePaths(each, toAbsolute));
  if (!isObject(value)) return value;
  if (typeof value.file === 'string') return { ...value, file: toAbsolute(value.file) };
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, resolveFilePaths(child, toAbsolute)]));
}
