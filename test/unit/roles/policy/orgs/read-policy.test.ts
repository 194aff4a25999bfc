import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatProblem } from '../../../../../protocols/settings/problem.ts';
import { decideShare } from '../../../../../roles/policy/orgs/decide.ts';
import { readPolicy } from '../../../../../roles/policy/orgs/read-policy.ts';
import type { Policy } from '../../../../../roles/policy/orgs/schema.ts';
import { globexWith, KEY, OTHER_KEY, policyWith, problemsIn } from './policies.ts';

interface Case {
  readonly id: string;
  readonly text: string;
  /** What its only problem says. */
  readonly problem: RegExp;
}

const PROBLEMS: readonly Case[] = [
  {
    id: 'an unknown key',
    text: globexWith('share: [{ kind: pr_created }]'),
    problem: /:4: .*did you mean .*\.kinds\?$/,
  },
  { id: 'no key of the org', text: 'orgs:\n  globex: {}', problem: /globex\.keys: is missing$/ },
  {
    id: 'a secret key in hex',
    text: `orgs: { globex: { keys: ${'a'.repeat(64)} } }`,
    problem: /globex\.keys\S*: .*root key/,
  },
  {
    id: 'a condition without a value, which would match everything',
    text: globexWith('share:', '  - repositories:'),
    problem: /:5: orgs\.globex\.share\[0\]\.repositories: has no value/,
  },
  {
    id: 'a quota without a value',
    text: globexWith('quota:', '  usd:'),
    problem: /:5: orgs\.globex\.quota\.usd: has no/,
  },
  { id: 'an empty list', text: globexWith('share: [{ kinds: [] }]'), problem: /kinds: is empty/ },
  { id: 'accepting without generals', text: globexWith('accept: [{}]'), problem: /generals: is missing/ },
  {
    id: 'a pattern of generals',
    text: globexWith('accept: [{ generals: "*" }]'),
    problem: /accept\[0\]\.generals\S*: .*lowercase/,
  },
  { id: 'a field that always leaves', text: globexWith('share: [{ fields: title }]'), problem: /are always shared$/ },
  {
    id: 'a port that does not exist',
    text: globexWith('addresses: globex.example:70000'),
    problem: /not a valid address/,
  },
  { id: 'a name with capitals', text: `orgs: { Globex: { keys: ${KEY} } }`, problem: /orgs\.Globex: .*lowercase/ },
  { id: 'this organisation', text: `orgs: { acme: { keys: ${KEY} } }`, problem: /this organisation itself/ },
  {
    id: 'two orgs with one key',
    text: `orgs: { globex: { keys: ${KEY} }, initech: { keys: [${OTHER_KEY}, ${KEY}] } }`,
    problem: /initech\.keys: .*globex/,
  },
  {
    id: 'two rules with one name',
    text: globexWith('share: [{ name: share-2 }, {}]'),
    problem: /share\[1\]: .*share-2/,
  },
  {
    id: 'a test of a misspelt org, which would always be denied',
    text: `${globexWith()}\ntests: { accept: { org: glbex, kind: pr_created, general: qa }, expect: deny }`,
    problem: /tests\[0\]: names the unknown org glbex.* did you mean globex\?/,
  },
  {
    id: 'a test of nothing',
    text: `${globexWith()}\ntests: { expect: deny }`,
    problem: /tests\[0\]: must have exactly one of/,
  },
];

for (const { id, text, problem } of PROBLEMS) {
  test(`policy / orgs / file / refused: ${id}`, () => {
    const problems = problemsIn(text);
    assert.equal(problems.length, 1, problems.join('\n'));
    assert.match(problems[0] ?? '', problem);
  });
}

test('policy / orgs / file / it may be empty, or have lists that are still empty', () => {
  for (const text of ['', 'orgs:', globexWith('addresses:', 'share:', 'accept:'), 'orgs: {}\ntests:\n']) {
    assert.deepEqual(problemsIn(text), []);
  }
});

test('policy / orgs / file / it accepts the spellings of the configuration', () => {
  const policy = policyWith(
    'addresses: mesh.globex.example, [2001:db8::7]:80',
    'share:',
    '  - kinds: pr_created, pr_updated',
    '    repositories: */app',
    '    private: yes',
    'quota: { offers: "20", bytes: 1.5 MiB }',
  );
  const globex = policy.get('globex');
  const [rule] = globex?.share ?? [];
  assert.deepEqual([rule?.kinds, rule?.repositories, rule?.private], [['pr_created', 'pr_updated'], ['*/app'], true]);
  assert.deepEqual(globex?.quota, { offers: 20, bytes: 1_572_864 });
  assert.deepEqual(globex?.addresses[0], { host: 'mesh.globex.example', port: 7947 });
});

test('policy / orgs / file / the example is valid', () => {
  const text = readFileSync(join(import.meta.dirname, '../../../../../orgs.example.yaml'), 'utf8');
  const read = readPolicy(text, { file: 'orgs.example.yaml', self: 'acme' });
  assert.ok(read.ok);
  assert.deepEqual([[...read.policy.keys()], read.tests], [['globex', 'initech'], 8]);
});

function sharedOf(policy: Policy): string[] {
  const question = {
    org: 'globex',
    general: 'security-general',
    kind: 'pr_created',
    labels: [],
    private: false,
  } as const;
  return ['acme/app', 'acme/HR'].filter((repository) => decideShare(policy, { ...question, repository }).allowed);
}

for (const exclusion of ['!acme/hr.git', '"!https://github.com/acme/hr"', '“!Acme/hr”']) {
  test(`policy / orgs / file / ${exclusion} keeps that repository back`, () => {
    assert.deepEqual(sharedOf(policyWith(`share: { repositories: [acme/*, ${exclusion}] }`)), ['acme/app']);
  });
}

test('policy / orgs / file / bare exclusions hold with line ends of Windows', () => {
  const text = globexWith('share:', '  - repositories:', '      - acme/*', '      - !acme/hr', '');
  const read = readPolicy(text.replaceAll('\n', '\r\n'), { file: 'orgs.yaml' });
  assert.deepEqual(read.ok && sharedOf(read.policy), ['acme/app']);
});

for (const rule of [
  'repositories: [acme/*, "!hr"]',
  'repositories: ["!acme/hr;acme/pay"]',
  'labels: "!secret !legal"',
]) {
  test(`policy / orgs / file / a rule with ${rule} shares nothing, and the file is used with a warning`, () => {
    const tests =
      'tests: { share: { org: globex, kind: pr_created, general: qa, repository: acme/app }, expect: allow }';
    const read = readPolicy(`${globexWith(`share: { ${rule} }`)}\n${tests}`, { file: 'orgs.yaml' });
    assert.ok(read.ok);
    assert.deepEqual([sharedOf(read.policy), read.tests], [[], 0]);
    const [cause = '', broken = ''] = read.warnings.map(formatProblem);
    assert.match(cause, /^orgs\.yaml:4: orgs\.globex\.share\[0\]\.\w+\[\d\]: .*share-1.* nothing$/);
    assert.match(broken, /tests\[0\]: expects allow/);
  });
}
