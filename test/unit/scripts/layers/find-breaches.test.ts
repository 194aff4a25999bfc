import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BreachKind, describeBreach, findBreaches } from '../../../../scripts/check/layers/find-breaches.ts';
import type { SourceFile } from '../../../../scripts/check/layers/read-source.ts';
import { LAYER_RULES } from '../../../../scripts/check/layers/rules.ts';

interface Case {
  readonly file: string;
  readonly imports?: readonly (string | undefined)[];
  readonly ambient?: readonly string[];
  readonly literals?: readonly string[];
}

function source({ file, imports = [], ambient = [], literals = [] }: Case): SourceFile {
  return {
    file,
    imports: imports.map((specifier) => ({ specifier, line: 7 })),
    ambient: ambient.map((text) => ({ text, line: 9 })),
    literals: literals.map((text) => ({ text, line: 11 })),
  };
}

const allowed: readonly Case[] = [
  { file: 'protocols/event.ts', imports: ['zod', 'zod/v4', 'node:crypto', 'node:buffer', './ids.ts'] },
  { file: 'roles/ports/disk.ts', imports: ['#protocols/record.ts', './runtime.ts'] },
  { file: 'roles/policy/backoff.ts', imports: ['#protocols/ids.ts'] },
  { file: 'roles/replica/log.ts', imports: ['./chain.ts', '../ports/disk.ts', '../policy/backoff.ts', 'zod'] },
  {
    file: 'roles/general/general.ts',
    imports: ['./session.ts', '../ports/model.ts', '../policy/lease.ts', '../replica/log.ts'],
  },
  { file: 'daemon/node/config/load.ts', imports: ['./mesh.ts', '#protocols/errors.ts', 'zod', 'node:fs'] },
  {
    file: 'daemon/adapters/mesh/node.ts',
    imports: ['libp2p', '@libp2p/tcp', '@multiformats/multiaddr', '@libp2p/crypto/keys'],
  },
  {
    file: 'daemon/adapters/mesh/node.ts',
    imports: ['../../node/config/mesh.ts', '#roles/ports/mesh.ts', './gossip.ts', 'node:net'],
  },
  { file: 'daemon/adapters/store/level.ts', imports: ['level'], ambient: ['Date.now', 'setTimeout'] },
  {
    file: 'daemon/web/http/server.ts',
    imports: ['fastify', '@fastify/swagger', 'fastify-type-provider-zod', 'node:http'],
  },
  { file: 'daemon/web/http/webhooks.ts', imports: ['node:http', '#roles/ports/ingest.ts'] },
  { file: 'daemon/adapters/model/openai.ts', imports: ['openai', 'openai/resources/chat'] },
  {
    file: 'daemon/adapters/templates/templates.ts',
    imports: ['handlebars', '#roles/ports/templates.ts', '../../node/config/load.ts'],
  },
  { file: 'daemon/adapters/runtime/log.ts', imports: ['pino'] },
  {
    file: 'daemon/node/node.ts',
    imports: ['../adapters/mesh/node.ts', '../adapters/runtime/log.ts', '#roles/general/general.ts', './lifecycle.ts'],
  },
  { file: 'daemon/node/lifecycle.ts', imports: ['./core.ts'] },
  {
    file: 'daemon/commands/cli/commands/node/run.ts',
    imports: ['../../../../node/node.ts', '../../../../node/config/load.ts', './table.ts', 'yargs', 'yaml'],
  },
  {
    file: 'daemon/commands/cli/commands/node/dev.ts',
    imports: ['../../../../node/node.ts', '../../../dev/dev.ts', '../../../../node/lifecycle.ts'],
  },
  {
    file: 'daemon/commands/cli/commands/maintenance/keygen.ts',
    imports: ['../../../../adapters/mesh/identity.ts', './table.ts'],
  },
  { file: 'daemon/commands/cli/commands/maintenance/check.ts', imports: ['../../../offline/check.ts'] },
  {
    file: 'daemon/commands/dev/mesh.ts',
    imports: [
      './child.ts',
      '../cli/client/client.ts',
      '../../adapters/mesh/identity.ts',
      '../../node/config/load.ts',
      '../../node/lifecycle.ts',
    ],
  },
  { file: 'daemon/main.ts', imports: ['./commands/cli/commands.ts'] },
  { file: 'bench/main.ts', imports: ['fastify', 'probot', '../daemon/node/node.ts'] },
  { file: 'scripts/build.ts', imports: ['esbuild', '../protocols/errors.ts', './check/layers/rules.ts'] },
];

for (const item of allowed) {
  test(`layers / breaches / ${item.file} may import ${item.imports?.join(' ')}`, () => {
    assert.deepEqual(findBreaches([source(item)], LAYER_RULES), []);
  });
}

const refused: readonly (Case & { readonly kind: keyof typeof BreachKind })[] = [
  { kind: 'direction', file: 'protocols/event.ts', imports: ['../roles/ports/disk.ts'] },
  { kind: 'direction', file: 'protocols/event.ts', imports: ['../daemon/adapters/runtime/log.ts'] },
  { kind: 'direction', file: 'protocols/event.ts', imports: ['#roles/ports/disk.ts'] },
  { kind: 'direction', file: 'daemon/adapters/mesh/node.ts', imports: ['#roles/orchestrator/roster.ts'] },
  { kind: 'form', file: 'roles/policy/backoff.ts', imports: ['../../protocols/ids.ts'] },
  { kind: 'form', file: 'roles/replica/log.ts', imports: ['#roles/ports/disk.ts'] },
  { kind: 'restricted', file: 'agents/review/note.ts', imports: ['../context/gate/gate-forge.ts'] },
  { kind: 'direction', file: 'roles/ports/disk.ts', imports: ['../policy/backoff.ts'] },
  { kind: 'direction', file: 'roles/policy/lease.ts', imports: ['../ports/runtime.ts'] },
  { kind: 'direction', file: 'roles/replica/log.ts', imports: ['../general/general.ts'] },
  { kind: 'direction', file: 'roles/general/general.ts', imports: ['../orchestrator/task.ts'] },
  { kind: 'direction', file: 'roles/general/general.ts', imports: ['../../daemon/adapters/store/level.ts'] },
  { kind: 'direction', file: 'roles/general/general.ts', imports: ['../../test/fakes/disk.ts'] },
  { kind: 'direction', file: 'daemon/node/config/load.ts', imports: ['../../adapters/runtime/log.ts'] },
  { kind: 'direction', file: 'daemon/adapters/mesh/node.ts', imports: ['../store/level.ts'] },
  { kind: 'direction', file: 'daemon/adapters/mesh/node.ts', imports: ['../../../roles/orchestrator/roster.ts'] },
  { kind: 'direction', file: 'daemon/web/http/server.ts', imports: ['../../node/node.ts'] },
  { kind: 'direction', file: 'daemon/adapters/runtime/log.ts', imports: ['../mesh/node.ts'] },
  { kind: 'direction', file: 'daemon/node/node.ts', imports: ['../commands/cli/run.ts'] },
  { kind: 'direction', file: 'daemon/commands/cli/commands/node/status.ts', imports: ['../../../../node/node.ts'] },
  { kind: 'direction', file: 'daemon/commands/cli/commands/node/status.ts', imports: ['../../../dev/pointer.ts'] },
  {
    kind: 'direction',
    file: 'daemon/commands/cli/commands/maintenance/keygen.ts',
    imports: ['../../../../adapters/mesh/node.ts'],
  },
  { kind: 'direction', file: 'daemon/commands/dev/dev.ts', imports: ['../../node/node.ts'] },
  { kind: 'direction', file: 'daemon/commands/dev/dev.ts', imports: ['../cli/commands.ts'] },
  { kind: 'direction', file: 'daemon/node/node.ts', imports: ['../commands/dev/dev.ts'] },
  { kind: 'direction', file: 'daemon/main.ts', imports: ['./node/node.ts'] },
  { kind: 'direction', file: 'daemon/adapters/mesh/node.ts', imports: ['../../../bench/main.ts'] },
  { kind: 'direction', file: 'roles/general/general.ts', imports: ['../../../elsewhere.ts'] },
  { kind: 'home', file: 'daemon/web/http/server.ts', imports: ['libp2p'] },
  { kind: 'home', file: 'roles/general/general.ts', imports: ['@libp2p/interface'] },
  { kind: 'home', file: 'daemon/adapters/mesh/node.ts', imports: ['level'] },
  { kind: 'home', file: 'daemon/adapters/mesh/node.ts', imports: ['fastify/types/reply.js'] },
  { kind: 'home', file: 'daemon/adapters/mesh/node.ts', imports: ['yargs/helpers'] },
  { kind: 'homeless', file: 'daemon/adapters/mesh/node.ts', imports: ['left-pad'] },
  { kind: 'homeless', file: 'daemon/adapters/mesh/node.ts', imports: ['esbuild'] },
  { kind: 'homeless', file: 'daemon/web/http/server.ts', imports: ['axios'] },
  { kind: 'builtin', file: 'roles/general/general.ts', imports: ['node:fs'] },
  { kind: 'builtin', file: 'roles/general/general.ts', imports: ['node:timers/promises'] },
  { kind: 'builtin', file: 'protocols/event.ts', imports: ['http'] },
  { kind: 'builtin', file: 'roles/ports/disk.ts', imports: ['node:net'] },
  { kind: 'index', file: 'roles/general/index.ts' },
  { kind: 'index', file: 'daemon/node/index.ts' },
  { kind: 'computed', file: 'daemon/commands/cli/commands.ts', imports: [undefined] },
  { kind: 'ambient', file: 'roles/general/general.ts', ambient: ['Date.now'] },
  { kind: 'ambient', file: 'protocols/event.ts', ambient: ['Math.random'] },
  { kind: 'forge', file: 'roles/policy/trust.ts', literals: ['com.github.push'] },
  { kind: 'roomless', file: 'utils/strings.ts' },
  { kind: 'roomless', file: 'roles/helpers.ts' },
];

for (const { kind, ...item } of refused) {
  const what = item.imports?.join(' ') ?? item.ambient?.join(' ') ?? item.literals?.join(' ') ?? 'nothing';
  test(`layers / breaches / ${item.file} with ${what} is a breach: ${kind}`, () => {
    const breaches = findBreaches([source(item)], LAYER_RULES);
    assert.deepEqual(
      breaches.map((breach) => breach.kind),
      [kind],
    );
  });
}

test('layers / breaches / every kind of breach in a single file is shown above', () => {
  const kinds: Record<Exclude<keyof typeof BreachKind, 'cycle'>, true> = {
    roomless: true,
    index: true,
    computed: true,
    direction: true,
    restricted: true,
    form: true,
    builtin: true,
    homeless: true,
    home: true,
    ambient: true,
    forge: true,
  };
  assert.deepEqual([...new Set(refused.map(({ kind }) => kind))].sort(), Object.keys(kinds).sort());
});

test('layers / breaches / a breach names file, line and what is wrong', () => {
  const [breach] = findBreaches([source({ file: 'daemon/adapters/mesh/node.ts', imports: ['level'] })], LAYER_RULES);
  assert.equal(
    breach && describeBreach(breach),
    'daemon/adapters/mesh/node.ts:7 imports a package that has its home elsewhere: level',
  );
});

const kindsOf = (...cases: readonly Case[]) => findBreaches(cases.map(source), LAYER_RULES).map(({ kind }) => kind);

for (const literal of ['com.github.push', '^com\\.github\\.', 'github-not-found', 'github:', 'https://github.com/']) {
  test(`layers / forge / ${literal} stands only in GitHub's table and normaliser`, () => {
    const literals = [literal];
    assert.deepEqual(kindsOf({ file: 'agents/review/plan.ts', literals }), ['forge']);
    assert.deepEqual(kindsOf({ file: 'roles/aggregator/senders.ts', literals }), ['forge']);
    for (const file of [
      'roles/policy/forges/github.ts',
      'roles/aggregator/github/push.ts',
      'daemon/adapters/forges/github/client.ts',
    ]) {
      assert.deepEqual(kindsOf({ file, literals }), []);
    }
  });
}

for (const parent of ['roles/general', 'roles/replica']) {
  const importing = (from: string, to: string) => ({ file: `${parent}/${from}/x.ts`, imports: [`../${to}/y.ts`] });

  test(`layers / cycles / sub-folders of ${parent} import one way only`, () => {
    assert.deepEqual(kindsOf(importing('a', 'b'), importing('b', 'c'), importing('a', 'c')), []);
    assert.deepEqual(kindsOf(importing('a', 'b'), importing('b', 'a')), ['cycle', 'cycle']);
  });

  test(`layers / cycles / in ${parent}, a cycle through a third folder or the parent's own files counts`, () => {
    const ring = [importing('a', 'b'), importing('b', 'c'), importing('c', 'a')];
    assert.deepEqual(kindsOf(...ring, importing('d', 'a')), ['cycle', 'cycle', 'cycle']);
    const top = { file: `${parent}/top.ts`, imports: ['./a/x.ts'] };
    assert.deepEqual(kindsOf(top, { file: `${parent}/a/x.ts`, imports: ['../other.ts'] }), ['cycle', 'cycle']);
  });
}

test('layers / cycles / files import one way only', () => {
  const importing = (from: string, ...to: string[]) => ({
    file: `lib/${from}.ts`,
    imports: to.map((name) => `./${name}.ts`),
  });
  assert.deepEqual(kindsOf(importing('a', 'b', 'c'), importing('b', 'c'), importing('c')), []);
  assert.deepEqual(kindsOf(importing('a', 'b'), importing('b', 'c'), importing('c', 'a')), ['cycle']);
});

test('layers / agents / a capability imports the mesh and earlier ones, and the mesh imports none', () => {
  const file = 'agents/develop/begin.ts';
  assert.deepEqual(kindsOf({ file, imports: ['../review/remarks.ts', '#roles/general/workflow/runner.ts'] }), []);
  assert.deepEqual(kindsOf({ file, imports: ['../proof/prove.ts'] }), ['direction']);
  assert.deepEqual(kindsOf({ file: 'agents/unlisted/a.ts' }), ['roomless']);
  for (const role of ['general', 'orchestrator', 'replica', 'policy', 'operator'])
    assert.deepEqual(kindsOf({ file: `roles/${role}/a.ts`, imports: ['../../agents/context/a.ts'] }), ['direction']);
});
