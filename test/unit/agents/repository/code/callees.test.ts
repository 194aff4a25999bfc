import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fitCallees, selectCallees } from '../../../../../agents/repository/briefing/called-functions.ts';
import { findCallees, MAX_CHARS } from '../../../../../agents/repository/code/callees.ts';
import { Checkout } from '../../../../support/checkout.ts';

test('general / callees / only short, unambiguous and readable functions are shown, masked', async () => {
  using checkout = new Checkout();
  checkout.commit({
    'cart.rb': `class Cart\n  def add(item)\n    push(item)\n  end\n  def pay(sum)\n${'    step\n'.repeat(40)}  end\nend\n`,
    'list.rb': 'class List\n  def add(item)\n  end\n  def where(item)\n  end\nend\n',
    'a.py': 'def twice():\n    pass\ndef login():\n    run(password="hunter2-Zq81x")\n',
    'b.py': 'def twice():\n    pass\ndef format():\n    pass\n',
    'view.py': 'class View:\n    def render(self):\n        pass\n',
    'private/c.py': 'def hidden():\n    pass\n',
  });
  checkout.commit({
    'use.rb': 'cart.add(1)\ncart.pay(1)\nrows.where(1)\n',
    'use.py': 'twice()\nhidden()\nsuper().render()\nlogin().format()\n',
  });
  const toolContext = checkout.toToolContext({ reviewedPaths: async () => ['!private/**'] });
  const callees = (await findCallees(checkout.listChanges(), toolContext)).map(({ text }) => text).toSorted();
  assert.equal(callees.length, 2);
  assert.match(callees[0] ?? '', /^=== a\.py:3-4\ndef login\(\):\n(?!.*hunter2)/);
  assert.equal(callees[1], '=== cart.rb:2-4\n  def add(item)\n    push(item)\n  end');
});

type Files = Readonly<Record<string, string | null>>;

async function findIn(base: Files, change: Files) {
  using checkout = new Checkout();
  checkout.commit(base);
  checkout.commit(change);
  const files = checkout.listChanges();
  return { files, callees: await findCallees(files, checkout.toToolContext()) };
}

const listHeadings = (callees: readonly { readonly text: string }[]) =>
  callees.map(({ text }) => text.split('\n')[0]?.slice(4));
const GAP = '\n'.repeat(10);

test('general / callees / a helper in the same file is found in each language', async () => {
  const sources = {
    'a.go': `func run() {\n\tCALL\n}${GAP}func stem(s string) bool {\n\treturn true\n}\n`,
    'a.ts': `class A {\n  run() {\n    this.CALL;\n  }${GAP}  private stem(\n    s: string,\n  ): boolean {\n    return true;\n  }\n}\n`,
    'crlf.js': `class A {\n  run() {\n    this.CALL;\n  }${GAP}  stem(s) {\n  }\n}\n`.replaceAll('\n', '\r\n'),
    'a.py': `class A:\n  def run(self):\n    self.CALL${GAP}  def stem(self):\n    pass\nclass B:\n  def stem(self):\n    pass\n`,
    'a.rs': `impl A {\n  fn run() {\n    Self::CALL;\n  }${GAP}  fn stem() {\n  }\n}\n`,
    'A.java': `class A {\n  void run() {\n    CALL;\n  }${GAP}  private boolean stem(String s) {\n    return true;\n  }\n}\n`,
    'a.c': `void run() {\n  CALL;\n}${GAP}static int stem(char *s)\n{\n  return 1;\n}\n`,
  };
  const write = (call: string) =>
    Object.fromEntries(Object.entries(sources).map(([path, text]) => [path, text.replace('CALL', call)]));
  const { files, callees } = await findIn(write('x'), write('stem(s)'));
  assert.deepEqual(listHeadings(selectCallees(callees, files)).sort(), [
    'A.java:14-16',
    'a.c:13-16',
    'a.go:13-15',
    'a.py:13-14',
    'a.rs:14-15',
    'a.ts:14-18',
    'crlf.js:14-15',
  ]);
});

test('general / callees / imports decide between namesakes, and a removed call is resolved with the old imports', async () => {
  const define = 'export function check(a) {\n}\nexport function join(a) {\n}\n';
  const { callees } = await findIn(
    {
      'go.mod': 'module example.com/shop\n',
      'rules/parse.go': 'package rules\nfunc Parse() {\n}\n',
      'url/parse.go': 'package url\nfunc Parse() {\n}\n',
      'cart/guards.js': define,
      'user/guards.js': define,
      'pay.js': "import { check } from './user/guards.js';\ncheck(1);\n",
    },
    {
      'main.go': 'package main\nimport (\n\t"net/url"\n\tr "example.com/shop/rules"\n)\nvar a = r.Parse(url.Parse())\n',
      'pay.js': "import { join } from 'node:path';\njoin('check(1)');\n",
    },
  );
  assert.deepEqual(listHeadings(callees).sort(), ['rules/parse.go:2-3', 'user/guards.js:1-2']);
});

test('general / callees / a function is shown unless the page has it, and only with a file that calls it', async () => {
  const helpers = (rest: string) => `def lock():\n    pass${GAP}${rest}`;
  const { files, callees } = await findIn(
    { 'helpers.py': helpers('def audit():\n    log()\n'), 'pay.py': 'audit()\n' },
    { 'helpers.py': helpers('def charge(card):\n    return card\n'), 'pay.py': 'lock()\ncharge(1)\n' },
  );
  const select = (...paths: string[]) =>
    listHeadings(
      selectCallees(
        callees,
        files.filter(({ path }) => paths.includes(path)),
      ),
    ).sort();
  assert.deepEqual(select('helpers.py', 'pay.py'), ['helpers.py:1-2']);
  assert.deepEqual(select('pay.py'), ['helpers.py:1-2', 'helpers.py:12-13', 'helpers.py:12-13 (before the change)']);
  assert.deepEqual(select('helpers.py'), []);
  assert.match(callees.find(({ place }) => place.isBase)?.text ?? '', /def audit\(\):\n {4}log\(\)$/);
});

test('general / callees / new calls come before those that a line keeps, and the limit omits whole functions', async () => {
  const names = Array.from({ length: 10 }, (_, index) => `step${index}`);
  const long = names.map((name) => `def ${name}():\n${'    total = total + 1\n'.repeat(30)}`).join('');
  const { callees } = await findIn(
    { 'steps.py': `def kept():\n    pass\n${long}`, 'run.py': 'kept(1)\n' },
    { 'run.py': `kept(2)\n${names.map((name) => `${name}()\n`).join('')}` },
  );
  assert.deepEqual([callees.length, listHeadings(callees).at(-1)], [11, 'steps.py:1-2']);
  const fitted = fitCallees(callees);
  assert.equal(fitted.length, 6);
  assert.ok(fitted.map(({ text }) => text).join('\n').length <= MAX_CHARS);
});
