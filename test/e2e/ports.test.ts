import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { it } from 'node:test';

const PICKER = new URL('../../daemon/commands/dev/ports.ts', import.meta.url).href;
const PORTS = 200;
/** Keeps its ports until its standard input ends, but listens on none of them. */
const PROGRAM = `
  const { pickPort } = await import('${PICKER}');
  const ports = [];
  while (ports.length < ${PORTS}) ports.push(await pickPort());
  console.log(JSON.stringify(ports));
  process.stdin.resume();
`;

it('processes that run at the same time never pick the same port', async () => {
  const children = Array.from({ length: 4 }, () =>
    spawn(process.execPath, ['--input-type=module', '-e', PROGRAM], { stdio: ['pipe', 'pipe', 'inherit'] }),
  );
  const picked = await Promise.all(
    children.map(async ({ stdout }) => {
      const [line] = await once(stdout, 'data');
      return JSON.parse(String(line)) as number[];
    }),
  );
  for (const { stdin } of children) stdin.end();
  await Promise.all(children.map((child) => once(child, 'exit')));
  assert.equal(new Set(picked.flat()).size, children.length * PORTS);
});
