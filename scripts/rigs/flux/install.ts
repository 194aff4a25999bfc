import { cpSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cached } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { findGo } from '../go-programs.ts';

/** The Helm controller is that of Flux 2.7, the oldest version that the manual supports. */
const CONTROLLERS = {
  // Not every Go proxy has the patch release of this module that the controller asks for.
  'source-controller': { version: 'v1.8.5', edits: ['-require=github.com/fluxcd/pkg/artifact@v0.8.0'] },
  'helm-controller': { version: 'v1.4.5', edits: [] },
};

/** Returns a directory with both programs and `crds/`. `go install` cannot build them, because they replace modules. */
export function installFlux(): Promise<string> {
  return cached('flux', [JSON.stringify(CONTROLLERS)], async (to) => {
    console.error('building Flux: ten minutes on two processors, once per machine');
    const go = await findGo();
    const env = { ...process.env, CGO_ENABLED: '0', GOGC: '400' };
    for (const [name, { version, edits }] of Object.entries(CONTROLLERS)) {
      using work = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-flux-'));
      const run = (...args: string[]) => runProgram(go, args, { cwd: work.path, env });
      // The proxy serves the directory `api` as a module of its own.
      for (const path of ['', '/api']) {
        const { Dir } = JSON.parse(run('mod', 'download', '-json', `github.com/fluxcd/${name}${path}@${version}`));
        runProgram('cp', ['--recursive', '--no-preserve=mode', '--no-target-directory', Dir, work.path + path]);
      }
      run('mod', 'edit', '-fmt', ...edits);
      run('build', '-mod=mod', '-trimpath', '-gcflags=all=-dwarf=false', '-ldflags=-s -w', '-o', join(to, name), '.');
      cpSync(join(work.path, 'config/crd/bases'), join(to, 'crds'), { recursive: true });
    }
  });
}
