import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import Handlebars from 'handlebars';
import { MeshError, messageOf } from '../../protocols/errors.ts';
import { type Manifest, ManifestSchema } from '../../protocols/manifest.ts';
import { checkJson, parseJsonObject } from '../../protocols/settings/json.ts';
import { decodeText } from '../../protocols/settings/text.ts';
import type { Templates } from '../../roles/ports/templates.ts';
import { describeUnknownName } from './misses.ts';

/** Works in the source tree and in the bundle, because both have `templates/` at this relative path. */
const SHIPPED = fileURLToPath(new URL('../../templates', import.meta.url));

export interface TemplateSources {
  /** Default: the shipped templates. */
  readonly dir?: string | undefined;
  /** Folder with one folder for each custom general. They add to the shipped ones and override them file by file. */
  readonly own?: string | undefined;
  /**
   * Folder with `docs/` and `code/`, such as a mounted ConfigMap. Overrides the shipped templates of runs file by file.
   */
  readonly runs?: string | undefined;
}

export interface LoadedTemplates extends Templates {
  /** Paths below the folder, without `.hbs`, e.g. `generals/code-review-general/system`. */
  readonly names: readonly string[];
  /** By folder, e.g. `generals/code-review-general`. */
  readonly manifests: ReadonlyMap<string, Manifest>;
  has(name: string): boolean;
}

/** A shipped or custom file. */
interface Source {
  /** Path below `templates/`, with `/` between folders. */
  readonly file: string;
  readonly path: string;
  readonly isOwn: boolean;
}

/**
 * Reads every template, and compiles those that people wrote, so that a broken one fails the start and not the first
 * event. Tests do so for the shipped ones, which are compiled when they are first used. Files in a folder that begins
 * with `_` are partials. Nothing is escaped: the templates are prompts, and the code that renders them
 * fences their data.
 *
 * @throws MeshError `template-failed`, `general-invalid`
 */
export function loadTemplates({ dir = SHIPPED, own, runs }: TemplateSources = {}): LoadedTemplates {
  const handlebars = strictHandlebars();
  const manifests = new Map<string, Manifest>();
  const written = new Map<string, object>();
  const templates = new Map<string, HandlebarsTemplateDelegate>();
  const texts = new Map<string, string>();
  const added = [...(own === undefined ? [] : ownSources(own)), ...(runs === undefined ? [] : runSources(runs))];
  for (const source of [...sourcesIn(dir), ...added]) {
    const { file, path } = source;
    const folder = posix.dirname(file);
    if (basename(file) === 'manifest.json') {
      const text = attempt(source, () => textOf(path));
      const json = { ...written.get(folder), ...attempt(source, () => parseJsonObject(text)) };
      written.set(folder, json);
      manifests.set(
        folder,
        attempt(source, () => manifestOf(checkJson(ManifestSchema, json, text), folder)),
      );
    }
    if (!file.endsWith('.hbs')) continue;
    const name = file.slice(0, -'.hbs'.length);
    const text = attempt(source, () => textOf(path));
    texts.set(name, text);
    const make = () => attempt(source, () => compile(handlebars, text, file));
    const template = path.startsWith(SHIPPED) ? atFirstUse(make) : make();
    if (basename(folder).startsWith('_')) handlebars.registerPartial(name, template);
    else templates.set(name, template);
  }
  return {
    names: [...templates.keys()],
    manifests,
    has: (name) => templates.has(name),
    render: (name, context) => {
      const template = templates.get(name);
      if (template === undefined)
        throw new MeshError('template-failed', { template: name, problem: 'there is no such template' });
      const known = { manifest: manifests.get(dirname(name)), ...context };
      try {
        return template(known);
      } catch (error) {
        const problem = describeUnknownName(messageOf(error), texts.get(name) ?? '', known);
        throw new MeshError('template-failed', { template: name, problem }, { cause: error });
      }
    },
  };
}

/**
 * Creates a handlebars that fails on every missing value. Its strict mode checks `{{x}}` but not the arguments of
 * helpers, so the helpers here check them. `{{json x}}` is for JSON files.
 */
function strictHandlebars(): typeof Handlebars {
  const handlebars = Handlebars.create();
  for (const helper of ['if', 'unless', 'each', 'with']) {
    const original = handlebars.helpers[helper];
    handlebars.registerHelper(helper, function (this: unknown, value: unknown, options: Handlebars.HelperOptions) {
      if (value === undefined) throw new TypeError(`{{#${helper}}} needs a value that is not in the context`);
      return original?.call(this, value, options);
    });
  }
  handlebars.registerHelper('json', (value: unknown) => {
    if (value === undefined) throw new TypeError('{{json}} needs a value that is not in the context');
    return JSON.stringify(value);
  });
  return handlebars;
}

/**
 * Compiles a template to JavaScript immediately. The `compile` of handlebars would do so only at the first rendering.
 */
function compile(handlebars: typeof Handlebars, source: string, filename: string): HandlebarsTemplateDelegate {
  const code = handlebars.precompile(source, {
    strict: true,
    noEscape: true,
    knownHelpersOnly: true,
    knownHelpers: { json: true },
  });
  return handlebars.template(new Script(`(${String(code)})`, { filename }).runInThisContext());
}

function atFirstUse(make: () => HandlebarsTemplateDelegate): HandlebarsTemplateDelegate {
  let made: HandlebarsTemplateDelegate | undefined;
  return (context, options) => {
    made ??= make();
    return made(context, options);
  };
}

/** Reads a text in any encoding that editors use. */
function textOf(path: string): string {
  return decodeText(readFileSync(path));
}

function manifestOf(manifest: Manifest, folder: string): Manifest {
  if (manifest.name !== basename(folder)) {
    throw new TypeError(`its name is ${manifest.name}, but its folder is ${basename(folder)}`);
  }
  return manifest;
}

function attempt<T>({ path, isOwn }: Source, make: () => T): T {
  try {
    return make();
  } catch (error) {
    const problem = messageOf(error);
    if (isOwn) throw new MeshError('general-invalid', { file: path, problem }, { cause: error });
    throw new MeshError('template-failed', { template: path, problem }, { cause: error });
  }
}

function sourcesIn(dir: string): Source[] {
  const whole = { file: dir, path: dir, isOwn: false };
  return attempt(whole, () => filesBelow(dir)).map((file) => ({ file, path: join(dir, file), isOwn: false }));
}

/** Lists the files of custom generals: `billing-general/system.hbs` becomes `generals/billing-general/system.hbs`. */
function ownSources(dir: string): Source[] {
  const whole = { file: dir, path: dir, isOwn: true };
  const files = attempt(whole, () => filesBelow(dir)).filter((file) => file.includes('/'));
  return files.map((file) => ({ file: `generals/${file}`, path: join(dir, file), isOwn: true }));
}

/**
 * Lists the custom templates of runs: `code/CLAUDE.md.hbs` becomes `code-run/CLAUDE.md.hbs`. Skips the `..` folders in
 * which Kubernetes keeps the versions of a mounted ConfigMap.
 */
function runSources(dir: string): Source[] {
  const whole = { file: dir, path: dir, isOwn: false };
  const files = attempt(whole, () => filesBelow(dir)).filter((file) => /^(docs|code)\/[^./]/.test(file));
  return files.map((file) => ({ file: file.replace('/', '-run/'), path: join(dir, file), isOwn: false }));
}

function filesBelow(dir: string): string[] {
  const files = readdirSync(dir, { recursive: true, encoding: 'utf8' });
  return files.map((file) => file.replaceAll(sep, '/')).sort();
}
