import type { Plugin } from 'rolldown';

/** The part of a syntax tree that is looked at here. */
interface Node {
  readonly type?: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly callee?: { readonly object?: Node; readonly property?: Node };
  readonly arguments?: readonly Node[];
}

/** zod reads `shape` when a schema is first used, as it does for the result of `extend`. */
const HELPER = `
function lazyObject(rest, make) {
  return new z.ZodObject({
    type: 'object',
    ...rest,
    get shape() {
      const value = make();
      Object.defineProperty(this, 'shape', { value });
      return value;
    },
  });
}
`;

/** What zod's functions for objects add to the shape. */
const REST: Readonly<Record<string, string>> = { object: '{}', strictObject: '{ catchall: z.never() }' };

/**
 * Builds the fields of `z.object({ … })` when the schema is first used, not when its module is loaded. There are
 * thousands, and a command needs a few.
 */
export const lazySchemas: Plugin = {
  name: 'lazy-schemas',
  transform: {
    filter: { id: { include: /\.ts$/, exclude: /node_modules/ }, code: /\.(object|strictObject)\(/ },
    handler(source) {
      const calls = objectCallsIn(this.parse(source, { lang: 'ts' }));
      if (calls.length === 0) return null;
      const edits = calls.flatMap(({ start, end, callee, arguments: [shape] = [] }) => [
        { from: start, to: shape?.start ?? start, text: `lazyObject(${REST[callee?.property?.name ?? '']}, () => (` },
        { from: shape?.end ?? end, to: end, text: '))' },
      ]);
      let code = source;
      for (const { from, to, text } of edits.sort((a, b) => b.from - a.from)) {
        code = code.slice(0, from) + text + code.slice(to);
      }
      return code + HELPER;
    },
  },
};

/** Leaves out functions, in which a later moment could see other values. */
function objectCallsIn(tree: unknown): readonly Node[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const node = tree as Node;
  if (/Function|Class/.test(node.type ?? '')) return [];
  const { object, property } = node.callee ?? {};
  const isCall = object?.name === 'z' && Object.hasOwn(REST, property?.name ?? '') && node.arguments?.length === 1;
  const isLiteral = node.arguments?.[0]?.type === 'ObjectExpression';
  return [...(isCall && isLiteral ? [node] : []), ...Object.values(node).flatMap(objectCallsIn)];
}
