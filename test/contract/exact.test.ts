import { OutsideWorld } from '../fakes/effect-world.ts';
import { keyNumber } from './converging.suite.ts';
import { exactSuite } from './exact.suite.ts';

const SIGNAL = new AbortController().signal;
const repository = 'acme/app';

exactSuite('effects / an outside with names, in memory', async () => {
  const world = new OutsideWorld();
  const target = { repository, number: 1 };
  const other = { hops: 1, key: keyNumber(2) };
  const disturb = async () => {
    await world.exact().create(target, other, 'another', SIGNAL);
  };
  return { adapter: world.exact(), target, body: 'text', disturb, read: async () => structuredClone(world.items) };
});
