import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Callers, findCallers } from '../../../../../agents/repository/code/callers.ts';
import { Grammars } from '../../../../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../../../../daemon/adapters/git/retrieval/syntax.ts';
import { Checkout } from '../../../../support/checkout.ts';

const syntax = new GrammarSyntax({ grammars: new Grammars() });
const summarize = ({ names }: Callers) => names.map(({ name, change, total }) => `${name} ${change} ${total}`);

/** By extension: a definition whose body has `OLD`, and a use. */
const SOURCES: Readonly<Record<string, readonly [string, string]>> = {
  ts: [
    'export class Cart {\n  async NAME(\n    net: number,\n  ): Promise<number> {\n    if (net) {\n      return OLD;\n    }\n  }\n}\n',
    'cart.NAME(1);',
  ],
  js: ['export const NAME = async (net) => {\n  const round = (x) => {\n    return OLD;\n  };\n};\n', 'NAME(1);'],
  jsx: ['class Cart {\n  NAME(\n    net,\n  ) {\n    return OLD;\n  }\n}\n', 'cart.NAME(1);'],
  py: ['class Cart:\n    def NAME(\n        self,\n    ) -> int:\n# why\n        return OLD\n', 'cart.NAME()'],
  go: ['func (c *Cart) NAME(net int) int {\n\treturn OLD\n}\n', '\tc.NAME(1)'],
  rb: ['module Shop\n  def self.NAME(net)\n    OLD\n  end\nend\n', 'Shop.NAME 1'],
  java: [
    'class Cart {\n  public Map<String, Integer> NAME(int net) throws IOException {\n    for (int a : b) {\n      run(OLD);\n    }\n  }\n}\n',
    '    int a = cart.NAME(1);',
  ],
  rs: [
    'impl Cart {\n    pub(crate) async fn NAME<T>(&self) -> u32\n    where T: Copy\n    {\n        OLD\n    }\n}\n',
    '    cart.NAME();',
  ],
  c: ['static int *\nNAME(int net)\n{\nretry:\n\treturn OLD;\n}\n', '\treturn NAME(1);'],
  cpp: ['int Cart::NAME(int net) const {\n  return OLD;\n}\n', '  cart.NAME(1);'],
  cs: [
    'class Cart\n{\n    public async Task<int> NAME(int net)\n    {\n        return OLD;\n    }\n}\n',
    '    await cart.NAME(1);',
  ],
};

test('general / callers / the function around a changed line is found in each language', async () => {
  using checkout = new Checkout();
  const write = (value: string) =>
    Object.fromEntries(
      Object.entries(SOURCES).flatMap(([extension, [definition, use]]) => [
        [`tax.${extension}`, definition.replace('OLD', value).replace('NAME', `tax_${extension}`)],
        [`use.${extension}`, `${use.replace('NAME', `tax_${extension}`)}\n`],
      ]),
    );
  checkout.commit(write('5'));
  checkout.commit(write('7'));
  const callers = await findCallers(checkout.listChanges(), checkout.toToolContext(), syntax);
  assert.deepEqual(
    summarize(callers).sort(),
    Object.keys(SOURCES)
      .map((extension) => `tax_${extension} body 1`)
      .sort(),
  );
});

test('general / callers / removals and signatures come first, with uses outside the change and exclusions', async () => {
  using checkout = new Checkout();
  const users = Array.from({ length: 20 }, (_, index) => [
    `src/use${index}.js`,
    "import { taxOf } from './tax.js';\ntaxOf(1);\n",
  ]);
  const write = (name: string, prefix: string, value: number) =>
    `export function roundUp(x) {\n  return ${value};\n}\nexport ${prefix}function taxOf(net) {\n  return net;\n}\nexport function ${name}() {}\nfunction helper() {\n  return ${value};\n}\nexport function everywhere() {\n  return ${value};\n}\n`;
  checkout.commit({
    ...Object.fromEntries(users),
    'src/tax.js': write('oldName', '', 1),
    'src/other.js': "// taxOf\nroundUp(1, { password: 'hunter2-Zq81x' });\noldName();\nsyntaxOf(helper());\n",
    'src/busy.js': 'everywhere();\n'.repeat(400),
    'private/use.js': 'taxOf(2);\n',
    'a.test.js': 'taxOf(3);\n',
    'use.py': 'taxOf(4)\n',
  });
  checkout.commit({ 'src/tax.js': write('newName', 'async ', 2), 'src/new.js': 'await taxOf(5);\n' });
  const callers = await findCallers(
    checkout.listChanges(),
    checkout.toToolContext({ reviewedPaths: async () => ['!private/**'] }),
    syntax,
  );
  assert.deepEqual(summarize(callers), ['oldName removed 1', 'taxOf signature 21', 'roundUp body 1']);
  assert.deepEqual([callers.isKnown, callers.omitted, callers.unused], [true, ['everywhere'], ['helper']]);
  assert.deepEqual(callers.names[0]?.uses, [{ path: 'src/other.js', line: 3, text: 'oldName();' }]);
  assert.deepEqual(
    callers.names[1]?.uses.map(({ text }) => text),
    Array(15).fill('taxOf(1);'),
  );
  assert.doesNotMatch(JSON.stringify(callers), /hunter2/);
});

test('general / callers / a missing commit is an error, and without git callers are unknown', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.py': 'def tax_of():\n    pass\n' });
  checkout.commit({ 'a.py': 'def tax_of(net):\n    pass\n' });
  const find = (over: object) => findCallers(checkout.listChanges(), checkout.toToolContext(over), syntax);
  await assert.rejects(find({ ref: 'b'.repeat(40) }), { code: 'git-failed' });
  assert.equal((await find({ git: undefined })).isKnown, false);
});

const listPlaces = ({ names }: Callers) => names.flatMap(({ uses }) => uses.map(({ path, line }) => `${path}:${line}`));
const copy = (count: number, toFile: (index: number) => [string, string]) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => toFile(index)));

test('general / callers / calls come first, and strings, comments, bundles and generated files are no uses', async () => {
  using checkout = new Checkout();
  checkout.commit({
    'lib/stock.js': 'export function reserve(id) {\n  return id;\n}\n',
    'a/labels.js': `${'translate("reserve");\n'.repeat(400)}run(); // reserve(1)\n`,
    'a/bundle.js': `${'a();'.repeat(200)}reserve(1);\n`,
    'a/client.js': '// Code generated by a tool. DO NOT EDIT.\nreserve(1);\n',
    'a/help.js': 'const help = `\nreserve(1) holds an item\n`;\n/*\nreserve(2)\n*/\n',
    'a/seat.js': 'class Seat {\n  reserve() {\n    this.reserve();\n    hall.reserve();\n  }\n}\n',
    'a/table.js': 'export const actions = [reserve];\n',
    'z/order.js': `import * as stock from '../lib/stock.js';\nlog(\`held \${stock.reserve({ id: "1" })}\`);\n`,
  });
  checkout.commit({ 'lib/stock.js': 'export function reserve(id, count) {\n  return id;\n}\n' });
  const find = (parser: typeof syntax | undefined) =>
    findCallers(checkout.listChanges(), checkout.toToolContext(), parser);
  const expected = ['z/order.js:2', 'a/table.js:1'];
  const callers = await find(syntax);
  assert.deepEqual([listPlaces(callers), summarize(callers)], [expected, ['reserve signature 2']]);
  // Only a syntax tree shows that a line is within a longer string or comment.
  assert.deepEqual(
    listPlaces(await find(undefined)).filter((place) => !place.startsWith('a/help.js')),
    expected,
  );
});

test('general / callers / a few strings follow the calls of a removed name', async () => {
  using checkout = new Checkout();
  checkout.commit({
    'tax.py': 'def tax_of():\n    pass\n',
    'a.py': `"""\ntax_of() is explained here.\n"""\n${'patch("tax.tax_of")\n'.repeat(10)}`,
    'z.py': 'half = 1 // tax_of()\n',
  });
  checkout.commit({ 'tax.py': 'x = 1\n' });
  const callers = await findCallers(checkout.listChanges(), checkout.toToolContext(), syntax);
  assert.deepEqual(listPlaces(callers), ['z.py:1', 'a.py:2', 'a.py:4']);
});

test('general / callers / other classes, other modules, imports, prose and most tests are not listed', async () => {
  using checkout = new Checkout();
  const write = (value: number) => ({
    'photo.rb': `class Photo\n  def self.shrink\n    ${value}\n  end\n  def popular\n    ${value}\n  end\nend\n`,
    'a/api.js': `export function send() {\n  return ${value};\n}\n`,
    'a/form.js': `import { send } from './api.js';\nsend(${value});\n`,
  });
  checkout.commit({
    ...write(1),
    'old.rb': 'def bounds\nend\n',
    'text_box.rb': 'class TextBox\n  def self.shrink\n  end\nend\n',
    'use.rb': `TextBox.shrink(1)\nPhoto.shrink(1)\nlog "the bounds are wrong"\n${'photo.popular\n'.repeat(60)}`,
    'spec/photo_spec.rb': 'Photo.shrink(1)\n'.repeat(9),
    'b/form.js': "import { send } from './api.js';\nsend(1);\n",
    '.yarn/releases/yarn.cjs': 'send(1);\n',
  });
  checkout.commit({ ...write(2), 'old.rb': '\n' });
  const callers = await findCallers(checkout.listChanges(), checkout.toToolContext(), syntax);
  assert.deepEqual(listPlaces(callers), ['use.rb:2', 'spec/photo_spec.rb:1', 'spec/photo_spec.rb:2']);
  assert.deepEqual(summarize(callers), ['shrink body 10', 'popular body 60']);
  assert.deepEqual(callers.unused, ['bounds', 'send']);
});

test('general / callers / a caller stays if it imports other names from a module of the same name', async () => {
  using checkout = new Checkout();
  checkout.commit({
    'lib/utils.js': 'export function formatPrice() {}\n',
    'cart/view.js': "import { formatPrice } from '../lib';\nimport { sum } from './utils';\nformatPrice(sum());\n",
  });
  checkout.commit({ 'lib/utils.js': '\n' });
  const callers = await findCallers(checkout.listChanges(), checkout.toToolContext(), syntax);
  assert.ok(listPlaces(callers).includes('cart/view.js:3'));
});

test('general / callers / the names share the size of the list', async () => {
  using checkout = new Checkout();
  const write = (value: number) =>
    copy(12, (i) => [`def${i}.js`, `export function compute${i}() {\n  return ${value};\n}\n`]);
  checkout.commit({
    ...write(1),
    ...copy(12, (i) => [`use${i}.js`, `compute${i}(${'1, '.repeat(30)}1);\n`.repeat(15)]),
  });
  checkout.commit(write(2));
  const { names } = await findCallers(checkout.listChanges(), checkout.toToolContext(), syntax);
  assert.equal(names.length, 12);
  assert.deepEqual([...new Set(names.map(({ uses }) => uses.length))], [4, 3]);
});

test('general / callers / definitions and calls are found in files that the grammar cannot parse', async () => {
  using checkout = new Checkout();
  const define = (parameter: string) => ({
    'shop/prices.py': `lazy import json\nclass Box[T = int]: pass\ndef total(${parameter}):\n    pass\n`,
    'limit.go': `package shop\nvar Most = new(42)\nfunc Limit(${parameter} int) {\n}\n`,
  });
  checkout.commit({
    ...define('a'),
    'shop/stock.py': 'def total():\n    pass\n',
    'cart.py': 'import os\nlazy from shop.prices import total\ntotal(1)\n',
    'use.go': 'package shop\nvar a = new(Limit(1) + 1)\n',
  });
  checkout.commit(define('b'));
  const { names } = await findCallers(checkout.listChanges(), checkout.toToolContext(), syntax);
  const places = names.flatMap(({ uses }) => uses.map(({ path, line }) => `${path}:${line}`));
  assert.deepEqual(places.sort(), ['cart.py:3', 'use.go:2']);
});
