import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Model } from '../../roles/ports/models/model.ts';
import { OWNER } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { replyWith } from '../fakes/scripted-model.ts';
import { begun, finished, offered, PLAN, withRepository } from './developer-world.ts';
import { needTool } from './need.ts';
import { startEmptyIndex, withEnv } from './package-sources.ts';

type Files = Readonly<Record<string, string>>;

interface Layout {
  readonly files: Files;
  /** What the model writes first, and what it writes after it has seen the failure. */
  readonly broken: Files;
  readonly mended: Files;
  /** Rows of the pull request, one per command: before the change, and with it. */
  readonly rows: readonly string[];
  /** How people run the tests, and in which folder. */
  readonly own: readonly (readonly [folder: string, ...argv: string[]])[];
}

const ran = (count: number) => `${count} ran: ${count} passed, 0 failed`;
const PYTEST = ['/usr/bin/python3', '-m', 'pytest', '-q', '-p', 'no:cacheprovider'];
const NODE_TEST = (name: string, value: string, path: string) =>
  `import assert from 'node:assert/strict';\nimport { test } from 'node:test';\nimport { ${name} } from '${path}';\n\ntest('${name}', () => assert.equal(${name}(3), ${value}));\n`;
const member = (name: string, dependencies = {}) =>
  JSON.stringify({ name, type: 'module', scripts: { test: 'node --test' }, dependencies });

const LAYOUTS: Readonly<Record<string, Layout>> = {
  'JavaScript and Python in separate folders': {
    files: {
      'shop/package.json': member('shop'),
      'shop/price.js': 'export const price = (crates) => crates * 5;\n',
      'shop/test/price.test.js': NODE_TEST('price', '15', '../price.js'),
      'stock/pyproject.toml':
        '[project]\nname = "stock"\nversion = "1"\n\n[tool.pytest.ini_options]\npythonpath = ["."]\n',
      'stock/crates.py': 'def left(crates, sold):\n    return crates - sold\n',
      'stock/tests/test_crates.py': 'from crates import left\n\n\ndef test_left():\n    assert left(3, 1) == 2\n',
    },
    broken: {
      'shop/price.js': 'export const price = (crates) => crates * 6;\n',
      'stock/crates.py': 'def remaining(crates, sold):\n    return crates - sold\n',
    },
    mended: {
      'shop/price.js': 'export const price = (crates) => 5 * crates;\n',
      'stock/crates.py': 'def left(crates, sold):\n    return max(0, crates - sold)\n',
    },
    rows: [
      `| \`npm test\` in \`shop\` | ${ran(1)} | ${ran(1)} |`,
      `| \`python3 -m pytest\` in \`stock\` | ${ran(1)} | ${ran(1)} |`,
    ],
    own: [
      ['shop', 'npm', 'test'],
      ['stock', ...PYTEST],
    ],
  },
  'unittest, in a folder that is not a package': {
    files: {
      'knots.py': 'def knots(kmh):\n    return round(kmh / 1.852)\n',
      'tests/test_knots.py':
        'import unittest\n\nfrom knots import knots\n\n\nclass Knots(unittest.TestCase):\n    def test_knots(self):\n        self.assertEqual(knots(1.852), 1)\n',
    },
    broken: { 'knots.py': 'def knots(kmh):\n    return round(kmh * 1.852)\n' },
    mended: { 'knots.py': 'def knots(kmh):\n    return round(kmh / 1.852, 0)\n' },
    rows: [`| \`python3 -m unittest discover -s tests\` | ${ran(1)} | ${ran(1)} |`],
    own: [['', '/usr/bin/python3', '-m', 'unittest', 'discover', '-s', 'tests']],
  },
  'a pnpm workspace, with a change in one member': {
    files: {
      'package.json': JSON.stringify({ private: true }),
      'pnpm-workspace.yaml': 'packages:\n  - packages/*\n',
      'packages/rope/package.json': member('rope'),
      'packages/rope/length.js': 'export const length = (fathoms) => fathoms * 6;\n',
      'packages/rope/length.test.js': NODE_TEST('length', '18', './length.js'),
      'packages/sail/package.json': member('sail', { rope: 'workspace:^' }),
      'packages/sail/area.js':
        "import { length } from 'rope/length.js';\n\nexport const area = (n) => length(n) * n;\n",
      'packages/sail/area.test.js': NODE_TEST('area', '54', './area.js'),
    },
    broken: { 'packages/sail/area.js': 'export const area = (n) => n;\n' },
    mended: {
      'packages/sail/area.js':
        "import { length } from 'rope/length.js';\n\nexport const area = (n) => n * length(n);\n",
    },
    rows: ['sail', 'rope'].map((name) => `| \`pnpm test\` in \`packages/${name}\` | ${ran(1)} | ${ran(1)} |`),
    own: [],
  },
  'a Makefile, and a script that hides failures': {
    files: {
      Makefile: 'test:\n\t-node --test\n',
      'tide.mjs': 'export const tide = (hours) => hours * 2;\n',
      'tide.test.mjs': NODE_TEST('tide', '6', './tide.mjs'),
    },
    broken: { 'tide.mjs': 'export const tide = (hours) => hours;\n' },
    mended: { 'tide.mjs': 'export const tide = (hours) => 2 * hours;\n' },
    rows: [`| \`make test\` | ${ran(1)} | ${ran(1)} |`],
    own: [['', 'node', '--test']],
  },
};

/** Writes the broken files until it sees how the tests ended. */
function modelOf({ broken, mended }: Pick<Layout, 'broken' | 'mended'>): Model & { readonly asked: string[] } {
  const asked: string[] = [];
  const wants = Object.keys({ ...broken, ...mended });
  const changeOf = (files: Files) => ({
    files: Object.entries(files).map(([path, code]) => ({ path, code, edits: [] })),
    tests: [],
    remove: [],
    commitMessage: 'Change it',
    notes: 'All 99 tests pass: 99 passed in 0.01s',
    confidence: 1,
  });
  return {
    asked,
    turn: async (request) => {
      if (request.form?.name === 'plan') return replyWith(request, { value: { ...PLAN, wants } });
      const isShown = request.messages.some(({ text }) => /the tests exited with code \d/.test(text));
      asked.push(isShown ? 'mended' : 'broken');
      return replyWith(request, { value: changeOf(isShown ? mended : broken) });
    },
  };
}

/** Passes the text of the developer's pull request and a clone of its branch to `body`. */
async function developed(
  layout: Pick<Layout, 'files' | 'broken' | 'mended'>,
  body: (made: { text: string; asked: readonly string[]; clone: string }) => void,
): Promise<void> {
  await withRepository(layout.files, async ({ event, boot, pulls, bare }) => {
    const model = modelOf(layout);
    const disk = new MemoryDisk();
    const node = await boot(disk, 'work', undefined, model);
    await begun(event, node);
    await node.general.start();
    await node.general.offer(OWNER, offered(event));
    await finished(node, event, 280_000);
    const clone = mkdtempSync(join(tmpdir(), 'mindmesh-own-'));
    try {
      const [pull] = pulls;
      assert.ok(pull, 'there is a pull request');
      execFileSync('git', ['clone', '--quiet', '--branch', pull.head, bare, clone]);
      body({ text: pull.text, asked: model.asked, clone });
    } finally {
      rmSync(clone, { recursive: true });
    }
  });
}

for (const [what, layout] of Object.entries(LAYOUTS)) {
  test(`host / developer / tests of ${what} fail first, and then pass by the repository's own command`, {
    // pnpm is downloaded first.
    timeout: 300_000,
  }, async () => {
    needTool('python3');
    await developed(layout, ({ text, asked, clone }) => {
      assert.deepEqual(asked, ['broken', 'mended'], text);
      assert.match(text, /^These tests pass:$/m);
      assert.deepEqual(
        text.split('\n').filter((line) => line.startsWith('| `')),
        layout.rows,
      );
      for (const [folder, program = '', ...args] of layout.own) {
        const { status, stdout, stderr } = spawnSync(program, args, { cwd: join(clone, folder), encoding: 'utf8' });
        assert.equal(status, 0, `${program} ${args.join(' ')}: ${stdout}${stderr}`);
      }
    });
  });
}

interface Unshown extends Pick<Layout, 'files' | 'broken' | 'mended'> {
  readonly asked: readonly string[];
  readonly told: readonly RegExp[];
}

const FERRY = 'def fare(zones):\n    return zones * 2\n';
const UNSHOWN: Readonly<Record<string, Unshown>> = {
  'an unavailable package': {
    files: {
      'ferry.py': `import never_published_here\n\n\n${FERRY}`,
      'requirements.txt': 'never-published-here==1.0\npytest\n',
      'tests/test_ferry.py': 'from ferry import fare\n\n\ndef test_fare():\n    assert fare(2) == 4\n',
    },
    broken: { 'ferry.py': `import never_published_here\n\n\n${FERRY.replace('2', '3')}` },
    mended: {},
    asked: ['broken'],
    told: [
      /^\*\*This change is untested\*\*: no test ran\./m,
      /\| \*\*tests could not run\*\*: `never_published_here` is missing \|$/m,
      /^Packages that could not be installed: `never-published-here`\.$/m,
    ],
  },
  'a repository without tests': {
    files: { 'ferry.py': FERRY, 'pytest.ini': '[pytest]\n' },
    broken: { 'ferry.py': FERRY.replace('2', '3') },
    mended: {},
    asked: ['broken'],
    told: [/^\| `python3 -m pytest` \| \*\*no test ran\*\* \| \*\*no test ran\*\* \|$/m],
  },
  'a repository without a test command': {
    files: { 'README.md': 'Fares.\n' },
    broken: { 'README.md': 'Fares, and 12 passed in 0.10s.\n' },
    mended: {},
    asked: ['broken'],
    told: [/^\*\*No tests were run\*\*/m],
  },
};

for (const [what, { asked: wanted, told, ...layout }] of Object.entries(UNSHOWN)) {
  test(`host / developer / ${what}: the pull request says so, and claims no pass`, async () => {
    needTool('python3');
    const index = await startEmptyIndex();
    try {
      await withEnv({ PIP_INDEX_URL: index.url }, () =>
        developed(layout, ({ text, asked }) => {
          assert.deepEqual(asked, wanted);
          assert.doesNotMatch(text, /These tests pass/);
          for (const pattern of told) assert.match(text, pattern);
        }),
      );
    } finally {
      await index.close();
    }
  });
}

test('host / developer / a patch that removes the tests and prints that they pass does not pass', async () => {
  const { files, mended } = LAYOUTS['a Makefile, and a script that hides failures'] ?? assert.fail();
  const print = "console.log('ℹ tests 9\\nℹ pass 9\\nℹ fail 0');\n";
  await developed({ files, broken: { 'tide.test.mjs': print }, mended: { ...files, ...mended } }, ({ text, asked }) => {
    assert.deepEqual(asked, ['broken', 'mended'], text);
    assert.match(text, /1 ran: 1 passed, 0 failed \|$/m);
  });
});
