import { asList, asObject, type JsonObject } from '#lib/json.ts';
import { compareVersions } from '#lib/versions.ts';
import { parseYaml } from '#lib/yaml.ts';
import type { Snapshot } from '../../../git/snapshots.ts';
import type { Ecosystem, Project } from './ecosystem.ts';
import { matchesPin } from './pins.ts';

/** Stands for an alias such as `stable`. It matches every version, so the default stays. */
export const LATEST = 'latest';

const WORKFLOW = /^\.(?:github|gitea|forgejo)\/workflows\/[^/]+\.ya?ml$/;
/** Parsing blocks the event loop. */
const MAX_WORKFLOWS = 30;
const MAX_WORKFLOW_CHARS = 50_000;
/** Jobs that lint, publish or only compile often use a version on which the tests never ran. */
const RUNS_TESTS = /(?<!la)test|\b(?:[nt]ox|jest|mocha|coverage|mvnw?|gradlew?)\b/i;
const ALIAS = /^(?:lts\/\*|latest|current|node|stable|beta|nightly|[13x*](?:\.x)?)$/;
/** The series of `20.x`, `3.10.4` or Java's `1.8`. Prereleases may have no image yet. */
const MAJOR = /^v?(?:1\.)?([1-9]\d?)(?:\.[\dx*]+)*$/;
const MINOR = /^([13]\.[1-9]\d?)(?:\.[\dx*]+)?$/;
/** Packages are installed only with Cargo 1.70 or later. */
const RUST = /^(1\.(?:[7-9]\d|1\d\d))(?:\.\d+)?$/;

/** Returns the series of a language, such as `22` or `3.12`, on which the workflows run tests; the newest first. */
export async function readCiVersions(
  { files, read }: Pick<Snapshot, 'files' | 'read'>,
  { runtimeKinds: [kind = 'node'] = [] }: Ecosystem,
): Promise<readonly string[]> {
  const input = kind === 'rust' ? 'toolchain' : `${kind}-version`;
  const texts = await read(files.filter(({ path }) => WORKFLOW.test(path)));
  const values = [...texts.values()]
    .filter((text) => text.length <= MAX_WORKFLOW_CHARS && text.includes(input))
    .slice(0, MAX_WORKFLOWS)
    .flatMap((text) => listInputs(parseYaml(text, 'failsafe'), input));
  if (values.some((value) => ALIAS.test(value))) return [LATEST];
  const series = { node: MAJOR, java: MAJOR, python: MINOR, go: MINOR, rust: RUST }[kind];
  return [...new Set(values.flatMap((value) => series.exec(value)?.[1] ?? []))].sort((a, b) => compareVersions(b, a));
}

export function isUsedByCi({ ciVersions = [] }: Pick<Project, 'ciVersions'>, version: string): boolean {
  return ciVersions.some((each) => each === LATEST || matchesPin(version, each));
}

/** Returns the newest version of CI, which may be `LATEST`, unless it is below the minimum. */
export function findNewestOfCi({ ciVersions: [newest] = [] }: Project, minimum = '0'): string | undefined {
  return newest === LATEST || compareVersions(newest ?? '0', minimum) >= 0 ? newest : undefined;
}

/** Returns the values of an input of actions, in the jobs that run tests. */
function listInputs(workflow: JsonObject, input: string): string[] {
  return Object.entries(asObject(workflow.jobs)).flatMap(([id, value]) => {
    const job = asObject(value);
    const steps = asList(job.steps).map(asObject);
    if (![id, ...steps.map(({ run }) => run)].some((text) => RUNS_TESTS.test(toText(text)))) return [];
    const matrix = asObject(asObject(job.strategy).matrix);
    const env = { ...asObject(workflow.env), ...asObject(job.env) };
    return [...new Set(steps.map((step) => readInput(step, input)))].flatMap((text) => {
      const [, context, key] = /^\$\{\{\s*(matrix|env)\.([\w-]+)/.exec(text) ?? [];
      if (key === undefined) return text.split('\n');
      const sources = context === 'env' ? [env] : [matrix, ...asList(matrix.include)];
      return sources.flatMap((each) => asObject(each)[key]).map(toText);
    });
  });
}

/** The usual action for Rust also takes the toolchain from its own tag. */
function readInput(step: JsonObject, input: string): string {
  const tag = input === 'toolchain' ? /\/rust-toolchain@(.+)/.exec(toText(step.uses))?.[1] : undefined;
  return toText(asObject(step.with)[input] ?? tag);
}

function toText(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
