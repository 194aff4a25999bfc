import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { type LogLine, MaskedLines } from '../../../../agents/cluster/logs/masked-lines.ts';
import { Matches } from '../../../../agents/cluster/logs/matches.ts';
import { MAX_SHAPES, Shapes } from '../../../../agents/cluster/logs/shapes.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { callTool } from '../../../support/node-tools/call-tool.ts';
import { buildPod, createLogCluster, LOG_START, stampLines } from '../../../support/node-tools/log-cluster.ts';
import { PRINTED_SAMPLES, PRINTED_SECRET } from '../../../support/printed-secrets.ts';

const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
const KEY_LINE = 'MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj';
const KEY = ['-----BEGIN PRIVATE KEY-----', ...Array(50).fill(KEY_LINE), '-----END PRIVATE KEY-----'];

const times = <T>(length: number, build: (at: number) => T) => Array.from({ length }, (_, at) => build(at));
const requestLine = (at: number) => `INFO GET /carts/${at} 200 in ${at % 90}ms`;
/** A word without digits. */
const spell = (at: number) => String(at).replace(/\d/g, (digit) => 'ghijklmnop'[Number(digit)] ?? '');

function setUp(objects: Parameters<typeof createLogCluster>[0], serve: Parameters<typeof createLogCluster>[1]) {
  const { cluster, ...seen } = createLogCluster(objects, serve);
  const now = () => LOG_START + 600_000;
  const call = (given: object) => callTool('kube_logs', { namespace: 'shop', ...given }, { cluster, now });
  return { call, ...seen };
}

function search(lines: readonly string[], given: object = {}, stepMs = 1000): Promise<string> {
  return setUp([buildPod('a')], () => stampLines(lines, stepMs)).call({ pod: 'a', ...given });
}

/** Returns the fenced lines without their times. */
function listLines(result: string): string[] {
  const fenced = /<<<LOG \w+\n(.*)\nLOG/s.exec(result)?.[1] ?? '';
  return fenced.replaceAll(/2026-\S+Z /g, '').split('\n');
}

test('kube_logs / finds one line early in a long log, with the lines before it and its stack trace', async () => {
  const log = times(12_000, requestLine).toSpliced(
    700,
    0,
    'ERROR lost (a+b)',
    ...times(6, (at) => `  at pay.py:${at}`),
    'QuotaExceeded: 5 of 5',
  );
  for (const given of [{ contains: 'LOST (a+b' }, { pattern: '(?i).*fatal|error' }]) {
    const result = await search(log, given);
    assert.match(
      result,
      /Read 12008 lines from 2026-01-02T03:00:00Z to .*\n.*rotation.*\n1 line matches, \S+03:11:40Z\./,
    );
    assert.deepEqual(listLines(result), [...log.slice(698, 700), `> ${log[700]}`, ...log.slice(701, 708)]);
  }
});

test('kube_logs / shows context once, separates distant matches, and skips excluded lines', async () => {
  const log = ['a', 'hit 1', 'probe hit', 'b', 'hit 2', 'hit 2', 'c', 'd', 'e', 'hit 3'];
  const result = await search(log, { pattern: '^hit|hit$', exclude: 'probe', context: 1 });
  assert.deepEqual(listLines(result), ['a', '> hit 1', 'b', '> (×2) hit 2', 'c', '--', 'e', '> hit 3']);
});

test('kube_logs / context and repeats continue across batches of any size', () => {
  const log = ['a', 'b', 'hit', 'hit', 'hit', 'c', 'd', 'e'].map((text, time) => ({ time, text }));
  for (const size of [1, 2, 3, 8]) {
    const matches = new Matches('', 2);
    for (let at = 0; at < log.length; at += size) {
      const batch = log.slice(at, at + size);
      matches.add(
        batch,
        batch.map(({ text }) => text.indexOf('hit')),
      );
    }
    const found = matches
      .list()
      .map(({ before, count, after }) => [[...before, ...after].map(({ text }) => text), count]);
    assert.deepEqual(found, [[['a', 'b', 'c', 'd'], 3]]);
  }
});

test('kube_logs / the range that a result names leads to every omitted match, within one second too', async () => {
  const log = times(400, (at) => `job ${at} failed`);
  const seen = new Set<string>();
  let range: object | undefined = {};
  for (let calls = 0; range && calls < 6; calls += 1) {
    const result = await search(log, { pattern: 'failed', context: 0, ...range }, 1);
    for (const line of listLines(result)) if (line.startsWith('job')) seen.add(line);
    const [, since, until] = /set since to (\S+) and until to (\S+),/.exec(result) ?? [];
    range = since === undefined ? undefined : { since, until };
  }
  assert.deepEqual([seen, range], [new Set(log), undefined]);
});

test('kube_logs / a rare match is shown among thousands, and the result fits', async () => {
  const log = times(3_000, (at) =>
    at === 1_500 ? 'error: disk is read-only' : `error: retry ${at} ${'x '.repeat(300)}`,
  );
  for (const context of [undefined, 50]) {
    const result = await search(log, { pattern: 'error', context });
    assert.match(
      result,
      /3000 lines match.*×2999 .*# Rare shapes\n×1 \S+ error: disk.*retry 0 .*# Last matches.*retry 2999/s,
    );
    assert.doesNotMatch(result, /lines fit/);
  }
});

test('kube_logs / reads a time range, given as times or ages', async () => {
  const { call, requests } = setUp([buildPod('a')], () => stampLines(times(600, String)));
  const range = { since: '2026-01-02T04:05:00+01:00', until: '2026-01-02T03:05:02Z' };
  assert.deepEqual(listLines(await call({ pod: 'a', ...range })), ['300', '301', '302']);
  assert.deepEqual(listLines(await call({ pod: 'a', since: '1m2s', until: '1m' })), ['538', '539', '540']);
  assert.equal(requests[0]?.query?.sinceTime, '2026-01-02T03:04:00Z');
});

test('kube_logs / without a pattern, shows frequent, new and rare shapes, and the last lines', async () => {
  const json = (at: number, more = {}) =>
    JSON.stringify({ level: 'info', user: spell(at), id: `9f${at}e-ab`, status: 200, msg: 'request done', ...more });
  const log = times(2_000, (at) => {
    if (at === 300) return json(at, { msg: 'cache was disabled' });
    if (at > 1_800 && at % 10 === 0) return json(at, { status: 503 });
    return at % 4 === 1 ? `login of ${spell(at)} from 10.0.0.${at % 200}` : json(at);
  });
  const lines = listLines(await search(log));
  const expected = [
    /^# Most/,
    /^×1480 /,
    /^×500 .*words vary/,
    /^# New/,
    /^×19 .*503/,
    /^# Rare/,
    /^×1 .*cache was/,
    /^# Last/,
  ];
  for (const [at, pattern] of expected.entries()) assert.match(lines[at] ?? '', pattern);
  assert.equal(lines.at(-1), log.at(-1));
  assert.deepEqual(listLines(await search(log, { lines: 2 })).slice(expected.length), log.slice(-2));
});

test('kube_logs / a shape that begins midway is new, a frequent one is never rare, and a trace is shown once', async () => {
  const failure = JSON.stringify({ err: 'Error: no space\n    at write (disk.js:1:2)', id: 1 });
  const steady = ['polled queue', 'sent report', 'renewed lock', 'flushed buffer'];
  const log = times(1_000, (at) => (at > 200 && at % 10 === 9 ? failure : `${steady[at % 4]} ${at}`));
  const lines = listLines(await search(log));
  assert.match(lines.join('\n'), /# New.*\n×80 .*disk\.js.*\n# Other frequent shapes\n×2\d\d .*\n# Last lines/);
  assert.equal(lines.at(-1), '{"err":"Error: no space [stack trace, begins as above]","id":1}');
});

test('kube_logs / shapes are limited, and a late error still gets one', () => {
  const shapes = new Shapes();
  for (const text of [...times(3 * MAX_SHAPES, spell), 'panic: out of range']) shapes.add({ time: 0, text }, '', 0);
  const listed = shapes.list();
  assert.ok(listed.length <= MAX_SHAPES);
  assert.equal(listed.length + shapes.uncounted, 3 * MAX_SHAPES + 1);
  assert.equal(listed.at(-1)?.example.text, 'panic: out of range');
});

test('kube_logs / a secret is found by no pattern, and shown by no range', async () => {
  const log = [`${TOKEN.slice(0, 9)}\u001b[0m\u200b${TOKEN.slice(9)}`, ...KEY, 'done'];
  for (const given of [{}, { lines: 3 }, { since: '2026-01-02T03:00:30Z' }, { exclude: 'BEGIN' }])
    assert.doesNotMatch(await search(log, given), /ghp_|miiev/i);
  for (const given of [{ contains: 'ghp_01' }, { pattern: '^MIIE' }])
    assert.match(await search(log, given), /^Nothing was found/);
});

/** The same in every run, and as random as a key. */
const KEY_DATA = times(5, (at) => hash('sha512', String(at), 'base64').slice(0, 84)).join('');
const KEY_LAYOUTS: Readonly<Record<string, (line: string) => string>> = {
  plain: (line) => line,
  logfmt: (line) => `level=info msg=${line} source=setup`,
  JSON: (line) => JSON.stringify({ log: `${line}\n`, stream: 'stdout' }),
};

for (const [name, layout] of Object.entries(KEY_LAYOUTS)) {
  test(`kube_logs / a key is masked in a log that starts at any of its lines: ${name}`, async () => {
    const footer = layout('-----END OPENSSH PRIVATE KEY-----');
    for (const [width, last] of [
      [64, 'Zm9vYg=='],
      [70, KEY_DATA.slice(-24)],
      [76, 'Zm9vYmE='],
    ] as const) {
      const body = [...times(4, (at) => KEY_DATA.slice(at * width, (at + 1) * width)), last];
      for (const from of body.keys()) {
        const result = await search([...body.slice(from).map(layout), footer], { pattern: '.', context: 0 });
        assert.deepEqual(
          body.filter((line) => result.includes(line.slice(0, 7))),
          [],
        );
        assert.ok(result.includes(layout('[a random token]')) && result.includes(footer), result);
      }
    }
  });
}

test('kube_logs / no pattern finds a named secret, also if its name is on another line', async () => {
  const log = PRINTED_SAMPLES.flatMap(({ samples }) => samples.join('').trimEnd().split('\n'));
  const guess = (contains: string) => search(log, { contains, context: 0 });
  assert.match(await guess('DB_PASSWORD'), /\d+ lines match/);
  assert.equal(await guess(PRINTED_SECRET.slice(0, 3)), await guess('Xk8'));
});

test('kube_logs / no pattern finds a key without its header and end, and digests and names stay', async () => {
  const harmless = [`pulled sha256:${hash('sha256', '')}`, `at ${'AbstractOrderService2/'.repeat(3).slice(0, 64)}`];
  const log = [KEY_DATA.slice(0, 64), ...harmless];
  assert.deepEqual(listLines(await search(log)), ['[a random token]', ...harmless]);
  assert.match(await search(log, { contains: KEY_DATA.slice(0, 8) }), /^Nothing was found/);
});

test('kube_logs / batches are masked like the whole log, wherever their borders are', () => {
  // Every border lies within a key.
  const log = times(200, (at) => [`${at} ${TOKEN} password:`, `  hunter${at}hunter`, ...KEY]).flat();
  const text = stampLines(log);
  const expected = maskSecrets(log.join('\n')).split('\n');
  assert.doesNotMatch(expected.join(), /ghp_|MIIE|hunter/);
  for (const size of [1_001, 65_536]) {
    const masked = new MaskedLines(maskSecrets);
    const batches = times(Math.ceil(text.length / size), (at) => masked.push(text.slice(at * size, (at + 1) * size)));
    assert.ok(batches.filter(({ length }) => length > 0).length > 2);
    assert.deepEqual(
      [...batches.flat(), ...masked.end()].map((line) => line.text),
      expected,
    );
  }
});

test('kube_logs / of an endless line, neither the middle nor half a secret is kept', () => {
  let longest = 0;
  const masked = new MaskedLines((text) => {
    longest = Math.max(longest, text.length);
    return maskSecrets(text);
  });
  const piece = `${TOKEN} ${'word '.repeat(10)}`.repeat(700);
  const lines: LogLine[] = [...times(300, () => piece), `${KEY.join('\n')}\nnext\n`].flatMap((each) =>
    masked.push(each),
  );
  const texts = [...lines, ...masked.end()].map(({ text }) => text);
  assert.doesNotMatch(texts.join(), /ghp_|MIIE/);
  assert.deepEqual([masked.truncated, texts.length, texts.at(-1)], [1, KEY.length + 1, 'next']);
  assert.ok(longest < 70_000, String(longest));
});

test('kube_logs / shows a match that is far into a long line, and names the limit of a line', async () => {
  const result = await search([`${'a '.repeat(10_000)}needle${' b'.repeat(50_000)}`], { contains: 'needle' });
  assert.match(result, /Of 1 long line, only about the first 32000 .*Z …[a ]+needle b /s);
});

test('kube_logs / a log that breaks off still shows its end, and where to continue', async () => {
  const log = stampLines(times(3_000, requestLine));
  const { call } = setUp([buildPod('a')], function* ({ query }) {
    yield query?.tailLines ? log.slice(log.indexOf('2026-01-02T03:49:00')) : log.slice(0, 100_000);
    if (!query?.tailLines) throw new MeshError('cluster-unavailable', { request: 'GET', problem: 'reset' });
  });
  const result = await call({ pod: 'a' });
  assert.match(
    result,
    /Incomplete: 1 log stopped at a broken connection, and continued at \S+03:49:00Z\. Set since to \S+03:1/,
  );
  assert.equal(listLines(result).at(-1), requestLine(2_999));
});

test('kube_logs / reads the Pods of a workload, unhealthy ones first, and survives one that fails', async () => {
  const deployment = { metadata: { name: 'api' }, spec: { selector: { matchLabels: { app: 'api' } } } };
  const pods = [
    ...times(11, (at) => buildPod(`api-${at}`)),
    buildPod('api-sick', { ready: false }),
    buildPod('api-new', { ready: false, state: { waiting: {} } }),
  ];
  const { call, requests, lists } = setUp([deployment, ...pods], ({ name }) => {
    if (name === 'api-1') throw new Error('no route');
    return stampLines([name === 'api-sick' ? 'error: full' : 'fine']);
  });
  const result = await call({ workload: 'Deployment/api', pattern: 'error' });
  assert.match(result, /In 1 Pod, no such container has started\.\nOnly 10 of 12 Pods.*1 log could not be read/s);
  assert.deepEqual(listLines(result), ['Cannot read api-1: no route', 'api-sick error: full']);
  assert.deepEqual([lists[0]?.query?.labelSelector, requests.length, requests[0]?.name], ['app=api', 10, 'api-sick']);
  await assert.rejects(call({ pod: 'api-1' }), { code: 'tool-failed', message: /no route/ });
});

test('kube_logs / reads the failing container, all of them in a search, and previous runs that exist', async () => {
  const pod = {
    metadata: { name: 'a' },
    spec: { initContainers: [{ name: 'init' }], containers: [{ name: 'proxy' }, { name: 'app' }] },
    status: {
      initContainerStatuses: [{ name: 'init', ready: true }],
      containerStatuses: [
        { name: 'proxy', ready: true },
        { name: 'app', ready: false, restartCount: 4, state: { waiting: {} } },
      ],
    },
  };
  const { call } = setUp([pod], ({ query }) => stampLines([`run of ${query?.container} ${query?.previous}`]));
  assert.match(
    await call({ pod: 'a' }),
    /^The log of app in a\.\nOther containers: init, proxy\.\n.*restarted 4 times/,
  );
  const all = ['init', 'proxy', 'app'].map((name) => `${name} run of ${name} false`);
  assert.deepEqual(listLines(await call({ selector: 'app=a', contains: 'run' })), all);
  assert.deepEqual(listLines(await call({ pod: 'a', contains: 'run', previous: true })), ['run of app true']);
  assert.match(await call({ pod: 'a', container: 'proxy', previous: true }), /no such container has restarted/);
});

test('kube_logs / rejects a pattern that would block the node, and invalid arguments', async () => {
  const refusals: [object, RegExp][] = [
    [{ pattern: '(a+)+$' }, /takes too long/],
    [{ exclude: '(' }, /exclude.*Unterminated group/],
    [{ since: 'yesterday' }, /an age like 15m/],
    [{ since: '1m', until: '2m' }, /before until/],
    [{ selector: 'app=a' }, /at most one/],
    [{ pod: undefined, workload: 'secret/a' }, /KIND\/NAME/],
    [{ pod: undefined, workload: 'job/../secrets/a' }, /KIND\/NAME/],
  ];
  for (const [given, reason] of refusals) assert.match(await search([`${'a'.repeat(80)}!`], given), reason);
});

test('kube_logs / omits the time of the kubelet only before a line that begins with the same time', async () => {
  const log = ['2026-01-02T03:00:00.120Z same', '2026-01-02T02:00:01Z earlier', '2026-01-02T03:00:02+01:00 local'];
  const lines = (await search(log)).split('\n').filter((line) => /same|earlier|local/.test(line));
  assert.deepEqual(lines, [log[0], `2026-01-02T03:00:01Z ${log[1]}`, `2026-01-02T03:00:02Z ${log[2]}`]);
});

test('kube_logs / shows an error of the kubelet in every result, in place of the log or after it', async () => {
  const error = `unable to retrieve container logs for containerd://0123 ${TOKEN}`;
  const call = (body: string, given: object) => setUp([buildPod('a')], () => body).call({ pod: 'a', ...given });
  for (const given of [{}, { since: '15m' }, { pattern: 'panic' }, { exclude: 'unable', until: '1m' }]) {
    const lost = await call(error, given);
    assert.match(lost, /1 log could not be read.*\nCannot read the log: the kubelet reports: unable to retrieve/s);
    assert.doesNotMatch(lost, /ghp_|Nothing was found/);
    assert.match(
      await call(`${stampLines(['hello'])}${error}\n`, given),
      /Cannot read the rest of the log: the kubelet/,
    );
  }
  const untimed = await call(times(10, requestLine).join('\n'), { since: '15m', contains: '/carts/9' });
  assert.match(untimed, /\(no time\) INFO GET \/carts\/9/);
  assert.doesNotMatch(untimed, /Cannot read/);
});

test('kube_logs / says that a Pod without a node has no log, and reads the others', async () => {
  const pending = { ...buildPod('b'), status: { phase: 'Pending' } };
  const { call, requests } = setUp([buildPod('a'), pending], () => stampLines(['hello']));
  assert.match(await call({ pod: 'b' }), /1 Pod is not scheduled to a node/);
  assert.match(await call({ selector: 'app=a' }), /1 Pod is not scheduled to a node.*hello/s);
  assert.deepEqual(
    requests.map(({ name }) => name),
    ['a'],
  );
});

test('kube_logs / a long trace keeps its causes and its end, and a long line its end', async () => {
  const frames = (name: string) => times(60, (at) => `\tat ${name}.${'deep.'.repeat(30)}F${at}`);
  const trace = [
    'ERROR lost',
    ...frames('web'),
    'Caused by: Closed',
    ...frames('pool'),
    'Caused by: NoHost',
    '\tat db',
  ];
  const once = listLines(await search(trace, { pattern: 'ERROR' }));
  const omitted = once.flatMap((line) => /^\[(\d+) lines omitted\]$/.exec(line)?.[1] ?? []);
  assert.equal(
    omitted.reduce((sum, count) => sum + Number(count) - 1, once.length),
    trace.length,
  );
  const often = listLines(await search(times(200, () => trace).flat(), { pattern: 'ERROR' }));
  for (const lines of [once, often])
    assert.match(lines.join('\n'), /web.*omitted\]\nCaused by: Closed\n\tat pool.*Caused by: NoHost\n\tat db/s);
  assert.match(
    await search([`ERROR ${'a '.repeat(400)}has expired`], { pattern: 'ERROR' }),
    /ERROR a .*….*has expired/,
  );
});

test('kube_logs / one call finds the workload that logs errors, among many replicas and old restarts', async () => {
  const build = (workload: string, at: number, status: object = {}) => ({
    ...buildPod('', status),
    metadata: { name: `${workload}-${at}`, ownerReferences: [{ name: workload }] },
  });
  const old = { restartCount: 1, lastState: { terminated: { exitCode: 1, finishedAt: '2025-12-24T00:00:00Z' } } };
  const serve: Parameters<typeof setUp>[1] = ({ name }) =>
    stampLines(times(200, (at) => (name === 'pay-0' ? `error ${at}` : requestLine(at))));
  const databases = times(70, (at) => build('db', at, old));
  const many = setUp([...databases, ...times(40, (at) => build(spell(at), 0)), build('pay', 0)], serve);
  assert.match(
    await many.call({ pattern: 'error' }),
    /last 1000 lines.*Only 60 of 111.*Matches in 1 of 60 logs: pay-0 ×200/s,
  );
  assert.ok(many.requests.every(({ query }) => query?.tailLines === '1000'));
  const few = setUp([...databases, build('db', 70, { ready: false }), build('pay', 0)], serve);
  assert.match(await few.call({ selector: 'team=a', pattern: 'error' }), /Matches in 1 of 10 logs: pay-0 ×200/);
  assert.equal(few.requests[0]?.name, 'db-70');
});
