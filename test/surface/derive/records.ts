import { RecordSchema } from '../../../protocols/records/record.ts';
import type { Area } from '../area.ts';
import { type Shape, shapeOfSchema } from '../shape.ts';

/** Records that nodes write into their logs, by type. */
export function recordsArea(): Area {
  const records = RecordSchema.options.map((schema): [string, Shape] => [
    [...schema.shape.type.values].join(),
    shapeOfSchema(schema),
  ]);
  return { wire: Object.fromEntries(records) };
}
