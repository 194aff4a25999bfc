import { spawnSync } from 'node:child_process';
import { parseAllDocuments } from 'yaml';
import { REVIEW_EXIT } from '../../daemon/commands/cli/exit-codes.ts';
import { runProgram } from '../shared/run-program.ts';
import { type Manifest, refOf } from './manifest.ts';

/** Longer than any deletion that the script waits for. */
const TIMEOUT_MS = 300_000;

export function requireCluster(): void {
  const { error, status } = spawnSync('kubectl', ['version'], { stdio: 'ignore' });
  if (error) throw new Error('kubectl is not installed: see https://kubernetes.io/docs/tasks/tools');
  if (status !== 0) throw new Error('kubectl cannot connect to a cluster: run `kubectl version` for details');
}

export function kustomize(folder: string): Manifest[] {
  return parseAllDocuments(runProgram('kubectl', ['kustomize', folder])).map((document) => document.toJS());
}

/** Runs a command on these objects. They are passed on standard input, so that other users cannot see secrets. */
export function kubectl(args: readonly string[], items: readonly Manifest[]): string {
  if (items.length === 0) return '';
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  return runProgram('kubectl', [...args, '--filename=-'], { input, timeout: TIMEOUT_MS });
}

/** Returns the live state of the objects that exist. */
export function getLive<T extends Manifest>(objects: readonly T[]): T[] {
  const unique = new Map(objects.map((object) => [refOf(object), object]));
  return parseItems(kubectl(['get', '--ignore-not-found', '--output=json'], [...unique.values()]));
}

export function list<T = Manifest>(kinds: string, ...flags: readonly string[]): T[] {
  return parseItems(runProgram('kubectl', ['get', kinds, ...flags, '--output=json'], { timeout: TIMEOUT_MS }));
}

/** Returns kubectl's arguments that precede a command in a Pod, or in a Pod of a workload. */
export function execArgsOf(object: Manifest): string[] {
  return [
    'exec',
    '--stdin',
    `--namespace=${object.metadata.namespace}`,
    targetOf(object),
    '--container=mindmesh',
    '--',
  ];
}

/** Always the same Pod, which continues with the Job of its last `doctor`. */
function targetOf({ kind, metadata }: Manifest): string {
  return kind === 'StatefulSet' ? `pod/${metadata.name}-0` : `${kind.toLowerCase()}/${metadata.name}`;
}

/** Runs a mindmesh command in a Pod, and returns its JSON output. `doctor` and `org verify` also print JSON when they fail. */
export function mindmesh<T>(object: Manifest, args: readonly string[], input = ''): T {
  const command = [...execArgsOf(object), 'mindmesh', ...args, '--output=json'];
  const { status, stdout, stderr, error } = spawnSync('kubectl', command, {
    input,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    timeout: TIMEOUT_MS,
  });
  if (status === 0 || status === REVIEW_EXIT.incomplete || stdout.startsWith('[')) return JSON.parse(stdout);
  throw new Error(`mindmesh ${args[0]} failed in ${targetOf(object)}: ${error?.message ?? (stdout + stderr).trim()}`);
}

function parseItems<T>(json: string): T[] {
  if (json.trim() === '') return [];
  const response = JSON.parse(json);
  return response.items ?? [response];
}
