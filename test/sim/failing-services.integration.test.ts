import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConcernFacts } from '../../operator/health/concerns/concern.ts';
import { checkSilentServices } from '../../operator/health/concerns/services.ts';
import type { ServiceRequest } from '../../protocols/api/service.ts';
import { MeshError } from '../../protocols/errors.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import type { Endpoint } from '../../roles/ports/endpoints.ts';
import { peerNamed } from '../fakes/cards.ts';
import { filler } from '../fakes/flaw-finder.ts';
import { NODES } from './month/office.ts';
import { openReviewDesk } from './reconciliation/desk.ts';

const SOON_MS = 20_000;
const CONCURRENCY = 2;
/** Each reviews the directory of its name. */
const SERVICES = ['schema', 'locales'] as const;
type Service = (typeof SERVICES)[number];

/** A mesh with a reviewer for each service. Until `repair`, `schema` is down and `locales` hangs. */
async function openOffice({ isProbed = true } = {}) {
  const calls: Record<string, ServiceRequest[]> = { schema: [], locales: [] };
  const outages = new Map(isProbed ? [['schema', { since: 0 }]] : []);
  const repaired = Promise.withResolvers<void>();
  let isRepaired = false;
  const findEndpoint = (endpoint: string): Endpoint => ({
    probe: async () => {},
    send: async (request) => {
      calls[endpoint]?.push(request);
      if (endpoint === 'schema' && !isRepaired)
        throw new MeshError('endpoint-unavailable', { endpoint, problem: 'HTTP 503' });
      await repaired.promise;
      return { answer: { analysis: '', findings: [] } };
    },
  });
  const endpoints = SERVICES.map((name) => ({ name, generals: [name], concurrency: CONCURRENCY }));
  const desk = await openReviewDesk({
    optIn: { from: [peerNamed('desk')], routing: { reviewers: 'one', digest: 'local' } },
    nodes: NODES.map((node) => (node.role === 'general' ? { ...node, card: { endpoints } } : node)),
    equip: (_, office) => ({ ...office, generals: { ...office.generals, findEndpoint, endpointOutages: outages } }),
  });
  const { mesh, github, check } = desk;
  let branches = 0;
  const open = (directory: string, isDraft = false) =>
    github.openPull('ada', { branch: `work-${++branches}`, isDraft, files: { [`${directory}/a.ts`]: filler('a', 2) } });
  const apply = async (names: readonly Service[]) => {
    const sets = mesh.nodeOf('desk').sets ?? assert.fail('not opted in');
    const files = names.map((name) => ({
      name: `${name}.md`,
      text: `---\nendpoint: ${name}\nwhen: { paths: [${name}/] }\n---\nCheck it.\n`,
    }));
    await mesh.during(sets.write({ files, by: 'alice', replaces: sets.newest()?.id }));
    await mesh.pass(SOON_MS);
  };
  return {
    ...desk,
    calls,
    open,
    apply,
    /** Opens pull requests that wait for the services. */
    fill: async (count: number) => {
      const numbers = SERVICES.flatMap((name) => Array.from({ length: count }, () => open(name)));
      await mesh.pass(SOON_MS);
      return numbers;
    },
    /** Returns the seconds until a pull request that concerns no service passes, at most 60. */
    timeOtherPull: async () => {
      const number = open('src');
      let seconds = 0;
      for (; seconds < 60 && check(number) !== 'success'; seconds++) await mesh.pass(1_000);
      return seconds;
    },
    repair: () => {
      isRepaired = true;
      outages.clear();
      mesh.nodeOf('staff').general?.endpointChanged('schema');
      repaired.resolve();
    },
  };
}

test('failing services / a pull request outside their paths passes as fast as without them (W4)', async () => {
  const { mesh, apply, fill, timeOtherPull, calls, check, repair } = await openOffice();
  const without = await timeOtherPull();
  await apply(SERVICES);
  const waiting: number[] = [];
  // The places of `locales` are free, then taken, and then its capacity is used up.
  for (const count of [0, 3, 9]) {
    waiting.push(...(await fill(count)));
    assert.equal(await timeOtherPull(), without, `behind ${waiting.length} pull requests`);
  }
  assert.deepEqual([calls.schema?.length, calls.locales?.length], [0, CONCURRENCY]);
  assert.deepEqual(new Set(waiting.map(check)), new Set(['pending']));
  repair();
  await mesh.pass(MINUTE_MS);
  assert.deepEqual(new Set(waiting.map(check)), new Set(['success']));
  assert.deepEqual([calls.schema?.length, calls.locales?.length], [12, 12]);
});

test('failing services / skips neither wait for the pause after a 503, nor end it (W4)', async () => {
  const { mesh, apply, open, timeOtherPull, calls, checkAt, github } = await openOffice({ isProbed: false });
  github.settings = 'reviews:\n  drafts: false\n';
  const without = await timeOtherPull();
  await apply(['schema']);
  open('schema');
  await mesh.pass(10 * MINUTE_MS);
  const before = calls.schema?.length ?? 0;
  for (let round = 0; round < 4; round++) assert.equal(await timeOtherPull(), without);
  const draft = open('schema', true);
  await mesh.pass(SOON_MS);
  assert.match(checkAt(github.stateOf(draft).head)?.title ?? '', /starts when the draft is marked as ready/);
  assert.ok((calls.schema?.length ?? 0) <= before + 1);
});

test('failing services / removing the general releases the checks that waited for it, and no others (W12)', async () => {
  const { mesh, apply, fill, check, checkAt, github } = await openOffice();
  await apply(SERVICES);
  const waiting = await fill(3);
  await apply(['schema']);
  await mesh.pass(SOON_MS);
  assert.deepEqual(waiting.map(check), ['pending', 'pending', 'pending', 'success', 'success', 'success']);
  await apply([]);
  await mesh.pass(SOON_MS);
  assert.deepEqual(
    new Set(waiting.map((number) => checkAt(github.stateOf(number).head)?.title)),
    new Set(
      [2, 3].map(
        (version) => `Reviewed: no open findings; changed by definitions version ${version}, applied by alice`,
      ),
    ),
  );
});

test('failing services / status names a silent service only while tasks wait for it', async () => {
  const { mesh, apply, open, timeOtherPull, repair } = await openOffice();
  const listProblems = () =>
    checkSilentServices({ serviceBacklogs: mesh.nodeOf('staff').general?.listBacklogs() } as ConcernFacts).map(
      ({ problem }) => problem,
    );
  await apply(['locales']);
  open('locales');
  await mesh.pass(2 * MINUTE_MS);
  assert.deepEqual(listProblems(), []);
  open('locales');
  open('locales');
  await mesh.pass(SOON_MS);
  assert.deepEqual(listProblems(), []);
  await mesh.pass(MINUTE_MS);
  // A skip is no answer of the service.
  await timeOtherPull();
  assert.match(listProblems().join(), /^the service locales has not answered/);
  repair();
  await mesh.pass(SOON_MS);
  assert.deepEqual(listProblems(), []);
});
