import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type LoadedTemplates, loadTemplates } from './templates.ts';

/**
 * Returns the templates of runs, overridden by the `docs/` and `code/` directories in `own`, if given.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export type RunTemplatesProvider = (own: string | undefined) => LoadedTemplates;

/**
 * Provides the current templates of runs, so that a change needs no restart. Compiling them takes longer than
 * everything else that starts a run, so they are cached until a file changes.
 */
export function createRunTemplatesProvider(): RunTemplatesProvider {
  let cached: { readonly stamp: string; readonly templates: LoadedTemplates } | undefined;
  return (own) => {
    const stamp = own === undefined ? '' : computeDirStamp(own);
    if (cached?.stamp !== stamp) cached = { stamp, templates: loadTemplates({ runs: own }) };
    return cached.templates;
  };
}

function computeDirStamp(dir: string): string {
  // `loadTemplates` reports a missing directory.
  const names = existsSync(dir) ? readdirSync(dir, { recursive: true, encoding: 'utf8' }) : [];
  return [dir, ...names.map((name) => `${name} ${statSync(join(dir, name)).mtimeMs}`)].join('\n');
}
