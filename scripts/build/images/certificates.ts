import { cpSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Generated when ca-certificates is installed, so no package lists it. */
export const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt';

/** Makes programs in the image trust the same authorities as this machine. */
export function gatherCertificates(root: string): void {
  mkdirSync(dirname(join(root, CERTIFICATES)), { recursive: true });
  cpSync(CERTIFICATES, join(root, CERTIFICATES), { dereference: true });
}
