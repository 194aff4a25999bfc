import { compareVersions } from '#lib/versions.ts';
import type { Snapshot } from '../../../git/snapshots.ts';
import type { InstalledRuntime, RuntimeKind } from '../../shared/runtimes.ts';
import { CARGO } from './cargo.ts';
import { LATEST } from './ci-versions.ts';
import type { Ecosystem, Project } from './ecosystem.ts';
import { ECOSYSTEMS, SOURCE_FILES } from './ecosystems.ts';
import { GO } from './go.ts';
import { findGoVersion } from './go-toolchain.ts';
import { JAVA } from './java/java.ts';
import { selectNodeMajor } from './javascript/runtime-pins.ts';
import { JAVASCRIPT } from './javascript.ts';
import { readProject } from './projects.ts';
import { PYTHON } from './python/python.ts';
import { findRustVersion } from './rust-toolchain.ts';

/** For other languages. It has git, make and a C compiler. */
const FALLBACK_IMAGE = 'buildpack-deps:bookworm';
/** Each list starts with the version for a repository that names none. */
const PYTHONS = ['3.13', '3.14', '3.12', '3.11', '3.10', '3.9', '3.8', '3.7'];
const JDKS = ['21', '25', '17', '11', '8'];
/** The first Go that can download the toolchain which a module requires. */
const OLDEST_GO = '1.21';

const IMAGES: ReadonlyMap<Ecosystem, (project: Project) => string> = new Map([
  [JAVASCRIPT, (project: Project) => `node:${selectNodeMajor(project)}`],
  [PYTHON, (project) => `python:${selectVersion(PYTHON, 'python', PYTHONS, project)}`],
  [GO, (project) => `golang:${toGoTag(findGoVersion(project))}`],
  [CARGO, (project) => `rust:${findRustVersion(project) ?? '1'}`],
  [
    JAVA,
    (project) => {
      const jdk = selectVersion(JAVA, 'java', JDKS, project);
      return project.manifests.some(({ path }) => path.endsWith('pom.xml'))
        ? `maven:3-eclipse-temurin-${jdk}`
        : `gradle:jdk${jdk}`;
    },
  ],
]);

/**
 * Returns the official image for the language of `focus`, or else for the language whose manifest is nearest to the
 * root, and among those for the one with the most files.
 * @param snapshot must not be a proposed change, which could then choose its image. Undefined: no version is known.
 */
export async function selectOfficialImage(snapshot: Snapshot | undefined, focus = ''): Promise<string> {
  const paths = snapshot?.files.map(({ path }) => path) ?? [];
  const candidates = ECOSYSTEMS.all.map((ecosystem) => {
    const isSource = (path: string) => SOURCE_FILES.get(ecosystem)?.test(path) === true;
    const depths = paths.filter((path) => ecosystem.manifest.test(path)).map((path) => path.split('/').length);
    const depth = depths.reduce((a, b) => Math.min(a, b), Number.MAX_SAFE_INTEGER);
    return { ecosystem, isFocus: isSource(focus), depth, count: paths.filter(isSource).length };
  });
  const [best] = candidates
    .filter(({ isFocus, count }) => isFocus || count > 0)
    .sort((a, b) => Number(b.isFocus) - Number(a.isFocus) || a.depth - b.depth || b.count - a.count);
  if (best === undefined) return FALLBACK_IMAGE;
  const files = snapshot ?? { files: [], read: async () => new Map() };
  return (
    IMAGES.get(best.ecosystem)?.(await readProject(files, best.ecosystem, [], focus || undefined)) ?? FALLBACK_IMAGE
  );
}

/** Lets the ecosystem choose among the images, as it does among installed versions. */
function selectVersion(ecosystem: Ecosystem, kind: RuntimeKind, versions: readonly string[], project: Project): string {
  const runtimes = versions.map(
    // An image has the newest patch release.
    (tag, index): InstalledRuntime => ({ kind, version: `${tag}.99`, program: tag, isDefault: index === 0 }),
  );
  return ecosystem.selectRuntime?.({ ...project, runtimes })?.program ?? versions[0] ?? '';
}

function toGoTag(version: string | undefined): string {
  if (version === undefined || version === LATEST) return '1';
  return compareVersions(version, OLDEST_GO) < 0 ? OLDEST_GO : version.split('.', 2).join('.');
}
