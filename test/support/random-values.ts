// Values files in the notations that people use, with what Helm reads in them, and an edit for each.
import { isObject } from '#lib/json.ts';
import { seeded } from '../fakes/manual-runtime.ts';
import { pick, type Random } from './json-schema/instances.ts';

// biome-ignore format: a table
const SCALARS: readonly (readonly [written: string, value: unknown])[] = [
  ['word', 'word'], ['two words', 'two words'], ['größe', 'größe'], ['"#ops"', '#ops'], ["'it''s'", "it's"], ['""', ''],
  ['on', true], ['No', false], ['y', true], ['oN', 'oN'], ["'off'", 'off'], ['~', null], ['!!str 01', '01'],
  ['01', 1], ['010', 8], ['09', 9], ['0o17', 15], ['0X1f', 31], ['-0b11', -3], ['1_000', 1000], ['+1.10', 1.1], ['.5', 0.5],
  ['1e3', 1000], ['1e999', '1e999'], ['_1', '_1'], ['1:30', '1:30'], ['2026-01-05', '2026-01-05'], ['1.2.3', '1.2.3'],
  ['1234567890123456789', 1234567890123456800], ['https://example.org/a', 'https://example.org/a'],
];
// biome-ignore format: a table
const NEW_SCALARS: readonly unknown[] = [
  ...SCALARS.map(([written]) => written), 7, 0.25, true, false, 'null', '.inf', '.5_0', '.5_0e1', '-', '---', '=', 'a:', 'a: b', 'a #b', '*a',
  'a, b', 'https://example.org/?a[]=1', ' padded ', 'two\nlines\n', 'a\u0085b\u2028c', 'C:\\new', '$&', '😀',
];

interface Written {
  readonly value: unknown;
  /** What follows the key or the dash on its line. */
  readonly head: string;
  readonly lines: readonly string[];
}

export interface ValuesCase {
  readonly text: string;
  readonly before: unknown;
  readonly path: readonly string[];
  /** Undefined removes the key. */
  readonly value: unknown;
  readonly after: unknown;
}

export function generateValuesCase(seed: number): ValuesCase {
  const random = seeded(seed);
  const { value: before, lines } = new Writer(random).writeMap(0);
  const all = [
    ...pick([[], ['---'], ['# start', '']], random),
    ...lines,
    'last: 1',
    ...pick([[], [''], ['# end'], ['---', '']], random),
  ];
  // Helm 4 cannot read dashes before a lone \r.
  const lineEnd = pick(['\n', '\r\n', all.includes('---') ? '\n' : '\r'], random);
  const whole = { ...(before as object), last: 1 };
  const after = JSON.parse(JSON.stringify(whole));
  const path: string[] = [];
  const value = random() < 0.2 ? undefined : generateValue(random, 0);
  for (let parent = after; ;) {
    const key = pick([...Object.keys(parent), Array.isArray(parent) ? String(parent.length) : 'added'], random);
    path.push(key);
    if (value !== undefined && !Array.isArray(parent) && parent[key] == null && random() < 0.4) parent[key] = {};
    if (typeof parent[key] === 'object' && parent[key] !== null && random() < 0.8) {
      parent = parent[key];
      continue;
    }
    if (value !== undefined) parent[key] = value;
    else if (Array.isArray(parent)) parent.splice(Number(key), 1);
    else delete parent[key];
    return { text: all.join(lineEnd), before: whole, path, value, after };
  }
}

function generateValue(random: Random, depth: number): unknown {
  if (depth === 2 || random() < 0.6) return pick(NEW_SCALARS, random);
  const items = Array.from({ length: pick([0, 1, 2], random) }, () => generateValue(random, depth + 1));
  return random() < 0.5 ? items : Object.fromEntries(items.map((item, i) => [`k${i}`, item]));
}

class Writer {
  readonly #random: Random;
  readonly #indent: string;
  readonly #anchors: unknown[] = [];
  #comments = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#indent = ' '.repeat(pick([2, 3, 4], random));
  }

  writeMap(depth: number): Written {
    const [value, lines]: [Record<string, unknown>, string[]] = [{}, []];
    const mergeAt = pick([0, 1, 9, 9, 9], this.#random);
    for (let i = 0, count = pick([1, 2, 3], this.#random); i < count; i++) {
      const base = i === mergeAt ? this.#anchors.findIndex(isObject) : -1;
      if (base >= 0) lines.push(`<<: *a${base}`);
      Object.assign(value, this.#anchors[base]);
      const child = this.#write(depth + 1, false);
      const isOutdented = Array.isArray(child.value) && this.#random() < 0.4;
      value[`k${i}`] = child.value;
      if (i > 0) lines.push(...pick([[], [], [''], [this.#comment().trim()]], this.#random));
      lines.push(`${pick([`k${i}`, `k${i}`, `"k${i}"`], this.#random)}:${child.head}`);
      lines.push(...child.lines.map((line) => (isOutdented ? line : this.#indent + line)));
    }
    return { value, head: this.#comment(), lines };
  }

  #writeList(depth: number): Written {
    const items = Array.from({ length: pick([1, 2, 3], this.#random) }, () => this.#write(depth + 1, false));
    const lines = items.flatMap(({ head, lines: [first, ...rest] }) => [
      ...(first === undefined ? [`-${head}`] : head === '' ? [`- ${first}`] : [`-${head}`, `  ${first}`]),
      ...rest.map((line) => `  ${line}`),
    ]);
    return { value: items.map(({ value }) => value), head: this.#comment(), lines };
  }

  #writeFlow(depth: number): Written {
    const items = Array.from({ length: pick([0, 1, 2, 3], this.#random) }, () => this.#write(depth + 1, true));
    const values = items.map(({ value }) => value);
    if (this.#random() < 0.5)
      return { value: values, head: ` [${items.map(({ head }) => head).join(',')} ]`, lines: [] };
    const head = ` {${items.map((item, i) => `k${i}:${item.head}`).join(', ')}}`;
    return { value: Object.fromEntries(values.map((value, i) => [`k${i}`, value])), head, lines: [] };
  }

  #write(depth: number, isFlow: boolean): Written {
    const kinds = ['scalar', 'alias', ...(depth < 4 ? ['flow'] : []), ...(isFlow ? ['scalar'] : ['blank', 'text'])];
    const kind = pick([...kinds, ...(isFlow || depth > 3 ? [] : ['map', 'map', 'map', 'list', 'list'])], this.#random);
    const comment = isFlow ? '' : this.#comment();
    const alias = Math.floor(this.#random() * this.#anchors.length);
    if (kind === 'alias' && alias in this.#anchors)
      return { value: this.#anchors[alias], head: ` *a${alias}${comment}`, lines: [] };
    if (kind === 'blank') return { value: null, head: comment, lines: [] };
    if (kind === 'text') return { value: 'a: 1\n- b\n', head: ' |', lines: ['a: 1', '- b'] };
    const [written, value] = pick(SCALARS, this.#random);
    let node: Written = { value, head: ` ${written}`, lines: [] };
    if (kind === 'map') node = this.writeMap(depth);
    if (kind === 'list') node = this.#writeList(depth);
    if (kind === 'flow') node = this.#writeFlow(depth);
    const anchor = this.#random() < 0.15 ? ` &a${this.#anchors.push(node.value) - 1}` : '';
    return { ...node, head: anchor + node.head + (node.lines.length === 0 ? comment : '') };
  }

  #comment(): string {
    return this.#random() < 0.3 ? ` # note${this.#comments++}` : '';
  }
}
