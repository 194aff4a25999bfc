import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatEquipment } from '../../../../../protocols/display/capability-text.ts';
import { deriveEquipment } from '../../../../../protocols/work/capabilities.ts';
import { markUnfit } from '../../../../../roles/orchestrator/routing/match.ts';
import { deriveNeeds } from '../../../../../roles/orchestrator/routing/needs.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { replyEvent } from '../../../../fakes/replies.ts';
import { offeringOf } from '../samples.ts';

test('orchestrator / needs / a sandbox for proofs counts for proofs, but not for development', () => {
  const cards = {
    developer: { sandbox: true },
    prover: { sandbox: false, proofSandbox: true },
    planner: { sandbox: false },
  } as const;
  const offerings = Object.entries(cards).map(([name, card]) => offeringOf(name, deriveEquipment(card)));
  const listFit = (command: string, pool = offerings) => {
    const needs = deriveNeeds(
      replyEvent(command),
      'developer-general',
      { usesTools: false, isBorrowed: false },
      new MemoryTables(),
    );
    return markUnfit(pool, needs, pool[0]?.org ?? '').flatMap(({ node, missing }) => (missing ? [] : node));
  };
  assert.deepEqual(listFit('/mindmesh prove'), ['developer', 'prover']);
  assert.deepEqual(listFit('/mindmesh prove', offerings.slice(1)), ['prover']);
  assert.deepEqual(listFit('/mindmesh fix'), ['developer']);
  assert.deepEqual(
    offerings.map((each) => formatEquipment(each).sandbox),
    ['yes', 'proofs', 'no'],
  );
});
