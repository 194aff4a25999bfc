import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { asMeshError } from '../../protocols/errors.ts';
import { decodeText } from '../../protocols/settings/text.ts';
import { isRecord, setAt, valueAt } from '../../protocols/settings/tree.ts';
import { type Config, SECTIONS } from '../config/config.ts';
import { parseConfig } from '../config/document.ts';
import { FILES } from '../config/files.ts';
import { loadConfig, loadSettings } from '../config/load.ts';
import { withHome } from '../config/path-variables.ts';
import { homeOf, pathFrom } from '../config/paths.ts';
import type { Surroundings } from '../config/section.ts';

/**
 * The keys that the dev mesh takes from its user. Others would turn its nodes into the same one, or let them write
 * outside the mesh: effects, runs, notices, and an App, whose missed deliveries they would ask for.
 */
const TAKEN = [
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
  /** Tell what is used and what is not. */
  readonly notes: readonly string[];
}

/**
 * Returns what the nodes of a dev mesh get from the variables and a file.
 * @throws MeshError `config-unreadable`, `config-invalid`, or of a secret
 */
export async function devSettings(file: string | undefined, around: Surroundings): Promise<DevSettings> {
  const { overrides, ignored } = file === undefined ? { overrides: {}, ignored: [] } : await readTaken(file, around);
  const notes = ignored.length === 0 ? [] : [`not used in a mesh for trying things out: ${ignored.join(', ')}`];
  const env = clearedBut(['model', 'log', 'github', ...(file === undefined ? [] : ['embeddings', 'routing'])]);
  try {
    const { github } = await configWith(overrides, { cwd: around.cwd, env: { ...around.env, ...env } });
    if (github.token === undefined) return { env, overrides, notes };
    const reads = `generals read ${github.baseUrl} with ${github.token.origin}, and write nothing`;
    // Rules then look at the diff, instead of describing the event.
    return { env, overrides: { ...overrides, effects: { offline: 'findings' } }, notes: [...notes, reads] };
  } catch (error) {
    const { facts, message } = asMeshError(error);
    if (file !== undefined || facts.name !== 'github.token') throw error;
    return withoutGithub(`GitHub is not read: ${message}`);
  }
}

/** For a mesh that does not read GitHub. */
export function withoutGithub(...notes: string[]): DevSettings {
  return { env: clearedBut(['model', 'log']), overrides: {}, notes };
}

/** Reads the secrets here, which gives one clear error instead of the logs of five nodes that did not start. */
async function configWith(overrides: object, around: Surroundings): Promise<Config> {
  // No such file is written. Its folder is short, because the default socket below it has to fit.
  const file = resolve('/mindmesh-dev/mindmesh.yaml');
  const read = async (path: string) => (path === file ? Buffer.from(JSON.stringify(overrides)) : FILES.read(path));
  return (await loadConfig({ ...around, file, files: { ...FILES, read } })).config;
}

function clearedBut(shared: readonly string[]): Record<string, string> {
  const own = SECTIONS.filter(({ name }) => !shared.includes(name)).flatMap(({ variables }) => variables);
  return Object.fromEntries(own.map(({ name }) => [name, '']));
}

async function readTaken(named: string, around: Surroundings) {
  const { file = named, settings } = await loadSettings({ ...around, file: named });
  const { value } = parseConfig(decodeText(await readFile(file)), file);
  const [folder, home] = [dirname(file), homeOf(around.env)];
  const absolute = (path: string) => withHome(pathFrom(folder, path, home), [folder], home);
  const overrides: Record<string, unknown> = {};
  for (const key of TAKEN) {
    const path = key.split('.');
    const given = valueAt(value, path) ?? undefined;
    if (given === undefined) continue;
    setAt(overrides, path, key === 'node.generalsDir' ? settings.node.generalsDir : withFiles(given, absolute));
  }
  const keys = Object.entries(value).flatMap(([name, below]) => {
    const isSplit = isRecord(below) && TAKEN.some((key) => key.startsWith(`${name}.`));
    return isSplit ? Object.keys(below).map((key) => `${name}.${key}`) : [name];
  });
  return { overrides, ignored: keys.filter((key) => !TAKEN.includes(key)) };
}

/** The nodes have their configurations in other folders, so the files of secrets need absolute paths. */
function withFiles(value: unknown, absolute: (path: string) => string): unknown {
  if (Array.isArray(value)) return value.map((each) => withFiles(each, absolute));
  if (!isRecord(value)) return value;
  if (typeof value.file === 'string') return { ...value, file: absolute(value.file) };
  return Object.fromEntries(Object.entries(value).map(([key, below]) => [key, withFiles(below, absolute)]));
}
