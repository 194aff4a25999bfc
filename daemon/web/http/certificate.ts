import { readFile } from 'node:fs/promises';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { REAL_FILE_SYSTEM } from '../../node/config/files.ts';
import { readSecretFile } from '../../node/config/read-secret.ts';

/** PEM texts for a TLS server. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/** @throws MeshError `secret-unreadable`, `secret-exposed` if others may read the key, `file-unusable` */
export async function readCertificate(certFile: string, keyFile: string): Promise<Certificate> {
  const key = await readSecretFile('http.dashboard.keyFile', keyFile, REAL_FILE_SYSTEM, 'private-key');
  try {
    return { cert: await readFile(certFile, 'utf8'), key: key.reveal() };
  } catch (error) {
    const fix = 'Set http.dashboard.certFile and keyFile to a readable PEM certificate and its private key.';
    throw new MeshError('file-unusable', { file: certFile, problem: errorMessage(error) }, { cause: error, fix });
  }
}
