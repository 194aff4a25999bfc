import { asObject } from '../../../../../lib/json.ts';
import { findFoldersWith, isWithin, joinPath, listAncestors, type RepositoryFacts } from './facts.ts';
import { parseManifestFields } from './manifest-fields.ts';
import type { TestSuite } from './suite.ts';

interface Module {
  readonly folder: string;
  /** Undefined if nothing can require it. */
  readonly name: string | undefined;
  /** The tokens of its manifests, which include the names of its dependencies. */
  readonly words: ReadonlySet<string>;
}

interface Language {
  readonly manifest: RegExp;
  parseName(text: string): string | undefined;
  /** Returns the part of a manifest that names requirements. Default: all of it. */
  selectRequirements?(text: string): string;
}

const parseTomlName = (text: string) =>
  /^\[(?:package|project|tool\.poetry)\][\s\S]*?^name\s*=\s*["']([\w.-]+)/m.exec(text)?.[1];

const LANGUAGES: readonly Language[] = [
  {
    manifest: /^package\.json$/,
    parseName: (text) => String(parseManifestFields(text).name ?? '') || undefined,
    selectRequirements: (text) => listRequiredPackages(text).join(' '),
  },
  { manifest: /^go\.mod$/, parseName: (text) => /^module\s+"?([^\s"]+)/m.exec(text)?.[1] },
  { manifest: /^Cargo\.toml$/, parseName: parseTomlName },
  {
    manifest: /^(?:pyproject\.toml|setup\.(?:py|cfg)|requirements[^/]*\.txt)$/,
    parseName: (text) => parseTomlName(text) ?? /\bname\s*=\s*["']?([\w.-]+)/.exec(text)?.[1],
  },
  {
    manifest: /^pom\.xml$/,
    parseName: (text) => /<artifactId>([^<]+)/.exec(text.replace(/<parent>[\s\S]*?<\/parent>/, ''))?.[1],
  },
];

/** Returns the names of the packages that a package.json requires in any way. */
export function listRequiredPackages(text: string | undefined): string[] {
  const kinds = Object.entries(parseManifestFields(text)).filter(([name]) => /dependencies$/i.test(name));
  return kinds.flatMap(([, packages]) => Object.keys(asObject(packages)));
}

/** Adds to each suite the modules of the repository that it depends on. Errs on the side of too many. */
export function addDependencies(suites: readonly TestSuite[], facts: RepositoryFacts): readonly TestSuite[] {
  const languages = LANGUAGES.map((language) => listModules(language, facts));
  const goModules = [...findFoldersWith(facts, /^go\.mod$/).keys()];
  return suites.map((suite) => {
    const needs = languages.flatMap((modules) => findRequired(suite.folder, modules));
    // The modules of a Go workspace can import one another without requiring it.
    const root = listAncestors(suite.folder).find((folder) => facts.paths.includes(joinPath(folder, 'go.work')));
    const isMember = root !== undefined && goModules.includes(suite.folder);
    const mayNeed = isMember
      ? goModules.filter((folder) => folder !== suite.folder && isWithin(`${folder}/`, root))
      : [];
    return { ...suite, ...(needs.length > 0 && { needs }), ...(mayNeed.length > 0 && { mayNeed }) };
  });
}

function listModules({ manifest, parseName, selectRequirements }: Language, facts: RepositoryFacts): Module[] {
  return [...findFoldersWith(facts, manifest)].map(([folder, names]) => {
    const texts = names.map((name) => facts.text(joinPath(folder, name)) ?? '');
    const name = texts.map(parseName).find((each) => each !== undefined);
    const words = normalize(texts.map(selectRequirements ?? String).join(' ')).match(/[\w@./~-]+/g);
    return { folder, name: name === undefined ? undefined : normalize(name), words: new Set(words) };
  });
}

function normalize(text: string): string {
  return text.toLowerCase().replaceAll('_', '-');
}

/** Follows requirements through any number of modules. */
function findRequired(folder: string, modules: readonly Module[]): string[] {
  const reached = new Set(modules.filter((each) => each.folder === folder));
  for (const { words } of reached)
    for (const other of modules) if (other.name !== undefined && words.has(other.name)) reached.add(other);
  return [...reached].map((each) => each.folder).filter((each) => each !== folder);
}
