import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goldenOf, type Release } from '../../scripts/rigs/surface/releases.ts';
import type { Area } from './area.ts';
import { commandsArea } from './derive/commands.ts';
import { configurationArea } from './derive/configuration.ts';
import { errorsArea } from './derive/errors.ts';
import { eventsArea } from './derive/events.ts';
import { framesArea } from './derive/frames.ts';
import { generalsArea } from './derive/generals.ts';
import { kubernetesArea } from './derive/kubernetes.ts';
import { logsArea } from './derive/logs.ts';
import { marksArea } from './derive/marks.ts';
import { metricsArea } from './derive/metrics.ts';
import { printedArea } from './derive/printed.ts';
import { recordsArea } from './derive/records.ts';
import { routesArea } from './derive/routes.ts';
import { runsArea } from './derive/runs.ts';
import { packArea, partsArea } from './parts.ts';

/**
 * Everything that people, programs, other nodes and stored data rely on, and how it is derived from the source. One file each in
 * test/golden/surface/<release>/.
 */
export const AREAS = {
  commands: commandsArea,
  configuration: configurationArea,
  errors: errorsArea,
  events: eventsArea,
  frames: framesArea,
  generals: generalsArea,
  kubernetes: kubernetesArea,
  logs: logsArea,
  marks: marksArea,
  metrics: metricsArea,
  parts: partsArea,
  printed: printedArea,
  records: recordsArea,
  routes: routesArea,
  runs: runsArea,
} as const satisfies Record<string, () => Area | Promise<Area>>;

export type AreaName = keyof typeof AREAS;
export const AREA_NAMES = Object.keys(AREAS) as AreaName[];
/** The formats of stored data, which outlives its release. All other areas are the interface. */
export const STORED_AREAS: readonly AreaName[] = ['events', 'logs', 'marks', 'parts', 'records'];

/** Returns the surface of this checkout. */
export async function currentArea(name: AreaName): Promise<Area> {
  const parts = partsArea();
  return packArea(name === 'parts' ? parts : await AREAS[name](), parts);
}

/** Returns the file of an area. Older releases have one only for stored formats, and may omit an unchanged one. */
export function getAreaFile(release: Release, name: AreaName): string {
  return join(goldenOf(release), `${name}.json`);
}

export async function writeSurface(dir: string): Promise<void> {
  for (const name of AREA_NAMES) writeFileSync(join(dir, `${name}.json`), `${formatted(await currentArea(name))}\n`);
}

const COLUMNS = 150;

/** Formats JSON with everything on one line that fits. */
export function formatted(value: unknown, indent = ''): string {
  const short = oneLine(value);
  if (indent.length + short.length <= COLUMNS || typeof value !== 'object' || value === null) return short;
  const inner = `${indent}  `;
  const lines = Array.isArray(value)
    ? value.map((each) => inner + formatted(each, inner))
    : Object.entries(value).map(([name, each]) => `${inner}${JSON.stringify(name)}: ${formatted(each, inner)}`);
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  return `${open}\n${lines.join(',\n')}\n${indent}${close}`;
}

function oneLine(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(oneLine).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  if (entries.length === 0) return '{}';
  return `{ ${entries.map(([name, each]) => `${JSON.stringify(name)}: ${oneLine(each)}`).join(', ')} }`;
}
