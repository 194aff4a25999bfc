import { appendFileSync, chmodSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sha256Of } from '../../shared/hash-file.ts';
import { REPRODUCIBLE, runProgram } from '../../shared/run-program.ts';
import { SCRIPT_BYTES } from './one-file-format.js';
import type { Platform } from './platforms.ts';
import { fillReleaseFolder } from './release-folder.ts';

/** Writes a shell script that is followed by an archive of everything it needs. */
export async function writeOneFile(file: string, platform: Platform): Promise<void> {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-package-'));
  const [folder, archive] = [join(dir.path, 'release'), join(dir.path, 'release.tar.gz')];
  await fillReleaseFolder(folder, platform);
  runProgram('tar', ['--create', '--gzip', '--file', archive, ...REPRODUCIBLE, '--directory', folder, '.']);
  writeFileSync(file, unpackerFor((await sha256Of(archive)).slice(0, 16)));
  appendFileSync(file, readFileSync(archive));
  chmodSync(file, 0o755);
}

function unpackerFor(id: string): string {
  const script = readFileSync(join(import.meta.dirname, 'unpack.sh'), 'utf8').replace('@ID@', id);
  return script.padEnd(SCRIPT_BYTES, '\n');
}
