import type * as z from 'zod';
import { ProblemSchema } from '../../daemon/web/http/problem-schema.ts';
import { ExplainViewSchema } from '../../protocols/api/operator.ts';
import { RunLineSchema } from '../../protocols/api/run.ts';
import { KindSchema, MeshEventSchema } from '../../protocols/events/event.ts';
import { EpochSchema, EventIdSchema, PeerIdSchema, SlotIdSchema } from '../../protocols/ids.ts';
import { NodeCardSchema } from '../../protocols/presence.ts';
import { CandidateSchema } from '../../protocols/records/record.ts';
import { ResultSchema } from '../../protocols/work/result.ts';
import { CodeRunSpecSchema, DocsRunSpecSchema } from '../../protocols/work/run.ts';
import { type Area, WAYS } from './area.ts';
import type { Way } from './breaks.ts';
import { mapShape, type Shape, shapeOfSchema } from './shape.ts';

/** Parts that many others contain. They are written once, to keep the files small and to report each problem once. */
const PARTS: Readonly<Record<Way, Readonly<Record<string, z.ZodType>>>> = {
  wire: {
    'event id': EventIdSchema,
    peer: PeerIdSchema,
    epoch: EpochSchema,
    slot: SlotIdSchema,
    kind: KindSchema,
    event: MeshEventSchema,
    card: NodeCardSchema,
    candidate: CandidateSchema,
    result: ResultSchema,
    'docs run': DocsRunSpecSchema,
    'code run': CodeRunSpecSchema,
  },
  input: {},
  output: { problem: ProblemSchema, 'run line': RunLineSchema, explanation: ExplainViewSchema },
};

/** Returns the complete parts as a separate area. */
export function partsArea(): Area {
  const shapes = WAYS.map((way) => {
    const parts = Object.entries(PARTS[way]).map(([name, schema]) => [name, shapeOfSchema(schema)]);
    return [way, Object.fromEntries(parts)];
  });
  return Object.fromEntries(shapes);
}

type Parts = readonly (readonly [name: string, shape: Shape])[];

function partsIn(area: Area): Parts {
  return WAYS.flatMap((way) => Object.entries(area[way] ?? {}));
}

/**
 * Replaces whole parts by references such as `<event>`. @param parts result of `partsArea`, or the area itself, whose
 * parts then remain whole
 */
export function packArea(area: Area, parts: Area): Area {
  const names = new Map(partsIn(parts).map(([name, shape]) => [JSON.stringify(shape), name]));
  return mapArea(area, (shape, own) => {
    const name = names.get(JSON.stringify(shape));
    return name === undefined || (area === parts && name === own) ? shape : `<${name}>`;
  });
}

/** @param change also gets the name of the entry that contains the shape */
function mapArea(area: Area, change: (shape: Shape, name: string) => Shape): Area {
  const shapes = WAYS.flatMap((way) => {
    const entries = Object.entries(area[way] ?? {}).map(([name, shape]) => [
      name,
      mapShape(shape, (each) => change(each, name)),
    ]);
    return entries.length === 0 ? [] : [[way, Object.fromEntries(entries)]];
  });
  return { ...area, ...Object.fromEntries(shapes) };
}
