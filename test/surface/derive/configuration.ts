import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SECTIONS } from '../../../daemon/node/config/config.ts';
import { ENVIRONMENT, OTHER_VARIABLES } from '../../../daemon/node/config/environment.ts';
import { FLAGS } from '../../../daemon/node/config/flags.ts';
import { loadSettings } from '../../../daemon/node/config/load.ts';
import { buildConfigRows } from '../../../daemon/node/config/view.ts';
import packageJson from '../../../package.json' with { type: 'json' };
import type { Area } from '../area.ts';
import type { Fact } from '../breaks.ts';
import { SAMPLES, type Sample } from '../samples.ts';
import { shapeOfSchema } from '../shape.ts';

/** The settings in `mindmesh.yaml`, variables and flags, with their defaults. */
export async function configurationArea(): Promise<Area> {
  const sections = SECTIONS.map(({ name, schema }) => [name, shapeOfSchema(schema)] as const);
  const variables = ENVIRONMENT.map(({ name, key }) => [`$${name}`, key] as const);
  const others = OTHER_VARIABLES.map(({ name }) => [`$${name}`, 'read'] as const);
  const flags = FLAGS.map(({ name, key }) => [`--${name}`, key] as const);
  const samples = Object.entries(SAMPLES).map(async ([name, sample]) => [name, await rowsOf(sample)] as const);
  return {
    input: Object.fromEntries(sections),
    facts: {
      ...Object.fromEntries([...variables, ...others, ...flags]),
      // Includes defaults that depend on other settings, and are in no schema.
      defaults: await rowsOf({}),
      samples: Object.fromEntries(await Promise.all(samples)),
    },
  };
}

/** Returns the settings as the node reads them; an empty sample gives the defaults. */
async function rowsOf({ env = {}, flags = {}, file }: Sample): Promise<Fact> {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'mindmesh-settings-')));
  try {
    if (file !== undefined) writeFileSync(join(cwd, 'mindmesh.yaml'), file);
    const { settings, sources } = await loadSettings({ env, flags, cwd, hostname: 'host' });
    const all = buildConfigRows(settings, sources);
    const said = all.filter(({ source }) => source !== 'default');
    const rows = (said.length === 0 ? all : said).map(({ key, value }) => [key, value]);
    const text = JSON.stringify(Object.fromEntries(rows)).replaceAll(cwd, '/work');
    // The names of images contain the version of the build.
    return JSON.parse(text.replaceAll(packageJson.version, 'VERSION')) as Fact;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
