import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MatchersSchema } from '../../../../protocols/settings/matchers.ts';
import { selectsAlert } from '../../../../roles/policy/alert-selection.ts';

const labels = { team: 'db', code: '503', note: 'a, "b"\n', 'k8s.app': 'my shop', long: `${'a'.repeat(500)}!` };
const selects = (written: unknown): boolean =>
  selectsAlert(MatchersSchema.parse(written), { id: 'a', labels, severity: 'high' });

test('an alert is selected if all matchers accept it', () => {
  for (const written of [
    'team="db"',
    ' { team = db , code != "200", } ',
    ['team=~web|db', 'team!~d'],
    'team=~"(?i)DB", team=~"[[:alpha:]]{1,63}"',
    String.raw`code=~"5\d\\d", code=~\d{3}`,
    String.raw`note="a, \"b\"\n"`,
    'k8s.app=my shop, "k8s.app"!=""',
    'absent="", absent=, absent!=x, constructor=""',
    { team: 'db', note: labels.note },
    { 'team="db"': null },
  ])
    assert.ok(selects(written), JSON.stringify(written));
  for (const written of ['team=DB', 'team=d.', 'team=~"d|b"', 'absent=~.+', 'team=db,code=1', ['team=db', 'code=1']])
    assert.ok(!selects(written), String(written));
});

test('nested repetitions do not take exponential time', () => {
  assert.ok(!selects('long=~"(a+)+"'));
});

test('unlisted alerts are excluded only by a label that they share', () => {
  const unlisted = { labels, severity: 'high' } as const;
  assert.ok(selectsAlert(undefined, unlisted));
  assert.ok(selectsAlert(['team=db', 'pod=web-0'], unlisted));
  assert.ok(!selectsAlert(['team=web', 'pod=web-0'], unlisted));
});

test('a mistake is rejected with its fix', () => {
  const problemOf = (written: unknown): string => MatchersSchema.safeParse(written).error?.issues[0]?.message ?? '';
  for (const written of ['db', '', '{}', 'a==b', "a='b'", 'a=“b”', 'a="b', 'a="b" c="d"', 'a=b,c', '{a=b', { a: [] }])
    assert.match(problemOf(written), /is not a matcher: write team="db"/, JSON.stringify(written));
  for (const written of ['a=~*b', 'a=~(?!b)', 'a=~b)|(c']) assert.match(problemOf(written), /use RE2 syntax/);
  assert.match(problemOf('team=db severity=critical'), /separate them with a comma/);
  assert.match(problemOf([]), /is empty/);
  assert.match(problemOf(`a=${'b'.repeat(999)}`), /more than 1000 characters/);
  assert.match(problemOf('a=~b{999}c{999}d{999}'), /more than 2000 steps/);
  assert.match(problemOf(Array(101).fill('a=b')), /more than 100 items/);
});
