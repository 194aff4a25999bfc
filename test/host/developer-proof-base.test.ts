// What the base confirms, with the built program, the sandbox and Node's test runner.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { finding, startRig } from '../e2e/review-command/rig.ts';

/** A line that the change writes, the suggested fix within it, and the assertion of the proof. */
type Case = readonly [line: string, fix: readonly [string, string], assertion: string, path?: string];

const TOTAL = 'exports.total = (prices) => prices.reduce((a, b) => a + b, 0);';
const SHIPPING = 'exports.shipping = (sum) => (sum >= 50 ? 0 : 5);';
const testOf = (name: string, assertion: string) =>
  `const assert = require('node:assert');\nconst cart = require('./cart.js');\nrequire('node:test')('${name}', () => assert.${assertion});\n`;

async function prove(t: TestContext, [line, [search, replace], assertion, path = 'cart.js']: Case) {
  const place = { where: path, line: 2, endLine: 2, replacement: line.replace(search, replace) };
  const review = finding({ severity: 'high', title: 'The price is wrong', detail: 'It must differ.', ...place });
  const written = { path: 'new.test.js', name: 'new case', code: testOf('new case', assertion) };
  const answer = { value: { verdict: 'test', reason: 'It is obvious.', test: written, fix: [] } };
  const rig = await startRig(t, (asked) => (asked.text.includes('You check one finding') ? answer : review(asked)));
  rig.commit({
    'package.json': '{"scripts":{"test":"node --test"}}\n',
    'cart.js': `${TOTAL}\nexports.tax = (sum) => Math.round(sum / 10);\n`,
    'cart.test.js': testOf('adds', 'equal(cart.total([1, 2]), 3)'),
  });
  rig.commit({ [path]: `${TOTAL}\n${line}\n` }, 'Change the prices\n\nAs agreed with sales.');
  const { out } = await rig.review(['--prove', '--base', 'HEAD~1']);
  assert.match(rig.asked.at(-1)?.text ?? '', /<<<CHANGE.*Change the prices.*As agreed with sales/s);
  return out.replaceAll(/\s+/g, ' ');
}

const INVENTED: Readonly<Record<string, Case>> = {
  'a new function': [SHIPPING, ['>=', '>'], 'equal(cart.shipping(50), 5)'],
  'a new file': [SHIPPING, ['>=', '>'], "equal(require('./post.js').shipping(50), 5)", 'post.js'],
  'a new parameter': [
    'exports.tax = (sum, rate = 10) => Math.round((sum * rate) / 100);',
    ['round', 'floor'],
    'equal(cart.tax(50, 19), 9)',
  ],
  'a new branch': [
    'exports.tax = (sum) => (sum < 0 ? 0 : Math.round(sum / 10));',
    ['? 0', '? null'],
    'equal(cart.tax(-50), null)',
  ],
  'an error that a new function should throw': [
    SHIPPING,
    [': 5', ': 5 + Array(sum).length'],
    'throws(() => cart.shipping(-1))',
  ],
};
for (const [name, invented] of Object.entries(INVENTED)) {
  test(`review --prove / an invented finding is only observed: ${name}`, async (t) => {
    const out = await prove(t, invented);
    assert.match(out, /; 0 reproduced, 1 only observed\..* Behaviour observed: .* Test: /);
    assert.doesNotMatch(out, /Reproduced|[tT]ested/);
  });
}

test('review --prove / changed behaviour is reproduced, and may still be intended', async (t) => {
  const out = await prove(t, [
    'exports.tax = (sum) => Math.floor(sum / 10);',
    ['floor', 'round'],
    'equal(cart.tax(19), 2)',
  ]);
  assert.match(out, /; 1 reproduced\..* Reproduced: .*therefore tested.*If that is intended, it needs no fix/);
});
