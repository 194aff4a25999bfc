import { createHash } from 'node:crypto';
import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { type Platform, stripOf } from './platforms.ts';

const ROOT = join(import.meta.dirname, '../../..');

/**
 * Returns a directory with `node` and `LICENSE`, from the npm package that the lockfile names for the platform. It is
 * downloaded once.
 */
export function nodeProgram(platform: Platform): Promise<string> {
  const { version, integrity } = lockEntryOf(platform.node);
  const strip = stripOf(platform);
  return cached('node', [platform.node, integrity, strip ?? ''], (folder) => {
    const spec = `${platform.node}@${version}`;
    const archive = runProgram('npm', ['pack', '--silent', '--pack-destination', folder, spec], { cwd: folder }).trim();
    const file = join(folder, archive);
    const found = `sha512-${createHash('sha512').update(readFileSync(file)).digest('base64')}`;
    if (found !== integrity) throw new Error(`${spec} does not match its checksum in package-lock.json: got ${found}`);
    runProgram('tar', ['--extract', '--file', file, '--directory', folder, 'package/bin/node', 'package/LICENSE']);
    copyFileSync(join(folder, 'package/bin/node'), join(folder, 'node'));
    copyFileSync(join(folder, 'package/LICENSE'), join(folder, 'LICENSE'));
    if (strip !== undefined) runProgram(strip, [join(folder, 'node')]);
    for (const rest of [archive, 'package']) rmSync(join(folder, rest), { recursive: true });
  });
}

function lockEntryOf(name: string): { readonly version: string; readonly integrity: string } {
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
  return packages[`node_modules/${name}`];
}
