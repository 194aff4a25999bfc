import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { fileNameOf, joinPath, type RepositoryFacts } from '../../repository/testing/facts.ts';
import type { Checkout } from '../checkout.ts';
import type { TestTarget } from './narrowing.ts';

// https://doc.rust-lang.org/reference/conditional-compilation.html

const MAX_LINE_CHARS = 500;
const ITEM = /^(?:pub(?:\([\w: ]+\))? )?(?:async )?(?<kind>mod|fn) (?:r#)?(?<name>\w+)/;
const INNERMOST_PREDICATE = /\b(not|any|all)\(([^()]*)\)/g;

interface Item {
  readonly kind: string;
  readonly name: string;
  readonly attributes: string;
}

/** Returns the facts with the texts of a Rust file, of the files that may declare it as a module, and of lock files. */
export async function addModuleFiles(
  path: string,
  { facts, read }: Pick<Checkout, 'facts' | 'read'>,
): Promise<RepositoryFacts> {
  if (!path.endsWith('.rs')) return facts;
  const folders = listAncestors(folderOf(path));
  const locks = folders.map((folder) => joinPath(folder, 'Cargo.lock'));
  const texts = new Map<string, string | undefined>();
  for (const file of [path, ...folders.flatMap(listDeclaringFiles), ...locks]) texts.set(file, await read(file));
  return { ...facts, text: (file) => texts.get(file) ?? facts.text(file) };
}

/**
 * Returns the features without which a test is not compiled: those of its function, its file and its parent modules.
 * @param root the file with which the test's target starts
 */
export function listTestFeatures({ path, name, code }: TestTarget, root: string, facts: RepositoryFacts): string[] {
  const items = parseItems(code ?? facts.text(path));
  const test = items.find((item) => item.kind === 'fn' && item.name === name);
  const module = items
    .slice(0, test && items.indexOf(test))
    .findLast(({ kind, attributes }) => kind === 'mod' && /\btest\b/.test(attributes));
  const conditions = [test?.attributes, module?.attributes, readInnerAttributes(code)];
  for (let file: string | undefined = path; file !== undefined;) {
    conditions.push(readInnerAttributes(facts.text(file)));
    const declaration: ReturnType<typeof findDeclaration> =
      file === root ? undefined : findDeclaration(file, root, facts);
    conditions.push(declaration?.attributes);
    file = declaration?.file;
  }
  return parseFeatures(conditions.join(' '));
}

function listDeclaringFiles(folder: string): string[] {
  return [`${folder}.rs`, ...['mod.rs', 'lib.rs', 'main.rs'].map((name) => joinPath(folder, name))];
}

/** Returns the parent module. A macro may generate the declaration, which then has no attributes. */
function findDeclaration(path: string, root: string, facts: RepositoryFacts) {
  const module = fileNameOf(path) === 'mod.rs' ? folderOf(path) : path.replace(/\.rs$/, '');
  const folder = folderOf(module);
  const parents = [`${folder}.rs`, joinPath(folder, 'mod.rs')];
  const file = folder === folderOf(root) ? root : parents.find((each) => facts.text(each) !== undefined);
  if (file === undefined) return undefined;
  const item = parseItems(facts.text(file)).find(({ kind, name }) => kind === 'mod' && name === fileNameOf(module));
  return { file, attributes: item?.attributes };
}

function parseItems(text = ''): Item[] {
  const items: Item[] = [];
  let attributes = '';
  for (const line of splitAttributes(text)) {
    if (line.startsWith('#[')) attributes += line;
    if (/^(?:#|\/\/|$)/.test(line)) continue;
    const { kind, name } = ITEM.exec(line)?.groups ?? {};
    if (kind !== undefined && name !== undefined) items.push({ kind, name, attributes });
    attributes = '';
  }
  return items;
}

function readInnerAttributes(text = ''): string {
  return splitAttributes(text)
    .filter((line) => line.startsWith('#!['))
    .join('');
}

/** Returns trimmed lines, with each attribute on exactly one. */
function splitAttributes(text: string): string[] {
  return text
    .replaceAll(/^[ \t]*\/\/.*/gm, '')
    .replaceAll(/#!?\[[^\]]{0,500}\]/g, (attribute) => `\n${attribute.replaceAll(/\s+/g, ' ')}\n`)
    .split('\n')
    .map((line) => line.slice(0, MAX_LINE_CHARS).trim());
}

/** Returns features that satisfy the `cfg` attributes: none of a `not`, and the first alternative of an `any`. */
function parseFeatures(attributes: string): string[] {
  return [...attributes.matchAll(/\[cfg\(([^\]]*)\)\]/g)].flatMap(([, condition = '']) => {
    let [previous, rest] = ['', condition];
    while (rest !== previous) {
      previous = rest;
      rest = rest.replaceAll(INNERMOST_PREDICATE, (_, operator: string, operands: string) => {
        if (operator === 'all') return operands.replaceAll(',', ' ');
        return operator === 'not' || /(?:^|,) *test *(?:,|$)/.test(operands) ? '' : (operands.split(',')[0] ?? '');
      });
    }
    return [...rest.matchAll(/\bfeature *= *"([^"]+)"/g)].flatMap(([, feature]) => feature ?? []);
  });
}
