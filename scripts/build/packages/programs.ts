// Programs that tests use as references, and to check and install the release artifacts.
import { join } from 'node:path';
import { condaPrograms } from '../../rigs/conda.ts';
import { unpackedPackages } from '../../rigs/unpack-packages.ts';

export function installHelm(): Promise<string> {
  return install('helm', 'kubernetes-helm', '4.2.0');
}

/** The chart supports this major version, too. */
export function installHelm3(): Promise<string> {
  return install('helm', 'kubernetes-helm', '3.15.1');
}

export function installActionlint(): Promise<string> {
  return install('actionlint', 'actionlint', '1.7.12');
}

export function installCompose(): Promise<string> {
  return install('docker-compose', 'docker-compose', '5.5.1');
}

export function installRipgrep(): Promise<string> {
  return install('rg', 'ripgrep', '15.2.0');
}

/** An image registry. Installing its package would start a service on every interface. */
export async function installRegistry(): Promise<string> {
  return join(await unpackedPackages('registry', ['docker-registry']), 'usr/bin/docker-registry');
}

async function install(program: string, name: string, version: string): Promise<string> {
  return join(await condaPrograms(program, { [name]: version }), program);
}
