import { posix } from 'node:path';
import { listAncestors } from '#lib/repository-paths.ts';
import type { InstalledRuntime } from '../../../shared/runtimes.ts';
import { isUsedByCi } from '../ci-versions.ts';
import type { Project } from '../ecosystem.ts';
import { describeMismatch, findNearest, type Pin, parseVersion, readToolPin } from '../pins.ts';
import { findPomVersion } from './pom-version.ts';

export const JDK_PIN_FILE = /(?:^|\/)\.(?:java-version|sdkmanrc)$/;

interface Requirement extends Pin {
  /** Whether a newer JDK fits too. */
  readonly isMinimum: boolean;
}

type Reader = (text: string) => string | undefined;

/** By file name. Gradle's toolchains require exactly that version. */
const REQUIREMENTS: readonly (readonly [name: string, read: Reader, isMinimum: boolean])[] = [
  ['.java-version', capture(/(\d[\d.]*)/), false],
  ['.sdkmanrc', capture(/^java=(\d[\d.]*)/m), false],
  ...['build.gradle', 'build.gradle.kts'].flatMap((name) => [
    [name, capture(/(?:JavaLanguageVersion\.of|jvmToolchain)\((\d+)\)/), false] as const,
    [name, capture(/sourceCompatibility *= *(?:JavaVersion\.VERSION_|['"])?(\d[\d._]*)/), true] as const,
  ]),
];
/** How compilers, Gradle and the JVM report a JDK that is too old or too new. */
const WRONG_JDK =
  /class file (?:major )?version|(?:release version|(?:source|target) (?:release:|option)) [\d.]+|requires JVM|languageVersion=|Could not initialize class org\.codehaus\.groovy/i;

/** Returns a JDK that fits: one that CI uses, else the default, else the oldest. */
export function selectJdk(project: Project, folder: string): InstalledRuntime | undefined {
  const required = findRequirement(project, folder);
  const fitting = (project.runtimes ?? []).filter((each) => required === undefined || fits(each, required));
  const tested = fitting.find(({ version }) => isUsedByCi(project, toMajor(version)));
  return tested ?? fitting.find(({ isDefault }) => isDefault) ?? fitting.at(-1);
}

/** Returns the major version that the directory requires, and those of CI. The newest is first. */
export function listNamedJdks(project: Project, folder: string): string[] {
  const named = [findRequirement(project, folder)?.version, ...(project.ciVersions ?? [])];
  return named.flatMap((version) => parseVersion(version) ?? []).sort((a, b) => Number(b) - Number(a));
}

/**
 * Returns a note with both versions if the JDK does not fit.
 * @param problem of the installation
 */
export function explainJdk(project: Project, folder: string, problem = ''): string | undefined {
  const [required, selected] = [findRequirement(project, folder), selectJdk(project, folder)];
  const used = selected ?? project.runtimes?.find(({ isDefault }) => isDefault);
  if (required !== undefined && selected === undefined) return describeMismatch('JDK', required, used?.version);
  if (used === undefined || !WRONG_JDK.test(problem)) return undefined;
  return `The build does not work with JDK ${used.version}. Install one that fits, and name it in .java-version.`;
}

function findRequirement(project: Project, folder: string): Requirement | undefined {
  const pin = readToolPin(project, ['java'], folder);
  if (pin !== undefined) return { ...pin, version: toMajor(pin.version), isMinimum: false };
  // Maven takes precedence over Gradle.
  const isMaven = findNearest(project, folder, 'pom.xml') !== undefined;
  for (const [name, read, isMinimum] of REQUIREMENTS.filter(([each]) => !isMaven || !each.includes('gradle'))) {
    for (const path of listAncestors(folder).map((each) => posix.join(each, name))) {
      const version = parseVersion(read(project.text(path) ?? '')?.replaceAll('_', '.'));
      if (version !== undefined) return { version: toMajor(version), path, isMinimum };
    }
  }
  const release = findPomVersion(project, folder);
  return release && { ...release, version: toMajor(release.version), isMinimum: true };
}

function capture(pattern: RegExp): Reader {
  return (text) => pattern.exec(text)?.[1];
}

function fits({ version }: InstalledRuntime, required: Requirement): boolean {
  const difference = Number(toMajor(version)) - Number(required.version);
  return difference === 0 || (required.isMinimum && difference > 0);
}

/** Java 8 calls itself 1.8. */
function toMajor(version: string): string {
  return version.replace(/^1\./, '').replace(/\..*/, '');
}
