import { type ESTree, parseSync, Visitor } from 'rolldown/utils';

/** What the layers check needs to know of a file. */
export interface SourceFile {
  /** Path from the repository's root, with `/`. */
  readonly file: string;
  readonly imports: readonly Import[];
  /** Ambient clocks, timers and random sources that the file uses, such as `Date.now`. */
  readonly ambient: readonly Snippet[];
  /** Strings, regular expressions, and the fixed parts of templates. */
  readonly literals: readonly Snippet[];
}

interface Import {
  /** The text between the quotes; undefined if it is computed at run time. */
  readonly specifier: string | undefined;
  /** The exports that it takes; undefined if it can reach all of them. */
  readonly names?: readonly string[];
  readonly line: number;
}

interface Snippet {
  readonly text: string;
  readonly line: number;
}

const AMBIENT_MEMBERS = new Set([
  'Date.now',
  'Math.random',
  'performance.now',
  'performance.timeOrigin',
  'process.hrtime',
  'process.nextTick',
  'AbortSignal.timeout',
]);
/** Not ambient as members: a port may have a `setTimeout`. */
const AMBIENT_GLOBALS = new Set(['setTimeout', 'setInterval', 'setImmediate', 'globalThis']);
/** Functions of node:crypto, imported or as members. */
const RANDOM_SOURCE = /^(random(Bytes|Fill|FillSync|Int|UUID)|getRandomValues)$/;

/** @throws Error on a syntax error */
export function readSource(file: string, text: string): SourceFile {
  const { program, errors } = parseSync(file, text);
  if (errors[0] !== undefined) throw new Error(`${file}: ${errors[0].message}`);
  const lineStarts = [...text.matchAll(/^/gm)].map(({ index }) => index);
  const lineOf = ({ start }: ESTree.Node) => lineStarts.findLastIndex((index) => index <= start) + 1;
  const imports: Import[] = [];
  const literals: Snippet[] = [];
  // By offset, because `import { a }` has two nodes for one name.
  const ambient = new Map<number, Snippet>();
  const members = new Set<ESTree.Node>();

  const addImport = (node: ESTree.Node, source: ESTree.Node | null | undefined) => {
    if (source) imports.push({ specifier: readConstant(source), names: listNames(node), line: lineOf(node) });
  };
  const addAmbient = (node: ESTree.Node, name: string) => ambient.set(node.start, { text: name, line: lineOf(node) });
  const visitImport = (node: ESTree.Node & { readonly source: ESTree.Node | null }) => addImport(node, node.source);
  const visitCall = (node: ESTree.CallExpression | ESTree.NewExpression) => {
    const callee = readName(node.callee);
    if (callee === 'require' || callee.endsWith('getBuiltinModule')) addImport(node, node.arguments[0]);
    if (callee === 'Date' && node.arguments.length === 0) addAmbient(node, 'Date()');
  };

  new Visitor({
    ImportDeclaration: visitImport,
    ImportExpression: visitImport,
    TSImportType: visitImport,
    ExportNamedDeclaration: visitImport,
    ExportAllDeclaration: visitImport,
    TSExternalModuleReference: (node) => addImport(node, node.expression),
    CallExpression: visitCall,
    NewExpression: visitCall,
    MemberExpression(node) {
      if (!node.computed) members.add(node.property);
      if (AMBIENT_MEMBERS.has(readName(node))) addAmbient(node, readName(node));
    },
    Identifier(node) {
      const { name } = node;
      if (RANDOM_SOURCE.test(name) || (AMBIENT_GLOBALS.has(name) && !members.has(node))) addAmbient(node, name);
    },
    Literal(node) {
      const literal = 'regex' in node ? node.regex.pattern : node.value;
      if (typeof literal === 'string') literals.push({ text: literal, line: lineOf(node) });
    },
    TemplateElement: (node) => void literals.push({ text: node.value.raw, line: lineOf(node) }),
  }).visit(program);
  return { file, imports, ambient: [...ambient.values()], literals };
}

function listNames(node: ESTree.Node): string[] | undefined {
  if (node.type !== 'ImportDeclaration' && node.type !== 'ExportNamedDeclaration') return undefined;
  if (node.specifiers.some(({ type }) => type === 'ImportNamespaceSpecifier')) return undefined;
  return node.specifiers
    .map((each) => (each.type === 'ImportSpecifier' ? each.imported : each.local))
    .map((name) => readConstant(name) ?? readName(name));
}

/** Returns the value of a string, or of a template without placeholders. */
function readConstant(node: ESTree.Node): string | undefined {
  if (node.type === 'TemplateLiteral' && node.expressions.length === 0) return node.quasis[0]?.value.raw;
  return node.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}

/** Returns `a` or `a.b`; empty for any other expression. */
function readName(node: ESTree.Node): string {
  if (node.type === 'Identifier') return node.name;
  return node.type === 'MemberExpression' ? `${readName(node.object)}.${readName(node.property)}` : '';
}
