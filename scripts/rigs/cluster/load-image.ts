import { resolve } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';

/**
 * Loads the image of a docker archive onto the cluster's node, without a registry. Pods must use
 * `imagePullPolicy: Never` or `IfNotPresent`.
 * @param command shell command that takes an archive: `CLUSTER_LOAD_IMAGE`
 */
export function loadImage(command: string, archive: string): void {
  runProgram('sh', ['-c', `${command} "$1"`, 'load-image', resolve(archive)]);
}
