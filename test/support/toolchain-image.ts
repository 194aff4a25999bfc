import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gatherProgram } from '../../scripts/build/images/gather-program.ts';
import { gatherShell } from '../../scripts/build/images/gather-shell.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';

/** Like the official images of languages: it runs as root, and keeps its toolchain and caches outside HOME. */
export const TOOLCHAIN_IMAGE = {
  name: 'mindmesh.test/toolchain:1',
  entrypoint: ['/bin/false'],
  user: '0:0',
  env: { PATH: '/opt/toolchain/bin:/usr/bin:/bin', GOPATH: '/go', TOOLCHAIN: 'its variable' },
};

export const TOOLCHAIN_FILES = {
  // Fails every script of a run that uses it.
  'opt/toolchain/bin/node': '#!/bin/sh\necho "its node"\n[ "$1" = --version ]\n',
  'go/pkg/cached': 'its cache\n',
  'etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
  'etc/profile': 'PATH=/usr/bin:/bin\n',
};

export function fillToolchainImage(root: string): void {
  gatherShell(root);
  // The rest of glibc, which every real image has.
  const glibc = runProgram('dpkg', ['--listfiles', 'libc6']).match(/^.*\/lib(dl|m|pthread|rt|util)\.so\.\d$/gm) ?? [];
  for (const file of ['/usr/bin/make', ...glibc]) gatherProgram(root, file);
  for (const [file, text] of Object.entries(TOOLCHAIN_FILES)) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text, { mode: 0o755 });
  }
}

/** `make test` writes what it finds into `report.txt`, and then fails. */
export const MAKEFILE = `test:
\ttouch "$$GOPATH/pkg/new" /var/tmp/new
\t{ node --version; bash -lc 'node --version'; echo "$$TOOLCHAIN"; cat "$$GOPATH/pkg/cached"; id -un; } >report.txt
\t@echo 'TestTotal failed'; exit 3
`;
export const REPORT = 'its node\nits node\nits variable\nits cache\nagent\n';
