import { join } from 'node:path';
import type { Settings } from './config.ts';

/** Where a node keeps its state. */
export interface NodePlaces {
  readonly dataDir: string;
  readonly keyFile: string;
  readonly orgDir: string;
  readonly issuerFile: string;
  readonly tokenFile: string;
}

type Placed = Pick<Settings, 'node' | 'org'> & { readonly http: { readonly auth: { readonly tokenFile: string } } };

export function placesOf({ node: { dataDir, keyFile }, org, http }: Placed): NodePlaces {
  return { dataDir, keyFile, orgDir: org.dir, issuerFile: org.issuerFile, tokenFile: http.auth.tokenFile };
}

/** Returns the places of a node whose configuration moves nothing. */
export function defaultPlacesIn(dataDir: string): NodePlaces {
  const orgDir = join(dataDir, 'org');
  const inside = { keyFile: join(dataDir, 'node.key'), tokenFile: join(dataDir, 'token') };
  return { dataDir, ...inside, orgDir, issuerFile: join(orgDir, 'issuer.json') };
}
