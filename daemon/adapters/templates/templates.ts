import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import Handlebars from 'handlebars';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import { type Manifest, ManifestSchema } from '#protocols/manifest.ts';
import { checkJson, parseJsonObject } from '#protocols/settings/json.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import { decodeText, NUL_PROBLEM } from '#protocols/settings/text.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import type { Templates } from '#roles/ports/templates.ts';
import { readLocalDefinitions } from '../../node/config/definition-files.ts';

/** The error message of Handlebars in strict mode for an unknown name, with its position. */
const UNKNOWN_NAME_ERROR = /^"(?<name>[^"]*)" not defined in .* - (?<line>\d+):(?<column>\d+)$/s;

/** Works in the source tree and in the bundle, because both have `templates/` at this relative path. */
const SHIPPED_DIR = fileURLToPath(new URL('../../../templates', import.meta.url));

export interface TemplateSources {
  /** Default: the shipped templates. */
  readonly dir?: string;
  /** Directory with a subdirectory for each custom general. Its files extend or override the shipped ones. */
  readonly own?: string;
  /** Directory with `docs/` and `code/`, such as a mounted ConfigMap. Its files override the shipped run templates. */
  readonly runs?: string;
}

export interface LoadedTemplates extends Templates {
  /** Relative paths without `.hbs`, e.g. `generals/code-review-general/system`. Partials are not listed. */
  readonly names: readonly string[];
  /** Keyed by directory, e.g. `generals/code-review-general`. */
  readonly manifests: ReadonlyMap<string, Manifest>;
  has(name: string): boolean;
}

/** A shipped or custom file. */
interface TemplateFile {
  /** Path below `templates/`, with `/` as the separator. */
  readonly file: string;
  readonly path: string;
  readonly isOwn: boolean;
}

/**
 * Reads every template, and compiles the custom ones eagerly, so that a broken one fails at startup and not at the
 * first event. The shipped ones are covered by tests and compiled lazily. Files in a directory that starts with `_` are
 * partials, which can be rendered alone too. Nothing is escaped: the templates are prompts, and the code that renders
 * them fences their data.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export function loadTemplates({ dir = SHIPPED_DIR, own, runs }: TemplateSources = {}): LoadedTemplates {
  const handlebars = createStrictHandlebars();
  const manifests = new Map<string, Manifest>();
  const rawManifests = new Map<string, Record<string, unknown>>();
  const templates = new Map<string, HandlebarsTemplateDelegate>();
  const texts = new Map<string, string>();
  const names = new Set<string>();
  const customFolders = new Set<string>();
  const added = [
    ...(own === undefined ? [] : listCustomGeneralFiles(own)),
    ...(runs === undefined ? [] : listCustomRunFiles(runs)),
  ];
  const ownFolders = new Set(added.map(({ file }) => posix.dirname(file)));
  for (const source of [...listShippedFiles(dir), ...added]) {
    const { file, path, isOwn } = source;
    const folder = posix.dirname(file);
    if (basename(file) === 'manifest.json') {
      const text = wrapTemplateError(source, () => readText(path));
      const json = { ...rawManifests.get(folder), ...wrapTemplateError(source, () => parseJsonObject(text)) };
      // A customised general may cover other files than the shipped one.
      if (!isOwn && ownFolders.has(folder)) {
        delete json.appliesTo;
        delete json.signals;
      }
      rawManifests.set(folder, json);
      manifests.set(
        folder,
        wrapTemplateError(source, () => checkManifest(checkJson(ManifestSchema, json, text), folder)),
      );
    }
    if (!file.endsWith('.hbs')) continue;
    const name = file.slice(0, -'.hbs'.length);
    const text = wrapTemplateError(source, () => readText(path));
    texts.set(name, text);
    if (isOwn) customFolders.add(folder);
    const make = () => wrapTemplateError(source, () => compile(handlebars, text, file));
    const template = path.startsWith(SHIPPED_DIR) ? compileLazily(make) : make();
    if (basename(folder).startsWith('_')) handlebars.registerPartial(name, template);
    else names.add(name);
    templates.set(name, template);
  }
  return {
    names: [...names],
    manifests,
    has: (name) => templates.has(name),
    isCustom: (folder) => customFolders.has(folder),
    hasOwnFiles: (folder) => ownFolders.has(folder),
    render: (name, context) => {
      const template = templates.get(name);
      if (template === undefined)
        throw new MeshError(
          'template-failed',
          { template: name, problem: 'the template does not exist' },
          { fix: 'Create the template, or correct its name. docs/generals.md lists the files of a general.' },
        );
      const fullContext = { manifest: manifests.get(dirname(name)), ...context };
      try {
        return template(fullContext);
      } catch (error) {
        const problem = describeUnknownName(errorMessage(error), texts.get(name) ?? '', fullContext);
        throw new MeshError('template-failed', { template: name, problem }, { cause: error });
      }
    },
  };
}

/** Returns a digest of the shipped and custom files whose paths, such as `generals/_fix/user.hbs`, are selected. */
export function digestTemplates(own: string | undefined, isSelected: (file: string) => boolean): string {
  const files = [...listShippedFiles(SHIPPED_DIR), ...(own === undefined ? [] : listCustomGeneralFiles(own))];
  const selected = files.filter(({ file }) => /\.(?:hbs|json|mjs)$/.test(file) && isSelected(file));
  const markdown = readLocalDefinitions(own).files.filter(({ name }) => isSelected(`generals/${name}`));
  return computeDigest([
    ...selected.flatMap(({ file, path }) => [file, readText(path)]),
    ...markdown.flatMap(({ name, text }) => [name, text]),
  ]);
}

/**
 * Creates a Handlebars instance that fails on every missing value. Strict mode checks `{{x}}` but not the arguments of
 * helpers, so the helpers here check them. `{{json x}}` is for JSON files.
 */
function createStrictHandlebars(): typeof Handlebars {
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

/** Compiles a template immediately. `Handlebars.compile` defers that until the first render. */
function compile(handlebars: typeof Handlebars, source: string, filename: string): HandlebarsTemplateDelegate {
  const code = handlebars.precompile(source, {
    strict: true,
    noEscape: true,
    knownHelpersOnly: true,
    knownHelpers: { json: true },
  });
  return handlebars.template(new Script(`(${String(code)})`, { filename }).runInThisContext());
}

function compileLazily(make: () => HandlebarsTemplateDelegate): HandlebarsTemplateDelegate {
  let compiled: HandlebarsTemplateDelegate | undefined;
  return (context, options) => {
    compiled ??= make();
    return compiled(context, options);
  };
}

function readText(path: string): string {
  const text = decodeText(readFileSync(path));
  if (text.includes('\0')) throw new TypeError(`it ${NUL_PROBLEM}`);
  return text;
}

function checkManifest(manifest: Manifest, folder: string): Manifest {
  if (manifest.name !== basename(folder)) {
    throw new TypeError(`the name ${manifest.name} does not match the directory name ${basename(folder)}`);
  }
  // A brief names the digest of one file, which a directory does not have.
  if (isProposalOutput(manifest.output))
    throw new TypeError(
      `the output ${manifest.output} requires a general in one Markdown file: create it with \`mindmesh generals new NAME.md\``,
    );
  return manifest;
}

function wrapTemplateError<T>({ path, isOwn }: TemplateFile, make: () => T): T {
  try {
    return make();
  } catch (error) {
    const problem = errorMessage(error);
    if (isOwn) throw new MeshError('general-invalid', { file: path, problem }, { cause: error });
    throw new MeshError('template-failed', { template: path, problem }, { cause: error });
  }
}

function listShippedFiles(dir: string): TemplateFile[] {
  const root = { file: dir, path: dir, isOwn: false };
  return wrapTemplateError(root, () => listFilesRecursively(dir)).map((file) => ({
    file,
    path: join(dir, file),
    isOwn: false,
  }));
}

/** Lists the files of custom generals: `billing-general/system.hbs` becomes `generals/billing-general/system.hbs`. */
function listCustomGeneralFiles(dir: string): TemplateFile[] {
  const root = { file: dir, path: dir, isOwn: true };
  const files = wrapTemplateError(root, () => listFilesRecursively(dir)).filter((file) => file.includes('/'));
  return files.map((file) => ({ file: `generals/${file}`, path: join(dir, file), isOwn: true }));
}

/**
 * Lists the custom templates of runs: `code/CLAUDE.md.hbs` becomes `code-run/CLAUDE.md.hbs`. Skips the `..` directories in
 * which Kubernetes keeps the versions of a mounted ConfigMap.
 */
function listCustomRunFiles(dir: string): TemplateFile[] {
  const root = { file: dir, path: dir, isOwn: false };
  const files = wrapTemplateError(root, () => listFilesRecursively(dir)).filter((file) =>
    /^(docs|code)\/[^./]/.test(file),
  );
  return files.map((file) => ({ file: file.replace('/', '-run/'), path: join(dir, file), isOwn: false }));
}

function listFilesRecursively(dir: string): string[] {
  const files = readdirSync(dir, { recursive: true, encoding: 'utf8' });
  return files.map((file) => file.replaceAll(sep, '/')).sort();
}

/** Names the unknown variable of a template, suggests a similar one, and explains how to escape braces. */
function describeUnknownName(message: string, source: string, context: Readonly<Record<string, unknown>>): string {
  const { name = '', line = '', column = '' } = UNKNOWN_NAME_ERROR.exec(message)?.groups ?? {};
  if (name === '') return message;
  const rest = source.split('\n')[Number(line) - 1]?.slice(Number(column)) ?? '';
  const path = /^[\w.@/-]+/.exec(rest)?.[0] ?? name;
  const known = listContextNames(context);
  const guess = findNearest(path, known);
  const hint =
    guess === undefined ? `available variables: ${Object.keys(context).join(', ')}` : `did you mean {{${guess}}}`;
  return `line ${line} uses the unknown variable {{${path}}}; ${hint}. Write literal braces as \\{{`;
}

/** Returns names like `node` and `node.org`. */
function listContextNames(context: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(context).flatMap(([name, value]) => {
    const children = typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.keys(value) : [];
    return [name, ...children.map((each) => `${name}.${each}`)];
  });
}
