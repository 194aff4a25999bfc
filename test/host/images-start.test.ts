import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { buildImage } from '../../scripts/build/images/build-image.ts';
import { gatherProgram, makeRoot } from '../../scripts/build/images/gather-program.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { needRoot, needTool } from './need.ts';

/** A machine whose own directory of libraries comes first, like that of a second compiler. */
function prepare(t: TestContext) {
  needRoot('chroot into an image');
  needTool('cc');
  const dir = mkdtempSync(join(tmpdir(), 'mm-image-start-'));
  const [root, libraries, archive] = [join(dir, 'root'), join(dir, 'lib'), join(dir, 'image.tar')];
  for (const each of [root, libraries]) mkdirSync(each);
  makeRoot(root);
  const { env } = process;
  process.env = { ...env, LD_LIBRARY_PATH: libraries };
  t.after(() => {
    process.env = env;
    rmSync(dir, { recursive: true });
  });
  const compile = (source: string, ...args: string[]) => {
    writeFileSync(join(dir, 'source.c'), source);
    runProgram('cc', ['source.c', ...args], { cwd: dir, env });
  };
  const build = (...startCheck: string[]) => buildImage({ name: 'a:1', root, entrypoint: [], startCheck }, archive);
  return { dir, root, archive, compile, build };
}

test("host / images / a program gets the distribution's library, also if this machine prefers another copy", async (t) => {
  const { root, archive, compile, build } = prepare(t);
  compile('int unused;', '-shared', '-o', 'lib/libdl.so.2');
  gatherProgram(root, process.execPath, '/bin/node');
  await build('/bin/node', '--version');
  assert.ok(existsSync(archive));
});

test('host / images / a library that the distribution does not have fails the build, with its name', (t) => {
  const { dir, root, compile } = prepare(t);
  compile('int answer(void) { return 0; }', '-shared', '-o', 'lib/libown.so');
  compile('int answer(void); int main(void) { return answer(); }', '-Llib', '-lown', '-o', 'program');
  assert.throws(() => gatherProgram(root, join(dir, 'program')), /libown\.so.*Install the distribution's package/s);
});

test('host / images / an image whose program does not start is not written', async (t) => {
  const { root, archive, build } = prepare(t);
  gatherProgram(root, process.execPath, '/bin/node');
  runProgram('find', [root, '-name', 'libdl.so.2', '-delete']);
  await assert.rejects(build('/bin/node', '--version'), /a:1 does not start: .*libdl\.so\.2/);
  assert.ok(!existsSync(archive));
});
