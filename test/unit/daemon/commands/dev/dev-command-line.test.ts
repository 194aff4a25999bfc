import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { findCommandLine } from '../../../../../daemon/commands/dev/command-line.ts';
import { temporaryFolder } from '../cli/operator-server.ts';

const LAUNCHER = { command: '/opt/node', args: ['/my app/mindmesh.js'] };

test('dev / command line / after npm start, it names the checkout', () => {
  const env = { npm_package_name: 'mindmesh', npm_package_json: "/ann's/mindmesh/package.json" };
  assert.equal(findCommandLine(env, LAUNCHER), String.raw`npm -C '/ann'\''s/mindmesh' run -s mindmesh --`);
});

test('dev / command line / it is the plain name only if another terminal finds that in PATH', async (t) => {
  const dir = await temporaryFolder(t);
  const [installed, ofProject] = [join(dir, 'bin'), join(dir, 'node_modules/.bin')];
  for (const bin of [installed, ofProject]) {
    await mkdir(bin, { recursive: true });
    await writeFile(join(bin, 'mindmesh'), '');
  }
  const npx = { npm_package_name: 'shop', npm_package_json: join(dir, 'package.json'), PATH: ofProject };
  assert.equal(findCommandLine({ PATH: `${dir}:${installed}` }, LAUNCHER), 'mindmesh');
  assert.equal(findCommandLine(npx, LAUNCHER), "/opt/node '/my app/mindmesh.js'");
});
