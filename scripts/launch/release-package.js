import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SCRIPT_BYTES } from '../build/packages/one-file-format.js';
import { BARE_ENV, LaunchError, log, run, unpack } from './processes.js';

const CHECKSUMS = 'SHA256SUMS';
const MAX_DOWNLOAD_BYTES = 256 * 1024 * 1024;
/** A connection fails after 15 s, and a transfer after 30 s without data. */
const CURL_LIMITS = ['--connect-timeout', '15', '--speed-time', '30', '--max-filesize', `${MAX_DOWNLOAD_BYTES}`];
/** curl's exit codes for a connection that broke. Its `--retry` covers only timeouts and errors of the server. */
const BROKEN_CONNECTION = [16, 18, 35, 52, 55, 56, 92];
const ATTEMPTS = 3;

/** @typedef {import('./find-release.js').Release} Release */
/** @typedef {{ bytes?: undefined, problem: string, isAbsent?: boolean }} Failure */
/** @typedef {{ bytes: Buffer } | Failure} Download */

/**
 * Downloads, verifies and unpacks the package of a release.
 * @param {Release} release
 * @param {string} work
 * @returns {Promise<string | undefined>} the program's directory; undefined if the tag must be built instead
 * @throws {LaunchError} if the checksum is wrong or missing
 */
export async function downloadPackage({ tag, asset, repository }, work) {
  const skip = (/** @type {string} */ reason) => void log(`${tag} has no package for this machine: ${reason}`);
  if (repository === undefined) return skip('the repository has no HTTP URL');
  log(`downloading ${asset} from ${repository} ...`);
  const scratch = join(work, 'download');
  const downloadAsset = async (/** @type {string} */ name) => {
    const result = await download(`${repository}/releases/download/${tag}/${name}`, scratch);
    return result.bytes ? result : ((await downloadWithToken(repository, tag, name, scratch)) ?? result);
  };
  const result = await downloadAsset(asset);
  if (result.bytes === undefined) {
    if (result.isAbsent) return skip(result.problem);
    return void log(`the download failed, so ${tag} is built instead: ${result.problem}`);
  }
  const { bytes } = result;
  const mismatch = explainMismatch(asset, bytes, await downloadAsset(CHECKSUMS));
  if (mismatch !== undefined) {
    throw new LaunchError(
      `refusing ${asset} of ${repository}: ${mismatch}. Run the job again. If the error remains, report it to the ` +
        "repository's owner, and pin a commit instead of the tag.",
    );
  }
  const program = join(work, 'program');
  mkdirSync(program);
  await unpack(bytes.subarray(SCRIPT_BYTES), program, ['-z']);
  const { status, stderr } = await run(join(program, 'bin/mindmesh'), ['--version'], { cwd: work, env: BARE_ENV });
  if (status !== 0) return skip(`${asset} does not start: ${stderr.trim()}`);
  log(`verified the checksum of ${asset}`);
  return program;
}

/**
 * @param {string} asset
 * @param {Buffer} bytes
 * @param {Download} checksums
 */
function explainMismatch(asset, bytes, checksums) {
  if (checksums.bytes === undefined)
    return `its checksum ${checksums.isAbsent ? 'is missing' : 'could not be downloaded'} (${checksums.problem})`;
  const lines = [...checksums.bytes.toString().matchAll(/^([0-9a-f]{64}) [ *](.+)$/gm)];
  const expected = lines.find(([, , name]) => name === asset)?.[1];
  if (expected === undefined) return `its checksum is missing from ${CHECKSUMS}`;
  const actual = createHash('sha256').update(bytes).digest('hex');
  return actual === expected ? undefined : `its checksum is ${actual}, but ${CHECKSUMS} has ${expected}`;
}

/**
 * The assets of a private repository, or of a GitHub Enterprise Server in private mode, are only served by the API.
 * The job's token is used only if the repository is on the server that issued it.
 * @param {string} repository
 * @param {string} tag
 * @param {string} name
 * @param {string} scratch
 */
async function downloadWithToken(repository, tag, name, scratch) {
  const { GITHUB_TOKEN: token, GITHUB_SERVER_URL: server, GITHUB_API_URL: api } = process.env;
  if (!token || !server || !api || !repository.startsWith(`${server}/`)) return undefined;
  const releases = `${api}/repos${repository.slice(server.length)}/releases`;
  const authorization = `Authorization: Bearer ${token}`;
  const listing = await download(`${releases}/tags/${tag}`, scratch, [authorization]);
  if (listing.bytes === undefined) return listing.isAbsent ? undefined : listing;
  const id = findAssetId(listing.bytes.toString(), name);
  if (id === undefined) return undefined;
  return download(`${releases}/assets/${id}`, scratch, [authorization, 'Accept: application/octet-stream']);
}

/**
 * @param {string} json
 * @param {string} name
 */
function findAssetId(json, name) {
  try {
    const id = JSON.parse(json).assets.find((/** @type {{ name: unknown }} */ asset) => asset.name === name).id;
    return Number.isInteger(id) ? String(id) : undefined;
  } catch {
    return undefined; // not a release, or one without this asset
  }
}

/**
 * Uses curl, because it honours the machine's proxy and certificates, and Node 20 does not. curl omits `Authorization`
 * after a redirect to another host.
 * @param {string} url
 * @param {string} scratch path for a temporary file
 * @param {string[]} [headers] passed on standard input, because other users can read arguments
 * @returns {Promise<Download>}
 */
async function download(url, scratch, headers = [], attempt = 1) {
  const args = [
    ...['--disable', '--silent', '--show-error', '--fail', '--location', '--retry', '1', ...CURL_LIMITS],
    ...['--proto-redir', url.startsWith('https:') ? '=https' : '=http,https'],
    ...['--header', '@-', '--write-out', '%{http_code} %{content_type}', '--output', scratch, url],
  ];
  const { status, isMissing, stdout, stderr } = await run('curl', args, { input: headers.join('\n') });
  if (isMissing) return { problem: 'curl is not installed' };
  const [httpStatus, type = ''] = stdout.split(' ');
  if (status !== 0) {
    const problem = `${url}: ${stderr.trim().split('\n').at(-1)}`;
    if (attempt === ATTEMPTS || !BROKEN_CONNECTION.includes(Number(status)))
      return { problem, isAbsent: httpStatus === '404' };
    log(`the download broke off, and starts again: ${problem}`);
    return download(url, scratch, headers, attempt + 1);
  }
  // Private servers redirect to their login page.
  if (type.startsWith('text/html')) return { problem: `${url} returned a web page`, isAbsent: true };
  return { bytes: readFileSync(scratch) };
}
