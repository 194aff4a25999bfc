import { posix } from 'node:path';
import { asObject } from '../../../lib/json.ts';
import { readCargoAccess } from '../registries/registries.ts';
import { PACKAGES_DIR } from '../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  findFolders,
  isAtOrBelow,
  limitFolders,
  type Project,
  parseToml,
} from './ecosystem.ts';

const DEPENDENCY_KINDS = ['dependencies', 'dev-dependencies', 'build-dependencies'];
/** Crates for other systems are often larger than all the rest. */
const FETCH = 'cargo fetch --target "$(rustc -vV | sed -n "s/^host: //p")"';

export const CARGO: Ecosystem = {
  name: 'Rust',
  manifest: /(?:^|\/)(?:Cargo\.(?:toml|lock)|\.cargo\/config(?:\.toml)?)$/,
  lockFile: /(?:^|\/)Cargo\.lock$/,
  // Debug information and incremental state would fill the sandbox's disk.
  env: { CARGO_HOME: `${PACKAGES_DIR}/cargo`, CARGO_INCREMENTAL: '0', CARGO_PROFILE_DEV_DEBUG: 'false' },
  offlineEnv: { CARGO_NET_OFFLINE: 'true' },
  keeps: 'cache',
  readAccess: readCargoAccess,
  isUsed: (project) => findRoots(project).length > 0,
  listDependencies: ({ manifests }) =>
    manifests.flatMap(({ path, text }) => {
      const file = path.endsWith('Cargo.toml') ? parseToml(text) : {};
      const tables = [file, file.workspace, ...Object.values(asObject(file.target))].flatMap((each) =>
        DEPENDENCY_KINDS.map((kind) => asObject(asObject(each)[kind])),
      );
      return tables
        .flatMap(Object.entries)
        .map(([name, spec]): Dependency => [String(asObject(spec).package ?? name), `${path} ${JSON.stringify(spec)}`]);
    }),
  async install(session, project) {
    const { kept, problems } = limitFolders(findRoots(project));
    const lacking: string[] = [];
    for (const folder of kept) {
      const result = await session.run(['sh', '-c', FETCH], { folder, env: { CARGO_NET_RETRY: '1' } });
      if (result.ok) continue;
      lacking.push(
        /no matching package (?:named|found\s+searched package name:) `([\w-]+)`/.exec(result.output)?.[1] ??
          'the crates of Cargo.toml',
      );
      problems.push(describeFailure('cargo fetch', folder, result));
    }
    return { lacking, problems };
  },
};

/** A workspace covers its members. */
function findRoots(project: Project): string[] {
  const folders = findFolders(project, /^Cargo\.toml$/);
  const workspaces = folders.filter(
    (folder) => parseToml(project.text(posix.join(folder, 'Cargo.toml'))).workspace !== undefined,
  );
  return folders.filter((folder) => !workspaces.some((root) => root !== folder && isAtOrBelow(folder, root)));
}
