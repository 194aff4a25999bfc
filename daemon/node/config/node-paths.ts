import { join } from 'node:path';
import type { Settings } from './config.ts';

/** Where a node keeps its state. */
export interface NodePaths {
  readonly dataDir: string;
  readonly keyFile: string;
  readonly orgDir: string;
  readonly issuerFile: string;
  readonly tokenFile: string;
}

type PathSettings = Pick<Settings, 'node' | 'org'> & {
  readonly http: { readonly auth: { readonly tokenFile: string } };
};

export function getNodePaths({ node: { dataDir, keyFile }, org, http }: PathSettings): NodePaths {
  return { dataDir, keyFile, orgDir: org.dir, issuerFile: org.issuerFile, tokenFile: http.auth.tokenFile };
}

/** Returns the paths of a node whose configuration overrides none of them. */
export function defaultNodePaths(dataDir: string): NodePaths {
  const orgDir = join(dataDir, 'org');
  const inside = { keyFile: join(dataDir, 'node.key'), tokenFile: join(dataDir, 'token') };
  return { dataDir, ...inside, orgDir, issuerFile: join(orgDir, 'issuer.json') };
}
