/** The versions in the image for a repository that names none. They limit no version that a repository names. */
export const DEFAULT_VERSIONS = {
  node: '26',
  python: '3.15',
  go: '1.27',
  rust: '1.100',
  java: '25',
  maven: '3.10',
} as const;
