import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { hasCode, MeshError } from '../../protocols/errors.ts';
import { findGeneralKind } from '../../protocols/generals.ts';
import { isNodeTool, type Manifest } from '../../protocols/manifest.ts';
import type { Customisation } from '../../roles/ports/templates.ts';
import { importCustomModule } from './custom-module.ts';
import { type LoadedTemplates, loadTemplates, type TemplateSources } from './templates.ts';

/** Templates, manifests and modules of the shipped and custom generals. */
export interface LoadedGenerals {
  readonly templates: LoadedTemplates;
  /** Keyed by general name. */
  readonly manifests: ReadonlyMap<string, Manifest>;
  /** Custom modules, keyed by general name. */
  readonly customisations: ReadonlyMap<string, Customisation>;
}

const MODULE_FILE = 'general.mjs';
const NO_MANIFEST_PROBLEM = 'the directory has no manifest.json, and no built-in general has this name';

/** @throws MeshError `template-failed`, or `general-invalid` with the name of the file */
export async function loadGenerals(sources: TemplateSources = {}): Promise<LoadedGenerals> {
  const templates = loadTemplates(sources);
  const manifests = new Map([...templates.manifests.values()].map((manifest) => [manifest.name, manifest]));
  const customisations = new Map<string, Customisation>();
  for (const folder of listGeneralFolders(sources.own)) {
    const dir = join(sources.own ?? '', folder);
    if (!manifests.has(folder)) throw new MeshError('general-invalid', { file: dir, problem: NO_MANIFEST_PROBLEM });
    if (readdirSync(dir).includes(MODULE_FILE))
      customisations.set(folder, await importCustomModule(join(dir, MODULE_FILE)));
  }
  if (sources.own !== undefined) await validateCustomTemplates(sources.own, { templates, manifests, customisations });
  return { templates, manifests, customisations };
}

/**
 * Returns the custom generals whose manifests define them as reviewers.
 * @throws MeshError `general-invalid`
 */
export function findCustomReviewers(names: readonly string[], sources: TemplateSources): ReadonlySet<string> {
  const own = names.filter((name) => findGeneralKind(name) === undefined);
  if (own.length === 0 || sources.own === undefined) return new Set();
  const manifests = [...loadTemplates(sources).manifests.values()];
  const reviewing = manifests.filter(({ output }) => output === 'review' || output === 'check-run');
  return new Set(reviewing.map(({ name }) => name).filter((name) => own.includes(name)));
}

/**
 * Returns the generals whose custom manifests grant tools that a node must configure.
 * @throws MeshError `general-invalid`
 */
export function findCustomToolUsers(sources: TemplateSources): ReadonlySet<string> {
  if (sources.own === undefined) return new Set();
  const manifests = [...loadTemplates(sources).manifests.values()];
  // Every node has `recent_changes`, which reads its logs.
  const using = manifests.filter(({ tools }) => tools.some((tool) => isNodeTool(tool) && tool !== 'recent_changes'));
  return new Set(using.map(({ name }) => name));
}

/**
 * Renders the templates of custom generals to find errors. Tests cover the shipped ones.
 * @throws MeshError `general-invalid`
 */
async function validateCustomTemplates(
  dir: string,
  { templates, manifests, customisations }: LoadedGenerals,
): Promise<void> {
  const { tryLanguageHints, tryTemplates } = await import('../../roles/general/eval/try-templates.ts');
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
