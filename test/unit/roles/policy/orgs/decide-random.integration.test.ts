import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideAccept, decideShare } from '../../../../../roles/policy/orgs/decide.ts';
import { buildPolicy, OrgsFileSchema } from '../../../../../roles/policy/orgs/schema.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { SEED } from '../../../../support/seeded-data.ts';
import { naiveAccept, naiveShare, type RawRule } from './naive-policy.ts';
import { KEY, policyWith } from './policies.ts';

/** Policies in a run, each with one question. */
const POLICIES = 100_000;
/** Random rules that the policies combine: reading each policy from a file would take most of the time. */
const RULES = 2_000;

const KINDS = ['pr_created', 'issue_opened', 'security_alert'] as const;
const GENERALS = ['security-general', 'triage-general', 'custom'];
const SEVERITIES = ['low', 'high'] as const;
const REPOSITORIES = ['acme/app', 'acme/lib', 'Acme/App', 'initech/app', ''];
const LABELS = ['bug', 'area/api', 'Partner'];
const REPOSITORY_PATTERNS = ['*', 'acme/*', '*/app', 'ACME/lib', 'acme/app', '!acme/lib', '!*/app'];
const LABEL_PATTERNS = ['bug', 'area/*', '*', 'partner', '!bug', '!area/*'];

class Dice {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = seeded(seed);
  }

  chance(of: number): boolean {
    return this.#random() < of;
  }

  one<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random() * items.length)] as T;
  }

  /** One to three items. */
  some<T>(items: readonly T[]): T[] {
    return Array.from({ length: 1 + Math.floor(this.#random() * 3) }, () => this.one(items));
  }
}

function randomRule(dice: Dice): RawRule {
  return {
    ...(dice.chance(0.5) && { kinds: dice.some(KINDS) }),
    ...(dice.chance(0.5) && { repositories: dice.some(REPOSITORY_PATTERNS) }),
    ...(dice.chance(0.2) && { labels: dice.some(LABEL_PATTERNS) }),
    ...(dice.chance(0.2) && { severity: dice.some(SEVERITIES) }),
    ...(dice.chance(0.5) && { generals: dice.some(GENERALS) }),
    ...(dice.chance(0.5) && { private: dice.chance(0.7) }),
  };
}

function randomQuestion(dice: Dice) {
  return {
    kind: dice.one(KINDS),
    repository: dice.one(REPOSITORIES),
    labels: dice.chance(0.5) ? dice.some(LABELS) : [],
    ...(dice.chance(0.5) && { severity: dice.one(SEVERITIES) }),
    general: dice.one(GENERALS),
    private: dice.chance(0.5),
  };
}

/** Rules as they stand in a file, and as the file's schema reads them. */
function randomRules(dice: Dice) {
  const share = Array.from({ length: RULES }, () => randomRule(dice));
  const accept = share.map(({ kinds, generals = [dice.one(GENERALS)] }) => ({ ...(kinds && { kinds }), generals }));
  const { globex } = OrgsFileSchema.parse({ orgs: { globex: { keys: [KEY], share, accept } } }).orgs;
  assert.ok(globex);
  return {
    org: globex,
    share: share.map((raw, at) => ({ raw, read: globex.share[at] ?? assert.fail() })),
    accept: accept.map((raw, at) => ({ raw, read: globex.accept[at] ?? assert.fail() })),
  };
}

test('policy / orgs / random policies decide as the documentation says', () => {
  const dice = new Dice(SEED);
  const { org, ...rules } = randomRules(dice);
  let allowed = 0;
  for (let i = 0; i < POLICIES; i++) {
    const question = { ...randomQuestion(dice), org: dice.chance(0.95) ? 'globex' : 'initech' };
    const share = dice.chance(0.15) ? [] : dice.some(rules.share);
    const accept = dice.chance(0.15) ? [] : dice.some(rules.accept);
    const read = { ...org, share: share.map((each) => each.read), accept: accept.map((each) => each.read) };
    const policy = buildPolicy({ orgs: { globex: read }, tests: [] });
    const isShare = dice.chance(0.7);
    const raw = (isShare ? share : accept).map((each): RawRule => each.raw);
    const verdict = isShare ? decideShare(policy, question) : decideAccept(policy, question);
    const found = isShare ? naiveShare(raw, question) : naiveAccept(raw, question);
    const expected = question.org === 'globex' ? found : -1;
    const actual = verdict.allowed ? Number(verdict.rule.name.split('-')[1]) - 1 : -1;
    if (actual !== expected) {
      assert.fail(`SEED=${SEED}: rule ${actual}, not ${expected}: ${JSON.stringify({ isShare, raw, question })}`);
    }
    if (verdict.allowed) allowed += 1;
  }
  assert.ok(allowed > 0.25 * POLICIES && allowed < 0.45 * POLICIES, `SEED=${SEED}: ${allowed} of ${POLICIES} allow`);
});

test('policy / orgs / the rule that a denial suggests allows what was denied', () => {
  const dice = new Dice(SEED);
  for (let i = 0; i < 300; i++) {
    const question = { ...randomQuestion(dice), org: 'globex' };
    for (const [list, decide] of [
      ['share', decideShare],
      ['accept', decideAccept],
    ] as const) {
      const denied = decide(policyWith(), question);
      assert.ok(!denied.allowed);
      const [, rule = ''] = /`- (\{.*\})`$/.exec(denied.fix ?? '') ?? [];
      assert.ok(decide(policyWith(`${list}: [${rule}]`), question).allowed, `SEED=${SEED}: ${denied.fix}`);
    }
  }
});
