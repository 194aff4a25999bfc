import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Callers, findCallers } from '../../../../../roles/general/code/callers.ts';
import { Checkout } from '../../../../support/checkout.ts';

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
  const callers = await findCallers(checkout.listChanges(), checkout.toToolContext());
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
  );
  assert.deepEqual(summarize(callers), ['oldName removed 1', 'taxOf signature 41', 'roundUp body 1']);
  assert.deepEqual([callers.isKnown, callers.omitted], [true, 1]);
  assert.deepEqual(callers.names[0]?.uses, [{ path: 'src/other.js', line: 3, text: 'oldName();' }]);
  assert.deepEqual(
    callers.names[1]?.uses.map(({ text }) => text),
    Array(15).fill('taxOf(1);'),
  );
  assert.doesNotMatch(JSON.stringify(callers), /hunter2/);
});

test('general / callers / without the commit, or without git, callers are unknown', async () => {
  using checkout = new Checkout();
  checkout.commit({ 'a.py': 'def tax_of():\n    pass\n' });
  checkout.commit({ 'a.py': 'def tax_of(net):\n    pass\n' });
  for (const over of [{ ref: 'b'.repeat(40) }, { git: undefined }]) {
    assert.equal((await findCallers(checkout.listChanges(), checkout.toToolContext(over))).isKnown, false);
  }
});
