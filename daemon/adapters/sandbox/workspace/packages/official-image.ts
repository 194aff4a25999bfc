import { compareVersions } from '#lib/versions.ts';
import type { Snapshot } from '../../../git/snapshots.ts';
import type { InstalledRuntime } from '../../shared/runtimes.ts';
import { CARGO } from './cargo.ts';
import { LATEST } from './ci-versions.ts';
import { DEFAULT_VERSIONS } from './default-versions.ts';
import type { Ecosystem, Project } from './ecosystem.ts';
import { ECOSYSTEMS, SOURCE_FILES } from './ecosystems.ts';
import { GO } from './go.ts';
import { findGoVersion } from './go-toolchain.ts';
import { readWrapper } from './java/gradle.ts';
import { findMainFolder, JAVA } from './java/java.ts';
import { listNamedJdks } from './java/jdk.ts';
import { selectNodeMajor } from './javascript/runtime-pins.ts';
import { JAVASCRIPT } from './javascript.ts';
import { readProject } from './projects.ts';
import { listNamedPythons } from './python/interpreter.ts';
import { PYTHON } from './python/python.ts';
import { findRustVersion } from './rust-toolchain.ts';

/** For other languages. It has git, make and a C compiler. */
const FALLBACK_IMAGE = 'buildpack-deps:bookworm';
/** Temurin has no builds of these JDKs. */
const JDKS_WITHOUT_IMAGE = /^(?:[0-79]|1[02-5])$/;
/** Gradle does not start on a JDK newer than itself: https://docs.gradle.org/current/userguide/compatibility.html */
const GRADLE_JDKS = [
  { before: '7.3', jdk: '11' },
  { before: '8.5', jdk: '17' },
  { before: '9.1', jdk: '21' },
] as const;
/** The first Go that can download the toolchain which a module requires. */
const OLDEST_GO = '1.21';

const IMAGES: ReadonlyMap<Ecosystem, (project: Project) => string> = new Map([
  [JAVASCRIPT, (project: Project) => `node:${selectNodeMajor(project)}`],
  [PYTHON, (project) => `python:${selectVersion(PYTHON, 'python', listNamedPythons(project), project)}`],
  [GO, (project) => `golang:${toGoTag(findGoVersion(project))}`],
  [CARGO, (project) => `rust:${findRustVersion(project).replace(LATEST, '1')}`],
  [JAVA, selectJavaImage],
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

function selectJavaImage(project: Project): string {
  const folder = findMainFolder(project);
  const named = listNamedJdks(project, folder).filter((each) => !JDKS_WITHOUT_IMAGE.test(each));
  if (!project.manifests.some(({ path }) => path.endsWith('pom.xml'))) {
    const { version } = readWrapper(project, folder);
    const older = GRADLE_JDKS.find(({ before }) => version !== undefined && compareVersions(version, before) < 0);
    return `gradle:jdk${selectVersion(JAVA, 'java', named, project, older?.jdk)}`;
  }
  const jdk = selectVersion(JAVA, 'java', named, project);
  // A release of Maven has images only for the JDKs of its time, but the tag 3 exists for each JDK.
  return `maven:${jdk === DEFAULT_VERSIONS.java ? DEFAULT_VERSIONS.maven : '3'}-eclipse-temurin-${jdk}`;
}

/** Lets the ecosystem choose among the default and the named versions, as it does among installed ones. */
function selectVersion(
  ecosystem: Ecosystem,
  kind: 'python' | 'java',
  named: readonly string[],
  project: Project,
  standard: string = DEFAULT_VERSIONS[kind],
): string {
  const runtimes = [standard, ...named].map((tag, index): InstalledRuntime => {
    // The image of a series has its newest patch release.
    const version = tag.split('.').length < 3 ? `${tag}.99` : tag;
    return { kind, version, program: tag, isDefault: index === 0 };
  });
  return ecosystem.selectRuntime?.({ ...project, runtimes })?.program ?? standard;
}

function toGoTag(version: string = DEFAULT_VERSIONS.go): string {
  if (version === LATEST) return '1';
  return compareVersions(version, OLDEST_GO) < 0 ? OLDEST_GO : version.split('.', 2).join('.');
}
