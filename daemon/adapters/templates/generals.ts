import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { withDefinitions } from '#agents/context/prompts/definitions.ts';
import type { Definitions } from '#protocols/definitions/definitions.ts';
import { listDefinedNames } from '#protocols/definitions/definitions.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { Customisation } from '#roles/ports/templates.ts';
import { readLocalDefinitions } from '../../node/config/definition-files.ts';
import { importCustomModule } from './custom-module.ts';
import { type LoadedTemplates, loadTemplates, type TemplateSources } from './templates.ts';

/** Templates, manifests and modules of the shipped and custom generals. */
export interface LoadedGenerals {
  readonly templates: LoadedTemplates;
  /** Keyed by general name. */
  readonly manifests: ReadonlyMap<string, Manifest>;
  /** Instructions and modules, keyed by general name. */
  readonly customisations: ReadonlyMap<string, Customisation>;
  /** The Markdown files of the custom directory, which `manifests` and `customisations` include. */
  readonly definitions: Definitions;
  /** The generals that have a file or a directory there. */
  readonly localNames: ReadonlySet<string>;
}

const MODULE_FILE = 'general.mjs';
const NO_MANIFEST_PROBLEM = 'the directory has no manifest.json, and no built-in general has this name';

/** @throws MeshError `template-failed` or `general-invalid` with the name of the file */
export async function loadGenerals(sources: TemplateSources = {}): Promise<LoadedGenerals> {
  const { own } = sources;
  const read = readGenerals(sources);
  if (own === undefined) return read;
  const customisations = new Map(read.customisations);
  for (const folder of listGeneralFolders(own)) {
    const dir = join(own, folder);
    if (!readdirSync(dir).includes(MODULE_FILE)) continue;
    customisations.set(folder, {
      ...customisations.get(folder),
      ...(await importCustomModule(join(dir, MODULE_FILE))),
    });
  }
  const loaded = { ...read, customisations };
  await validateCustomTemplates(own, loaded);
  return loaded;
}

/**
 * Like `loadGenerals`, but neither imports modules nor renders templates.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export function readGenerals(sources: TemplateSources): LoadedGenerals {
  const templates = loadTemplates(sources);
  const manifests = new Map([...templates.manifests.values()].map((manifest) => [manifest.name, manifest]));
  const { definitions } = readLocalDefinitions(sources.own);
  const folders = listGeneralFolders(sources.own);
  for (const folder of folders) {
    const file = join(sources.own ?? '', folder);
    if (!manifests.has(folder)) throw new MeshError('general-invalid', { file, problem: NO_MANIFEST_PROBLEM });
  }
  const localNames = new Set([...folders, ...listDefinedNames(definitions)]);
  return withDefinitions({ templates, manifests, customisations: new Map(), definitions, localNames }, definitions);
}

/**
 * Renders the templates of custom generals to find errors. Tests cover the shipped ones.
 * @throws MeshError `general-invalid`
 */
async function validateCustomTemplates(
  dir: string,
  { templates, manifests, customisations }: LoadedGenerals,
): Promise<void> {
  const { tryLanguageHints, tryTemplates } = await import('#agents/runtime/eval/try-templates.ts');
  try {
    for (const folder of listGeneralFolders(dir)) {
      const manifest = manifests.get(folder);
      const names = templates.names.filter((name) => name.startsWith(`generals/${folder}/`));
      if (manifest !== undefined) tryTemplates({ manifest, names, own: customisations.get(folder) }, templates);
    }
    tryLanguageHints(templates);
  } catch (error) {
    if (!hasCode(error, 'template-failed')) throw error;
    const { template, problem } = error.facts;
    const file = `${join(dir, ...String(template).split('/').slice(1))}.hbs`;
    throw new MeshError('general-invalid', { file, problem: String(problem) }, { cause: error });
  }
}

/** Lists the directories of generals, except hidden ones and those of partials, which start with `_`. */
function listGeneralFolders(own: string | undefined): string[] {
  if (own === undefined) return [];
  const entries = readdirSync(own, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory() && !/^[._]/.test(entry.name)).map(({ name }) => name);
}
