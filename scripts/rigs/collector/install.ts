import { join } from 'node:path';
import { type GoModule, goPrograms } from '../go-programs.ts';

const MODULE: GoModule = {
  folder: join(import.meta.dirname, 'programs'),
  about: 'the OpenTelemetry Collector from its Go modules: a few minutes on two processors',
};

/** Returns the program that tests start, built once per machine. */
export async function installCollector(): Promise<string> {
  return join(await goPrograms('collector', MODULE), 'otelcol');
}
