import { type Definitions, getCommand } from '#protocols/definitions/definitions.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { Customisation } from '#roles/ports/templates.ts';

/** The part of a general that Markdown files define, by the name of the general. */
interface GeneralSources {
  readonly manifests: ReadonlyMap<string, Manifest>;
  readonly customisations: ReadonlyMap<string, Customisation>;
}

/**
 * Adds Markdown files to the loaded generals. A file replaces an earlier one of its name. An extension leaves the
 * manifest, templates and module of its general as they are.
 */
export function withDefinitions<T extends GeneralSources>(
  loaded: T,
  { generals, extensions }: Pick<Definitions, 'generals' | 'extensions'>,
): T {
  const manifests = new Map(loaded.manifests);
  const customisations = new Map(loaded.customisations);
  for (const { manifest, instructions, digest, routes } of generals) {
    manifests.set(manifest.name, manifest);
    customisations.set(manifest.name, { instructions, digest, command: getCommand({ routes }) });
  }
  for (const { general, instructions } of extensions) {
    customisations.set(general, { ...customisations.get(general), instructions });
  }
  return { ...loaded, manifests, customisations };
}

/** Whether a Markdown file defines the general, rather than extending a built-in one. */
export function isMarkdownGeneral(name: string, { customisations }: Partial<GeneralSources>): boolean {
  return findGeneralKind(name) === undefined && customisations?.get(name)?.instructions !== undefined;
}
