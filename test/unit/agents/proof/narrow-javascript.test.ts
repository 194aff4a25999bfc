import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { narrowSuite, selectSuite } from '../../../../agents/proof/commands.ts';
import { detectTestSuites } from '../../../../agents/repository/testing/suites.ts';

type Files = Readonly<Record<string, string>>;

const project = (scripts: Files, more = {}) => ({ 'package.json': JSON.stringify({ scripts, ...more }) });
const MANY = project({
  test: 'npm run lint && npm run test:js && cross-env A= npm run test:types',
  lint: 'standard | snazzy',
  'test:js': 'npm run certs && npm run test:unit && npm run test:online && npm run test:fetch && npm run test:jest',
  certs: 'node scripts/certs.js',
  bundle: 'esbuild index.js > bundle.js',
  'test:unit': 'borp --timeout 9000 --expose-gc -p "test/*.js"',
  'test:online': 'node online/run.js',
  'test:fetch': 'npm run bundle && borp --coverage --check-coverage --lines 90 -p "test/fetch/**/*.js"',
  'test:jest': 'cross-env NODE_V8_COVERAGE= jest',
  'test:types': 'tsd',
  'test:e2e': 'mocha -t 5000 e2e',
});
const WORKSPACE = {
  ...project({ test: 'vitest', build: 'rollup -c' }),
  'pnpm-workspace.yaml': '',
  'a/package.json': '{ "name": "@app/a", "dependencies": { "@app/b": "workspace:*" } }',
  'b/package.json': '{ "name": "@app/b", "main": "dist/index.js" }',
};

/** The repository or its configured command, the test's path, and the command; undefined: the whole suite. */
const CASES: readonly (readonly [Files | string, string, string | undefined])[] = [
  [MANY, 'test/a.js', 'npm run certs && npx --no -- borp --timeout 9000 --expose-gc test/a.js'],
  [MANY, 'test/fetch/a.js', 'npm run certs && npm run bundle && npx --no -- borp test/fetch/a.js'],
  [MANY, 'lib/a.test.js', 'npm run certs && NODE_V8_COVERAGE= npx --no -- jest --coverage=false lib/a.test.js'],
  [MANY, 'e2e/a.test.js', 'npx --no -- mocha -t 5000 e2e/a.test.js'],
  [
    project({ test: 'mocha --require test/env --reporter spec --bail --check-leaks test/ test/more/' }),
    'test/a.js',
    'npx --no -- mocha --require test/env --reporter spec --check-leaks test/a.js',
  ],
  [
    project({ test: 'run-s lint unit:*', lint: 'eslint .', 'unit:a': 'TZ=UTC c8 --100 -r text ava -v' }),
    'test/a.js',
    'TZ=UTC npx --no -- ava --tap test/a.js',
  ],
  [
    project({ test: 'cross-env X="a b" nyc --lines 90 npm run unit -- --exit', unit: 'mocha test' }),
    'test/a.js',
    'X="a b" npx --no -- mocha --exit test/a.js',
  ],
  [
    project({ test: 'nyc --require ts-node/register mocha test/*.ts' }),
    'test/a.ts',
    'npx --no -- nyc --require ts-node/register --check-coverage=false mocha test/a.ts',
  ],
  [project({ pretest: 'xo', test: 'tape test/*.js | tap-spec' }), 'test/a.js', 'npx --no -- tape test/a.js'],
  [
    project({ test: 'tap --100 test/*.js' }, { devDependencies: { tap: '^16.3.0' } }),
    'test/a.js',
    'npx --no -- tap --no-coverage --reporter=spec test/a.js',
  ],
  [
    project({ test: 'tap' }, { devDependencies: { tap: '^21.0.0' } }),
    'test/a.js',
    'npm test -- --disable-coverage --allow-empty-coverage test/a.js',
  ],
  [
    project({ test: 'node --experimental-vm-modules node_modules/jest/bin/jest.js --coverage src' }),
    'src/a.test.js',
    'node --experimental-vm-modules node_modules/jest/bin/jest.js --coverage=false src/a.test.js',
  ],
  [
    { ...project({ test: 'tsc -p spec.json && vitest --run --project unit*' }), 'bun.lock': '' },
    'src/a.test.ts',
    'bun run vitest --run --project unit* --coverage.enabled=false src/a.test.ts',
  ],
  [
    project({ test: 'tsc && node --test dist/test/*.js' }),
    'test/a.ts',
    "npx --no -- tsc && node --test 'dist/**/a.js'",
  ],
  [
    project({ test: 'npm run build && node --test', build: 'tsc' }),
    'a.test.js',
    'npm run build && node --test a.test.js',
  ],
  [WORKSPACE, 'a/a.test.ts', 'pnpm run build && pnpm test --coverage.enabled=false a/a.test.ts'],
  [
    { ...WORKSPACE, 'vitest.config.ts': 'alias: entries', 'tsconfig.json': '{ "paths": { "@app/*": ["*/src"] } }' },
    'a/a.test.ts',
    'pnpm test --coverage.enabled=false a/a.test.ts',
  ],
  [
    { ...project({ test: 'vitest' }), 'vite.config.js': "test: { pool: 'threads' }" },
    'a.test.ts',
    'npm test -- --pool=forks --coverage.enabled=false a.test.ts',
  ],
  [{ ...project({}), 'bun.lockb': '', 'b.test.ts': '' }, 'a.test.ts', 'bun test ./a.test.ts'],
  [
    project({ test: 'bun test --coverage --preload ./setup.ts src' }, { packageManager: 'bun@1.2.20' }),
    'src/a.test.ts',
    'bun test --preload ./setup.ts ./src/a.test.ts',
  ],
  ['CI=1 pnpm exec mocha -r ./env.js test', 'test/a.js', 'CI=1 pnpm exec mocha -r ./env.js test/a.js'],
  [project({ test: 'rm -rf out/jest && mocha' }), 'a.test.js', 'rm -rf out/jest && npx --no -- mocha a.test.js'],
  [project({ test: 'npm run test' }), 'a.test.js', undefined],
  [project({ test: 'cd web && mocha' }), 'web/a.test.js', undefined],
  [project({ test: '(server &) && mocha' }), 'a.test.js', undefined],
];

suite('developer / proof / JavaScript commands', () => {
  for (const [source, path, expected] of CASES)
    test(expected ?? `${JSON.stringify(source)} is not narrowed`, () => {
      const files: Files = typeof source === 'string' ? {} : source;
      const facts = { paths: Object.keys(files), text: (each: string) => files[each] };
      const configured = typeof source === 'string' ? [{ folder: '', command: source }] : [];
      const selected = selectSuite(detectTestSuites(facts, configured), path);
      assert.ok(selected);
      assert.equal(narrowSuite(selected, { path, name: 'a' }, facts)?.shown, expected);
    });

  test('a fix is checked against the tests of its member, because the others may not be installed', () => {
    const files: Files = {
      ...project({ test: 'npm test --workspaces' }, { workspaces: ['*'] }),
      'web/package.json': project({ test: 'mocha test' })['package.json'],
    };
    const facts = { paths: Object.keys(files), text: (each: string) => files[each] };
    const [root] = detectTestSuites(facts);
    assert.ok(root);
    const { related } = narrowSuite(root, { path: 'web/test/a.js', name: '' }, facts) ?? {};
    assert.deepEqual([root.folder, related?.folder, related?.shown], ['', 'web', 'npm test']);
  });
});
