import { join } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import { findGo } from '../go-programs.ts';

const MODULE = 'sigs.k8s.io/gateway-api@v1.7.1';

/** Returns the definition of HTTPRoute, as the Gateway API publishes it. Go downloads it once per machine. */
export async function gatewayKinds(): Promise<string> {
  const env = { ...process.env, GOFLAGS: '-mod=mod' };
  const { Dir: dir }: { Dir: string } = JSON.parse(
    runProgram(await findGo(), ['mod', 'download', '-json', MODULE], { env }),
  );
  return join(dir, 'config/crd/standard/gateway.networking.k8s.io_httproutes.yaml');
}
