// The site that hosts mindmesh: its git repository, and the files of one release.
import { once } from 'node:events';
import { createReadStream, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { writeOneFile } from '../../../scripts/build/packages/one-file.ts';
import { CURRENT_PLATFORM, platformOf } from '../../../scripts/build/packages/platforms.ts';
import { bundleInputs } from '../../../scripts/build/released-daemon.ts';
import { cached, keepNewest } from '../../../scripts/shared/cached.ts';
import { sha256Of } from '../../../scripts/shared/hash-file.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { readPage } from '../../journeys/manual.ts';
import { BareRepository } from '../../support/github-lab/bare-repository.ts';
import { serveGit } from '../../support/github-lab/git-http.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const { version } = JSON.parse(readPage('package.json'));
const NAME = 'OWNER/mindmesh';
const PACKAGE = `mindmesh-${version}-${CURRENT_PLATFORM}`;
export const TAG = `v${version}`;
/** Includes the installation of packages and a build. */
export const BUILD = { timeout: 420_000 };

export type Release = Awaited<ReturnType<typeof createRelease>>;

/** Tags the files of the last commit in a new repository, and packages the program. */
export async function createRelease() {
  const dir = mkdtempSync(join(tmpdir(), 'mm-release-'));
  const [files, archive] = [join(dir, 'files'), join(dir, 'files.tar')];
  const repository = new BareRepository(dir, NAME);
  for (const each of [files, repository.dir]) mkdirSync(each, { recursive: true });
  // No job reads the tests, which are two fifths of the files that each one would copy.
  const args = ['archive', '--output', archive, 'HEAD', '--', ':!test', ':!bench'];
  runProgram('git', ['-c', `safe.directory=${ROOT}`, ...args], { cwd: ROOT });
  runProgram('tar', ['-xf', archive, '-C', files]);
  const identity = ['-c', 'user.name=Alice', '-c', 'user.email=alice@example.com'];
  const git = (...args: string[]) =>
    runProgram('git', [...identity, '--git-dir', repository.dir, ...args], { cwd: files });
  git('init', '--bare');
  git('--work-tree', '.', 'add', '--all', '--force');
  git('--work-tree', '.', 'commit', '--message', 'Release');
  git('tag', TAG);
  // Otherwise each fetch would compress the files again.
  git('repack', '-adq', '--window=0');
  const packages = await cached('one-file', [PACKAGE, ...bundleInputs('scripts/build/packages')], async (part) => {
    await writeOneFile(join(part, PACKAGE), platformOf(CURRENT_PLATFORM));
    keepNewest('one-file', 2);
  });
  return {
    /** As a runner downloads an action: without `.git`. */
    files,
    repository,
    commit: git('rev-parse', 'HEAD').trim(),
    packageFile: join(packages, PACKAGE),
    checksum: await sha256Of(join(packages, PACKAGE)),
    remove: () => rmSync(dir, { recursive: true, force: true }),
  };
}

/** @param forgeUrl receives the requests for other repositories and for the API */
export async function serveRelease(t: TestContext, release: Release, forgeUrl?: string) {
  const state = { checksum: release.checksum, downloads: 0 };
  const server = createServer(async (request, response) => {
    const { method, headers, url = '' } = request;
    const rest = new RegExp(`^/${NAME}\\.git(/[^?]*)`).exec(url)?.[1];
    const download = `/${NAME}/releases/download/${TAG}`;
    if (rest !== undefined) {
      const target = { repository: release.repository, rest, account: undefined };
      await serveGit({ request, response, raw: await buffer(request) }, target);
    } else if (url === `${download}/SHA256SUMS`) {
      response.end(`${state.checksum}  ${PACKAGE}\n`);
    } else if (url === `${download}/${PACKAGE}`) {
      state.downloads++;
      pipeline(createReadStream(release.packageFile), response, () => {});
    } else if (forgeUrl === undefined) {
      response.writeHead(404).end();
    } else {
      const passed = forward(`${forgeUrl}${url}`, { method, headers }, (answer) =>
        pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => {}),
      );
      pipeline(request, passed, (error) => error && response.destroy());
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return Object.assign(state, { url, gitUrl: `${url}/${NAME}.git` });
}
