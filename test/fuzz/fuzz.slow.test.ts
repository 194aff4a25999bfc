import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { seeded } from '../fakes/manual-runtime.ts';
import { SEED } from '../support/seeded-data.ts';
import { openKinds } from './kinds.ts';
import { tryOne } from './run.ts';

/** `npm run fuzz` makes any number. */
const COUNT = 800;

const { kinds, close } = await openKinds();
after(close);

for (const [name, kind] of Object.entries(kinds)) {
  test(`fuzz / ${name} / valid ones are accepted, so a refusal means something`, async () => {
    for (const input of kind.valid) {
      assert.equal(kind.mustBeRefused(input), false, Buffer.from(input).toString('latin1'));
      assert.equal(await kind.read(input, seeded(1)), 'accepted', Buffer.from(input).toString('latin1'));
    }
  });

  test(`fuzz / ${name} / malformed ones are refused`, async () => {
    for (let seed = SEED; seed < SEED + COUNT; seed++) {
      assert.equal(await tryOne(kind, seed), undefined, `npm run fuzz -- ${name} --count 1 --seed ${seed}`);
    }
  });
}
