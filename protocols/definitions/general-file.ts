import { JITLESS } from '../compiled-parser.ts';
import { findGeneralKind, GENERALS, resolveGeneralName } from '../generals.ts';
import { computeDigest } from '../ids.ts';
import { ManifestSchema } from '../manifest.ts';
import { parseSettings } from '../settings/document.ts';
import { findNearest } from '../settings/nearest.ts';
import { describeZodIssue } from '../zod-error.ts';
import { buildManifest, buildRoutes, isManual, listClusters } from './build-general.ts';
import { checkCombinations, checkKeys, checkTokenBudget } from './check-general.ts';
import {
  DEFINITION_YAML_BOUNDS,
  type DefinitionFile,
  type GeneralDefinition,
  type GeneralExtension,
} from './definitions.ts';
import { getStem } from './file-names.ts';
import { listProblems, type Mistake, mistakeIf, type Parsed, problemAt } from './file-problems.ts';
import { type MarkdownParts, splitFrontMatter } from './front-matter.ts';
import { FrontMatterSchema } from './general-schema.ts';

/** Whoever may apply must not be able to find two files with one digest. */
const DIGEST_DIGITS = 40;

const NO_INSTRUCTIONS = 'has no instructions: write what the general should do, below the front matter if there is one';

/** Returns the general that a `NAME.md` defines or extends. */
export function getGeneralName(file: string): string {
  return resolveGeneralName(getStem(file));
}

export function parseGeneralFile({ name: file, text }: DefinitionFile): Parsed<GeneralDefinition | GeneralExtension> {
  const { value: parts, problems } = splitFrontMatter(file, text);
  if (parts === undefined) return { problems };
  const name = getGeneralName(file);
  const parsed =
    findGeneralKind(name) === undefined ? parseGeneral(file, name, parts) : parseExtension(file, name, parts);
  if (parts.body !== '') return parsed;
  return { problems: [...(parsed.problems ?? []), problemAt(file, parts.bodyLine, NO_INSTRUCTIONS)] };
}

function parseGeneral(file: string, name: string, { frontMatter, body }: MarkdownParts): Parsed<GeneralDefinition> {
  if (frontMatter === undefined) return { problems: [problemAt(file, 1, describeMissingFrontMatter(name, body))] };
  const document = parseSettings(frontMatter, file, FrontMatterSchema, DEFINITION_YAML_BOUNDS);
  if (document.problems.length > 0) return { problems: document.problems };
  const toProblems = (mistakes: readonly Mistake[]) => listProblems(document, FrontMatterSchema, mistakes);
  const { data: settings } = FrontMatterSchema.safeParse(document.value, JITLESS);
  if (settings === undefined) return { problems: toProblems(checkKeys(document.value)) };
  const { data: manifest, error } = ManifestSchema.safeParse(buildManifest(name, settings), JITLESS);
  const mistakes = [...checkCombinations(name, settings), ...checkTokenBudget(settings, body)];
  // A manifest may do more than a file, so its fixes would mislead until these are corrected.
  const issues = mistakes.length > 0 ? [] : (error?.issues ?? []);
  const problems = toProblems([
    ...mistakes,
    ...issues.map((issue) => ({ path: issue.path, text: describeZodIssue(issue) })),
  ]);
  if (manifest === undefined || problems.length > 0) return { problems };
  const clusters = listClusters(settings);
  const routes = buildRoutes(name, settings);
  const digest = computeDigest([name, frontMatter, body], DIGEST_DIGITS);
  return {
    value: {
      file,
      manifest,
      digest,
      instructions: body,
      routes,
      repositories: settings.when.repositories,
      isManual: isManual(settings.when) || undefined,
      ...(clusters && { clusters }),
    },
  };
}

function describeMissingFrontMatter(name: string, body: string): string {
  if (/^[ \t]*when:/m.test(body))
    return 'does not start with front matter: put a line with only --- before and after the settings, at the top of the file';
  const builtIn = findNearest(
    name.replace(/-general$/, ''),
    GENERALS.map((general) => general.name.replace(/-general$/, '')),
  );
  const alternative =
    builtIn === undefined ? '' : `, or rename the file to ${builtIn}.md to extend that built-in general`;
  return `has no front matter: start the file with the three lines \`---\`, \`when: pull_request\` and \`---\`${alternative}`;
}

const ExtensionSchema = FrontMatterSchema.pick({ name: true, description: true });

function parseExtension(file: string, general: string, { frontMatter, body }: MarkdownParts): Parsed<GeneralExtension> {
  const document = parseSettings(frontMatter ?? '', file, ExtensionSchema, DEFINITION_YAML_BOUNDS);
  const { name, description: _, ...settings } = document.value;
  const text = `cannot be changed, because this file only adds instructions to the built-in ${general}: remove it, or rename the file to define a general of your own`;
  const problems = listProblems(document, ExtensionSchema, [
    ...Object.keys(settings).map((key) => ({ path: [key], text })),
    ...mistakeIf(typeof name === 'string' && resolveGeneralName(name) !== general, ['name'], text),
  ]);
  return problems.length > 0 ? { problems } : { value: { file, general, instructions: body } };
}
