/** Everything that determines the contents of the bundle; packages are determined by the lockfile. */
export const SOURCES: readonly string[] = [
  'daemon',
  'deploy',
  'lib',
  'protocols',
  'roles',
  'scripts',
  'templates',
  'package.json',
  'package-lock.json',
];
