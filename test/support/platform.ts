import type { Config } from '../../daemon/node/config/config.ts';
import { type ComposedPlatforms, composePlatform } from '../../daemon/node/forges/platform.ts';
import { liteRuntime } from '../fakes/runtime-lite.ts';

/** Builds the forge as a node with this configuration does. Building sends no request. */
export function createPlatform(config: Config, learnSecret = (secret: string) => secret): Promise<ComposedPlatforms> {
  return composePlatform(config, { runtime: liteRuntime(), version: '0.0.0', learnSecret });
}
