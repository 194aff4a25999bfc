import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainRendering } from '../../../../../daemon/commands/cli/commands/work/explain/event-view.ts';
import { PLAIN } from '../../../../../daemon/commands/cli/output/paint.ts';
import { statusRendering } from '../../../../../daemon/commands/cli/views/status.ts';
import { renderTask } from '../../../../../daemon/commands/cli/views/task.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { EXPLAIN_MODEL, NOW, WELL } from './fixture-views.ts';

const RUN = { engine: 'model', agent: 'claude' } as const;
const BY = [
  { id: 'a model', by: { engine: 'model', model: 'gpt-6-luna' }, said: 'model gpt-6-luna' },
  { id: 'rules', by: { engine: 'offline-rules', model: undefined }, said: 'the fixed rules' },
  { id: 'a coding agent', by: { ...RUN, model: 'opus' }, said: 'the coding agent claude, model opus,' },
  { id: 'a coding agent of any model', by: { ...RUN, model: undefined }, said: 'the coding agent claude' },
] as const;
for (const { id, by, said } of BY) {
  test(`cli / explain / an answer of ${id} says so`, () => {
    const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
    const result = Object.assign({}, task.result, by);
    const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: undefined, now: NOW });
    assert.ok(text.includes(`answered by ${said} in 2`), text);
  });
}

test('cli / explain / an investigation without a result shows its leads', () => {
  const [{ result = assert.fail(), ...task } = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
  const interim = { ...result, answer: { ...result.answer, summary: 'The Pods crash.' } };
  const text = renderTask({ ...task, interim }, {}, { paint: PLAIN, wide: false, width: undefined, now: NOW });
  assert.match(text, /leads, until a model answers:\n +The Pods crash\./);
});

test('cli / explain / what is wrong with the settings of a repository stands beside the answer', () => {
  const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
  const notes = ['.mindmesh.yaml:2: reviews.drafts: must be on or off, not text'];
  const result = Object.assign({}, task.result, { notes });
  const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: undefined, now: NOW });
  assert.ok(text.includes(`note ${notes[0]}`), text);
});

for (const [key, cause] of Object.entries({ seconds: 'answer', turns: 'size', tokens: 'size' })) {
  test(`cli / explain / budget.${key} is named as the cause, with the fix`, () => {
    const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
    const incomplete = { state: 'not-done', cause };
    const result = Object.assign({}, task.result, { incomplete, degraded: `it is used up (budget.${key})` });
    const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: 200, now: NOW });
    assert.match(text, new RegExp(`because the general reached its own limit.*\n +fix: raise budget\\.${key} in`));
  });
}

test('cli / status / a pause that matches no known repository is marked', () => {
  const view = { ...WELL, paused: ['acme/shpo', 'acme/app'], unmatchedPauses: ['acme/shpo'] };
  const text = statusRendering.table(view, { paint: PLAIN, wide: false, width: 200, now: NOW });
  assert.match(text, /paused +acme\/shpo \(matches no known repository\), acme\/app\n/);
});

test('cli / explain / an event of a pause names it by its recorded rule, which outlasts the pause', () => {
  const view = { ...EXPLAIN_MODEL, rule: 'repository-paused', tasks: [] };
  const text = explainRendering.table(view, { paint: PLAIN, wide: false, width: 200, now: NOW });
  assert.match(text, /no general: the applied routes\.yaml paused this repository when the event arrived/);
});

test('cli / explain / the verdict of a diagnosis has its own line', () => {
  const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
  const answer = { ...task.result?.answer, summary: 'The disk is full.\n\nNo change explains the alert.' };
  const result = Object.assign({}, task.result, { answer, change: { verdict: 'none' } });
  const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: undefined, now: NOW });
  assert.match(text, /is full\.\n +No change explains the alert\.\n/);
});

test('cli / explain / an answer of another org shows the org, its cost, and where to find the work there', () => {
  const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
  const usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
  const theirs = { promptTokens: 70, completionTokens: 8, costUsd: 0.25 };
  const about = { org: 'globex', cluster: 'eu', peer: peerNamed('g'), task: 'f'.repeat(32), rule: 'pulls' };
  const result = Object.assign({}, task.result, { usage, lentBy: { ...about, usage: theirs } });
  const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: 200, now: NOW });
  assert.match(text, /answered .*gpt-4o-mini.* globex in 2.*70\+8 tokens, \$0\.2500/);
  assert.match(text, /rule pulls.* …\w{8} .*globex; globex .*`mindmesh explain f{32}`/);
});

test('cli / explain / work for another org names the org and the rule that accepted it', () => {
  const askedBy = { org: 'acme', task: 'f'.repeat(32), general: 'security-general', rule: 'reviews' };
  const text = explainRendering.table(
    { ...EXPLAIN_MODEL, askedBy: { ...askedBy, peer: peerNamed('g') } },
    { paint: PLAIN, wide: false, width: 200, now: NOW },
  );
  assert.match(text, /asked by .*org acme.* …\w{8}\b.*security-general.*rule reviews/);
});

const AWAITED = [
  { awaits: { org: 'globex' }, said: /approval .*globex\n/ },
  {
    awaits: { subject: 'org/acme/x', textHash: 'f'.repeat(64) },
    said: /waiting for an approval: `mindmesh approvals approve org\/acme\/x f{12}`\n/,
  },
] as const;
for (const { awaits, said } of AWAITED) {
  test(`cli / explain / a task that waits for a person says so: ${said.source}`, () => {
    const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
    assert.match(renderTask({ ...task, awaits }, {}, { paint: PLAIN, wide: false, width: 200, now: NOW }), said);
  });
}

test('cli / status / says which other orgs are connected', () => {
  const orgs = [
    { name: 'globex', connected: true },
    { name: 'initech', connected: false },
  ];
  const look = { paint: PLAIN, wide: false, width: 200, now: NOW };
  assert.match(statusRendering.table({ ...WELL, orgs }, look), /other orgs +globex connected, initech not connected\n/);
  assert.doesNotMatch(statusRendering.table(WELL, look), /other orgs/);
});

test('cli / explain / a viewer learns why the text of another org is missing', () => {
  const askedBy = { org: 'acme', task: 'f'.repeat(32), general: 'security-general', rule: 'reviews' };
  const withheld = 'token ada has the role viewer, and this needs operator';
  const look = { paint: PLAIN, wide: false, width: 200, now: NOW };
  assert.match(explainRendering.table({ ...EXPLAIN_MODEL, askedBy, withheld }, look), /text +token ada .*role/);
});

test('cli / explain / findings that needed no verification are not reported as unchecked', () => {
  const judgements = [{ remarks: ['aaaaaa', 'bbbbbb'], verdicts: [], isSkipped: true as const }];
  const look = { paint: PLAIN, wide: false, width: 200, now: NOW };
  const text = explainRendering.table({ ...EXPLAIN_MODEL, judgements }, look);
  assert.match(text, /Verification of findings\n +not needed for 2 minor findings of one reviewer\n/);
  assert.doesNotMatch(text, /not checked/);
});

test('cli / status / an assumed context window is a note with its fix, not a problem', () => {
  const view = { ...WELL, assumedContexts: [{ model: 'local/qwen', tokens: 32_768 }] };
  const text = statusRendering.table(view, { paint: PLAIN, wide: false, width: undefined, now: NOW });
  assert.match(
    text,
    /note \(model\): .*local\/qwen.* 32768 tokens are assumed\n {2}fix: .*model\.catalog.*No problems found/s,
  );
});

test('cli / status and explain / what a general may not post is a note with its fix', () => {
  const unposted = [{ problem: 'triage-general cannot set labels', fix: 'Set effects.labels.' }];
  const look = { paint: PLAIN, wide: false, width: undefined, now: NOW };
  const note = /^note \(effects\): triage-general cannot set labels\n {2}fix: Set effects\.labels\.$/m;
  assert.match(statusRendering.table({ ...WELL, unposted }, look), note);
  assert.match(explainRendering.table({ ...EXPLAIN_MODEL, unposted }, look), note);
});

test('cli / status / older nodes are named, and are no problem', () => {
  const text = statusRendering.table(
    { ...WELL, olderNodes: ['a', 'b'] },
    { paint: PLAIN, wide: false, width: undefined, now: NOW },
  );
  assert.match(text, /\nVersions differ: an older one runs on a, b\. Finish the upgrade .*\n\nNo problems found/);
});

const CRASH = {
  level: 'warning',
  about: 'mesh',
  problem: 'no heartbeat from node worker-a for 2m5s, and it did not announce a shutdown or hand back its tasks',
  fix: 'Start the node, or check its network. If you removed it, run `mindmesh peers forget worker-a` on an orchestrator.',
} as const;

test('cli / status / wraps problems to the window without breaking a command, and not in a pipe', () => {
  const render = (width?: number) =>
    statusRendering.table({ ...WELL, concerns: [CRASH] }, { paint: PLAIN, wide: false, width, now: NOW });
  assert.deepEqual(
    render(80)
      .split('\n')
      .filter((line) => line.length > 80),
    [],
  );
  assert.match(render(80), /^1 problem needs attention:\nwarning \(mesh\): no heartbeat/);
  assert.match(render(80), /\n {7}`mindmesh peers forget worker-a` on/);
  assert.ok(render().includes(`: ${CRASH.problem}\n  fix: ${CRASH.fix}\n`));
});

test('cli / status / that the node is not ready or revoked comes before its other problems', () => {
  const look = { paint: PLAIN, wide: false, width: 80, now: NOW };
  const view = { ...WELL, concerns: [CRASH] };
  assert.match(statusRendering.table({ ...view, ready: false }, look), /^reviewers is not ready: .*\n\n1 problem/);
  assert.match(statusRendering.table({ ...view, isRevoked: true }, look), /^reviewers is revoked: .*\n\n1 problem/);
});

test('cli / explain / a skipped task is not called an answer of the fixed rules', () => {
  const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
  const result = Object.assign({}, task.result, { engine: 'offline-rules', passed: 'no signal' } as const);
  const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: undefined, now: NOW });
  assert.match(text, /skipped without a model call in 2/);
  assert.doesNotMatch(text, /answered by/);
});

test('cli / explain / a task that skipped the change is not needed, as in the timeline', () => {
  const [task = assert.fail('no task')] = EXPLAIN_MODEL.tasks;
  const result = Object.assign({}, task.result, { passed: 'no signal' });
  const text = renderTask({ ...task, result }, {}, { paint: PLAIN, wide: false, width: 200, now: NOW });
  assert.match(text, /^\S+ not needed /);
});
