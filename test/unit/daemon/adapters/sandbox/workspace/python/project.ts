import type { Project } from '../../../../../../../daemon/adapters/sandbox/workspace/packages/ecosystem.ts';

export type Files = Readonly<Record<string, string>>;

export function toProject(files: Files, more: Partial<Project> = {}): Project {
  return {
    paths: Object.keys(files),
    manifests: Object.entries(files).map(([path, text]) => ({ path, text })),
    has: (path) => path in files,
    text: (path) => files[path],
    ...more,
  };
}
