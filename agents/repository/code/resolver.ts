import { detectLanguage, type Language, type Owner } from './definitions.ts';
import { type Imports, parseImports } from './imports.ts';
import { describeModule, FIT, isNamedAfter, type Module, mayReexport, measureFit, toDirectory } from './modules.ts';
import { listConstants, listNesting } from './ruby-namespaces.ts';

/** Whether a name in some line means a definition; the most likely first. */
export const VERDICTS = ['sure', 'possible', 'unlikely', 'other'] as const;
export type Verdict = (typeof VERDICTS)[number];

export interface Target {
  readonly name: string;
  readonly path: string;
  readonly language: Language;
  /** Absent at the top level. */
  readonly owner?: Owner;
  /** In Ruby, the modules and classes around it. */
  readonly namespace?: string;
  /** The other files that define the name. */
  readonly namesakes: readonly string[];
}

/** What precedes a name: `rules` and `.` in `rules.Parse`. The word is empty after an expression. */
export interface Qualifier {
  readonly word: string;
  readonly operator: string;
  /** The namespaces before the word: `A::` in `A::B.run`. */
  readonly prefix: string;
}

export interface Reference {
  readonly path: string;
  /** Of its line. */
  readonly index: number;
  readonly qualifier?: Qualifier;
}

const QUALIFIER = /((?:\w*::)*)(\w*)(?:\(\))?[?!&]?((?<!\.)\.|::|->)$/;
const MAX_QUALIFIER_CHARS = 80;
const SELF = /^(?:this|self|Self|cls|super|static|parent|base)$/;
/** Methods of the collections, strings, streams and promises of standard libraries. */
const COMMON_METHOD =
  /^(?:append|extend|insert|push|pop|shift|remove|delete|clear|copy|clone|update|merge|setdefault|keys|values|items|entries|contains|includes|find|filter|reduce|each|foreach|sort|reverse|slice|concat|join|split|replace|trim|strip|match|format|parse|encode|decode|read|write|flush|open|send|emit|start|stop|wait|lock|unlock|load|save|reset|size|length|count|first|last|isempty|is_empty|then|catch|resolve|reject|build|create|exec|execute|log|info|warn|debug|print|get|set|add|put|run|map|has|len|next|call|apply|close|new|string|error)$/i;

/** @param before the line up to the name */
export function parseQualifier(before: string): Qualifier | undefined {
  const [, prefix = '', word, operator] = QUALIFIER.exec(before.slice(-MAX_QUALIFIER_CHARS)) ?? [];
  return word === undefined || operator === undefined ? undefined : { word, operator, prefix };
}

export function isSelf(qualifier: Qualifier | undefined): boolean {
  return SELF.test(qualifier?.word ?? '');
}

/** Whether a name has several words, so that a library is unlikely to have it too. */
export function isCompound(name: string): boolean {
  return splitWords(name).length > 1 && !COMMON_METHOD.test(name);
}

/** Judges by qualifiers and imports which definition a name means. Types are unknown, so methods are often `possible`. */
export class Resolver {
  readonly #texts: ReadonlyMap<string, string>;
  readonly #imports = new Map<string, Imports>();
  readonly #modules = new Map<string, Module>();
  readonly #lines = new Map<string, readonly string[]>();
  readonly #constants = new Map<string, readonly string[]>();
  readonly #searches = new Map<string, boolean>();

  /** @param texts by path: the files of references and targets, and the manifests of their packages */
  constructor(texts: ReadonlyMap<string, string>) {
    this.#texts = texts;
  }

  judge(reference: Reference, target: Target): Verdict {
    const { path, qualifier } = reference;
    if (detectLanguage(path) !== target.language) return 'other';
    if (target.language.family === 'go') {
      const isHidden = !/^\p{Lu}/u.test(target.name) && toDirectory(path) !== toDirectory(target.path);
      if (isHidden) return 'other';
      if (target.owner === undefined) return this.#judgeInGo(path, qualifier, target);
    }
    const byNamespace = this.#judgeInRuby(reference, target);
    if (byNamespace !== undefined) return byNamespace;
    if (qualifier === undefined) return this.#judgeBare(path, target);
    return target.owner === undefined
      ? this.#judgeQualified(path, qualifier, target)
      : this.#judgeMember(path, qualifier, target, target.owner);
  }

  /** Whether a file names the owner of a member, as a subclass does. */
  namesOwner(path: string, { owner }: Target): boolean {
    return owner !== undefined && owner.name !== '' && this.#contains(path, `\\b${RegExp.escape(owner.name)}\\b`);
  }

  #judgeInGo(path: string, qualifier: Qualifier | undefined, target: Target): Verdict {
    const { sources, wildcards } = this.#listImports(path, target);
    const leadsThere = (source: string) => this.#judgeSource(source, path, target) === 'sure';
    if (qualifier === undefined)
      return toDirectory(path) === toDirectory(target.path) || wildcards.some(leadsThere) ? 'sure' : 'other';
    const source = sources.get(qualifier.word);
    if (source !== undefined) return leadsThere(source) ? 'sure' : 'other';
    // The name of a package may differ from that of its directory.
    const isPackage = /^package (\w+)/m.exec(this.#read(target.path))?.[1] === qualifier.word;
    return isPackage && [...sources.values()].some(leadsThere) ? 'sure' : 'other';
  }

  /** Looks up a constant, or the class before a method. Returns undefined if namespaces do not decide. */
  #judgeInRuby({ path, index, qualifier }: Reference, target: Target): Verdict | undefined {
    const { namespace, language, namesakes } = target;
    const { prefix = '', word = '', operator = '' } = qualifier ?? {};
    const isConstant = /^[A-Z]/.test(target.name);
    if (namespace === undefined || !(isConstant || word === target.owner?.name)) return undefined;
    const [name, written, full] = isConstant
      ? [target.name, prefix + word + operator + target.name, namespace + target.name]
      : [word, prefix + word, namespace.slice(0, -2)];
    if (!/^(?:::)?[A-Z][\w:]*$/.test(written)) return undefined;
    const readLines = (file: string) => this.#lines.getOrInsertComputed(file, () => this.#read(file).split('\n'));
    const others = namesakes.flatMap((file) =>
      this.#constants.getOrInsertComputed(`${name} ${file}`, () => listConstants(readLines(file), name, language)),
    );
    const candidates = written.startsWith('::')
      ? [written.slice(2)]
      : (listNesting(readLines(path), index, language) ?? ['']).map((each) => each + written);
    const meant = candidates.find((each) => each === full || others.includes(each));
    if (meant === full) return 'sure';
    // An included module or a superclass may supply the rest of the name.
    const [, parent] = /(\w+)::$/.exec(full.endsWith(written) ? full.slice(0, -written.length) : '') ?? [];
    const mayInherit =
      parent !== undefined && this.#contains(path, `(?:<|include|extend|prepend) [\\w:]*\\b${parent}\\b(?!:)`);
    if (mayInherit) return 'possible';
    if (meant !== undefined || full === name) return isConstant ? 'other' : 'unlikely';
    // Values are often read through a subclass.
    if (!/[a-z]/.test(name)) return undefined;
    return parent === undefined ? 'unlikely' : judgeByName(target);
  }

  #judgeBare(path: string, target: Target): Verdict {
    const { name, owner, language } = target;
    const { sources, wildcards } = this.#listImports(path, target);
    const source = sources.get(name);
    const hasImplicitSelf = language.family === 'other';
    if (owner?.isType && !hasImplicitSelf) return source === undefined ? judgeByName(target) : 'other';
    if (path === target.path) return 'sure';
    if (source !== undefined) return this.#judgeSource(source, path, target);
    if (wildcards.some((each) => this.#judgeSource(each, path, target) === 'sure')) return 'sure';
    if (owner !== undefined && hasImplicitSelf) return this.#judgeInherited(path, target);
    // These languages, and scripts, see the names of other files without an import.
    const needsNoImport = hasImplicitSelf || (sources.size === 0 && owner === undefined);
    return needsNoImport || wildcards.length > 0 ? 'possible' : judgeByName(target);
  }

  #judgeQualified(path: string, { word, operator }: Qualifier, target: Target): Verdict {
    const source = this.#listImports(path, target).sources.get(word);
    if (source !== undefined) return this.#judgeSource(source, path, target);
    if (isNamedAfter(target.path, word) || this.#declaresNamespace(target.path, word)) return 'sure';
    if (target.namesakes.some((each) => isNamedAfter(each, word))) return 'other';
    if (/^(?:exports|crate|super)$/.test(word) || (operator === '::' && /^(?:self)?$/.test(word))) return 'possible';
    // Kotlin, Swift and others call extension functions like methods.
    const mayExtend = target.language.family === 'other' && !COMMON_METHOD.test(target.name);
    if (operator === '::' || /^[A-Z]/.test(word)) return 'unlikely';
    return mayExtend ? 'possible' : SELF.test(word) ? 'unlikely' : judgeByName(target);
  }

  #judgeMember(path: string, { word, operator }: Qualifier, target: Target, owner: Owner): Verdict {
    if (SELF.test(word)) return path === target.path ? 'sure' : this.#judgeInherited(path, target);
    const source = this.#listImports(path, target).sources.get(word);
    const imported = source === undefined ? undefined : this.#judgeSource(source, path, target);
    // A variable of Go often hides the package of the same name.
    if (imported === 'other' && target.language.family !== 'go') return 'other';
    if (
      !isNamedAfter(target.path, word) &&
      word !== owner.name &&
      target.namesakes.some((each) => isNamedAfter(each, word))
    )
      return 'unlikely';
    if (this.#isInstance(path, word, target, owner)) return 'sure';
    if (imported === 'sure') return 'possible';
    // In Go, a capital letter marks an exported field.
    const isClass = target.language.family !== 'go' && /^[A-Z]/.test(word);
    const isVariable = imported === undefined && operator !== '::' && !isClass;
    if (COMMON_METHOD.test(target.name)) return isVariable && this.#dependsOn(path, target) ? 'possible' : 'unlikely';
    if (imported !== undefined) return target.language.family === 'go' ? judgeByName(target) : 'possible';
    // Another class inherits the member at best, and Rust has no inheritance.
    if (operator === '::' && (target.language.family === 'rust' || word === 'std')) return 'unlikely';
    return isClass && target.namesakes.length > 0 ? 'unlikely' : 'possible';
  }

  #judgeInherited(path: string, target: Target): Verdict {
    if (this.namesOwner(path, target)) return 'sure';
    return target.namesakes.includes(path) || COMMON_METHOD.test(target.name) ? 'unlikely' : 'possible';
  }

  #judgeSource(source: string, from: string, target: Target): Verdict {
    const { path, language, namesakes } = target;
    const measure = (each: string) => measureFit(source, from, this.#describe(each, language), language);
    const fit = measure(path);
    if (namesakes.some((each) => measure(each) > fit)) return 'other';
    if (fit > FIT.none) return 'sure';
    return mayReexport(source, this.#describe(path, language), language) ? 'possible' : 'other';
  }

  /** Whether another file names the owner of a member, or imports the very file of the member. */
  #dependsOn(path: string, target: Target): boolean {
    if (path === target.path) return false;
    const module = this.#describe(target.path, target.language);
    const isExact = (source: string) => measureFit(source, path, module, target.language) === FIT.exact;
    return this.namesOwner(path, target) || this.#listImports(path, target).sources.values().some(isExact);
  }

  /** Whether a variable is named after the owner or its file, or is declared with the owner, as in `c = new Cart()`. */
  #isInstance(path: string, word: string, target: Target, { name }: Owner): boolean {
    if (word === '' || name === '') return false;
    const last = splitWords(word).at(-1) ?? '';
    if (splitWords(name).at(-1) === last || isNamedAfter(target.path, last) || isNamedAfter(target.path, word))
      return true;
    const [variable, type] = [RegExp.escape(word), RegExp.escape(name)];
    const declaration = `\\b${variable}\\b[ :=*&(]+(?:new |mut |\\w+\\.)?(?:New)?${type}\\b|\\b${type}[ *&$]+${variable}\\b`;
    return this.#contains(path, declaration);
  }

  #declaresNamespace(path: string, word: string): boolean {
    const declaration = `\\b(?:namespace|mod|module|package) [\\w.:]*\\b${RegExp.escape(word)}\\b`;
    return word !== '' && this.#contains(path, declaration);
  }

  #contains(path: string, pattern: string): boolean {
    return this.#searches.getOrInsertComputed(`${path}\n${pattern}`, () => new RegExp(pattern).test(this.#read(path)));
  }

  #listImports(path: string, { language }: Target): Imports {
    return this.#imports.getOrInsertComputed(path, () => parseImports(this.#read(path), language));
  }

  #describe(path: string, language: Language): Module {
    return this.#modules.getOrInsertComputed(path, () => describeModule(path, language, this.#texts));
  }

  #read(path: string): string {
    return this.#texts.get(path) ?? '';
  }
}

/** Nothing connects the line with the definition, but a distinctive name may have been injected or passed on. */
function judgeByName({ name, namesakes }: Target): Verdict {
  return isCompound(name) && namesakes.length === 0 ? 'possible' : 'unlikely';
}

function splitWords(name: string): string[] {
  return (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z\d]+/g) ?? []).map((word) => word.toLowerCase());
}
