import assert from 'node:assert/strict';
import { before, describe, it, test } from 'node:test';
import type { EventId } from '../../protocols/ids.ts';
import type { RecordType } from '../../protocols/records/record.ts';
import { SEED } from '../support/seeded-data.ts';
import { NODES, OfficeMesh } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { monthOf, REVIEWERS } from './month/plan.ts';
import { tallyOf } from './month/tally.ts';
import { Team } from './month/team.ts';
import { chanceOf } from './whole/chance.ts';

/** What a team sees and pays for 40 pull requests and 40 issues. */
const EXPECTED = {
  events: 1_627,
  tasks: 909,
  modelCalls: 756,
  comments: 66,
  edits: 18,
  reviews: 20,
  remarks: 20,
};
/** Thousands of tokens; a few more words in a prompt are fine. */
const TOKENS = 1_040;

/** Lists where comments are, and which faults were reported on lines. */
function seenOf({ github }: OfficeMesh): readonly string[] {
  const comments = github.comments.filter(({ by }) => by === BOT).map(({ number }) => `comment at #${number}`);
  const remarks = github.reviews.flatMap(({ said }) => said.comments ?? []);
  return [...comments, ...remarks.map(({ text }) => /fault-\d+/.exec(text)?.[0] ?? text)].sort();
}

test('sim / month / people see the same, without duplicates, if daemons are killed in every round', async () => {
  const month = monthOf(2, { pulls: 10, issues: 10 });
  const chance = chanceOf(SEED);
  const [calm, rough] = [await OfficeMesh.open(), await OfficeMesh.open()];
  await new Team(month, calm).work();
  await new Team(month, rough).work(() => {
    for (const { name } of NODES) rough.killIn(chance.whole(0, 8_000), name);
  });
  assert.deepEqual(seenOf(rough), seenOf(calm), `SEED=${SEED}`);
});

describe('a month of a team', () => {
  const month = monthOf(1);
  let mesh: OfficeMesh;
  let team: Team;

  before(async () => {
    mesh = await OfficeMesh.open();
    team = new Team(month, mesh);
    await team.work();
  });

  const all = <T extends RecordType>(type: T) => mesh.records.filter((record) => record.type === type);
  const ofMesh = (number: number) =>
    mesh.github.comments.filter((comment) => comment.by === BOT && comment.number === number);
  const typeOf = (id: EventId) => {
    const found = mesh.records.find((record) => record.type === 'event' && record.event.id === id);
    return found?.type === 'event' ? found.event.type : '';
  };

  it('sim / month / no task is abandoned, and nothing needs attention', () => {
    assert.deepEqual(mesh.troubles, []);
    assert.deepEqual(all('dead'), []);
  });

  it('sim / month / each reviewer reviews each head once', () => {
    const looks = mesh.records.flatMap((record) => {
      const review = record.type === 'done' ? record.result.review : undefined;
      return record.type === 'done' && review ? [`${record.result.general} ${review.head}`] : [];
    });
    assert.equal(new Set(looks).size, looks.length, 'so does every other general');
    const heads = team.pulls.flatMap(({ number }) => mesh.github.headsOf(number));
    for (const reviewer of REVIEWERS) {
      const expected = heads.map((head) => `${reviewer}-general ${head}`);
      assert.deepEqual(looks.filter((look) => look.startsWith(`${reviewer}-general`)).sort(), expected.sort());
    }
  });

  it('sim / month / each fault is reported once, on its line', () => {
    const remarks = mesh.github.reviews.flatMap(({ said }) =>
      (said.comments ?? []).map((each) => ({ ...each, sha: said.sha })),
    );
    const told = remarks.map(({ text }) => /fault-\d+/.exec(text)?.[0]);
    assert.deepEqual(
      told.sort(),
      month.faults.map(({ id }) => id),
    );
    for (const { sha, path, line, text } of remarks) {
      const id = /fault-\d+/.exec(text)?.[0] ?? 'none';
      assert.ok(mesh.github.textAt(sha, path).split('\n')[line - 1]?.includes(id), `${path}:${line} is not ${id}`);
    }
  });

  it('sim / month / a pull request with a fault gets one summary, all others no comment', () => {
    for (const { plan, number } of team.pulls) {
      const isFaulty = Object.values(plan.heads[0] ?? {}).some((text) => text.includes('fault-'));
      const texts = ofMesh(number).map(({ body }) => body);
      assert.equal(texts.length, isFaulty ? 1 : 0, texts.join('\n---\n'));
    }
  });

  it('sim / month / each unclear text of an issue is asked about once, and bots get no comments', () => {
    for (const { plan, number } of team.issues) {
      const texts = ofMesh(number).map(({ body }) => body);
      const questions = texts.filter((text) => text.includes('For whom is it?'));
      assert.equal(questions.length, plan.isUnclear ? 1 : 0, texts.join('\n---\n'));
      const isUnderstood = !plan.isOfBot && (!plan.isUnclear || plan.answer !== undefined);
      assert.equal(texts.length - questions.length, isUnderstood ? 1 : 0, texts.join('\n---\n'));
    }
  });

  it('sim / month / housekeeping events cause no model calls and no comments', () => {
    const worked = new Set(
      mesh.records.flatMap((record) =>
        record.type === 'done' && record.result.engine === 'model' ? [typeOf(record.eventId)] : [],
      ),
    );
    assert.deepEqual([...worked].sort(), [
      'com.github.issue_comment.created',
      'com.github.issues.opened',
      'com.github.pull_request.closed',
      'com.github.pull_request.opened',
      'com.github.pull_request.synchronize',
      'com.github.push',
    ]);
  });

  it('sim / month / the costs match the docs', () => {
    const { thousandTokens, ...counts } = tallyOf(mesh);
    assert.deepEqual(counts, EXPECTED);
    assert.ok(Math.abs(thousandTokens - TOKENS) < TOKENS / 10, `${thousandTokens} thousand tokens`);
  });
});
