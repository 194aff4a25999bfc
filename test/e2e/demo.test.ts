import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { isAlive, readDevPointer } from '../../daemon/commands/cli/client/dev-pointer.ts';
import type { StatusView } from '../../protocols/api/operator.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { type Newcomer, type Running, startTyped, typed } from '../host/newcomer.ts';

const READY_MS = 120_000;
const NODES = ['aggregator', 'builders', 'operators', 'orchestrator', 'reviewers'];
const FINDINGS = `
  high      .github/workflows/test.yml:8  Script injection through the pull request title
            > - run: echo "Testing \${{ github.event.pull_request.title }}"
  medium    migrations/0002_search.sql:2  Destructive migration drops the column \`coupon\`
            > ALTER TABLE orders DROP COLUMN coupon;
  medium    src/payments.js:6             TLS certificate verification is disabled
            > const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
  medium    test/orders.test.js:5         Focused test skips all other tests
            > it.only('adds up the items', () => {
These findings are from the fixed rules.`;

describe('the demo, with the installed program', () => {
  let dir: string;
  let user: Newcomer;
  let demo: Running;
  let commands: readonly string[];

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'mm-demo-'));
    const { command, args } = await releasedDaemon();
    const PATH = [join(dirname(args[0] ?? ''), 'bin'), dirname(command), process.env.PATH].join(delimiter);
    // Too long for any socket.
    const tmp = join(dir, 't'.repeat(100));
    user = { tmp, env: { PATH, HOME: dir, TMPDIR: tmp, XDG_RUNTIME_DIR: dir } };
    mkdirSync(tmp);
    // The commands must reach the demo, although they are typed where another node is configured.
    writeFileSync(join(dir, 'mindmesh.yaml'), '');
    demo = startTyped('mindmesh', ['dev', '--ports', 'auto'], user, dir);
    await demo.says(/Press Ctrl-C to stop\./, READY_MS);
    commands = demo.stdout().match(/(?<=^ {2})mindmesh .*/gm) ?? [];
  });
  after(() => {
    demo.kill();
    rmSync(dir, { recursive: true, force: true });
  });

  function type(line = ''): string {
    const { status, stdout, stderr } = typed(line, user, dir);
    assert.deepEqual([status, stderr], [0, ''], `${line}\n${stdout}${stderr}`);
    return stdout;
  }

  /** `--check` fails if any node has a problem. The dashboard's overview lists the same problems. */
  const checkStatus = (node: string): StatusView => JSON.parse(type(`mindmesh status --check --node ${node} -o json`));

  it('e2e / demo / no node has a warning', () => {
    for (const node of NODES) assert.deepEqual(checkStatus(node).concerns, [], node);
    assert.doesNotMatch(demo.stdout() + demo.stderr(), /warning|error|cannot/i);
  });

  it('e2e / demo / the terminal and `explain` show the code of each finding', () => {
    assert.ok(demo.stdout().includes(FINDINGS), demo.stdout());
    const details = type(/^Details: (.+)$/m.exec(demo.stdout())?.[1]);
    for (const code of FINDINGS.match(/(?<= > ).*/g) ?? assert.fail()) assert.ok(details.includes(code), details);
    assert.doesNotMatch(details, /code unavailable/);
  });

  it('e2e / demo / the sample alert is diagnosed from the sample cluster, and its link names the incident', () => {
    const cause = /shop\/orders has 0 of 1 Pod ready.*OOMKilled.*memory was 512Mi, is 64Mi/s;
    assert.match(demo.stdout(), cause);
    const [, subject = ''] = /^ +incident +http:\S+\/ui\/results\/(\S+)$/m.exec(demo.stdout()) ?? assert.fail();
    assert.match(
      type(`mindmesh explain ${decodeURIComponent(subject)} --node orchestrator`),
      /SampleOrdersDown.*OOMKilled/s,
    );
  });

  it('e2e / demo / the first two commands show the peers and the routes', () => {
    assert.equal(commands.length, 3);
    const peers = type(commands[0]);
    for (const node of NODES) assert.match(peers, new RegExp(`^${node}\\b`, 'm'));
    assert.match(type(commands[1]), /pull-request-opened/);
  });

  it('e2e / demo / the third kills a node whose tasks then finish, each time it is typed', () => {
    for (const number of [2, 3]) {
      const output = type(commands[2]);
      const [, node = '', killed] = /killed (\w+) with SIGKILL \(pid (\d+)\)/.exec(output) ?? assert.fail(output);
      assert.ok(output.includes(`acme.example/shop#${number}`), output);
      assert.match(output, /^[1-9] tasks? survived the kill/m);
      assert.ok(!isAlive(Number(killed)));
      const { pid, concerns } = checkStatus(node);
      assert.deepEqual([output.includes(`(pid ${pid})`), concerns], [true, []]);
      assert.match(type(`mindmesh explain acme.example/shop#${number} --node orchestrator`), /1 high, 3 medium/);
    }
    assert.doesNotMatch(demo.stderr(), /exited/);
  });

  it('e2e / demo / ctrl-C during a crash ends every process, also the restarted one, and cleans up', async () => {
    const pids = NODES.map((node) => checkStatus(node).pid);
    const crash = startTyped('mindmesh', ['dev', 'crash'], user, dir);
    await crash.says(/restarted .*\(pid \d+\)/, READY_MS);
    pids.push(Number(/restarted .*\(pid (\d+)\)/.exec(crash.stdout())?.[1]));
    assert.deepEqual(await demo.ctrlC(), [0, null]);
    assert.deepEqual(pids.filter(isAlive), []);
    assert.deepEqual(
      readdirSync(user.tmp).filter((name) => name.startsWith('mindmesh-dev-')),
      [],
    );
    assert.equal(await readDevPointer(user.env), undefined);
    assert.equal(await crash.exitCode(), 5);
    assert.match(crash.stderr(), /The demo has stopped/);
    const { status, stderr } = typed('mindmesh dev crash', user, dir);
    assert.equal(status, 2);
    assert.match(stderr, /no demo .* is running\nfix: Start `mindmesh dev`/);
  });
});
