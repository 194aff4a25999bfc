import * as z from 'zod';
import { ID_SCHEMAS } from './ids.ts';

/** Whether a schema declares an id at a path within its values, and the text is a valid one. */
export function isIdField(schema: z.core.$ZodType, path: readonly (string | number)[], text: string): boolean {
  const [key, ...rest] = path;
  if (key === undefined && ID_SCHEMAS.get(schema)?.isId) return z.safeParse(schema, text).success;
  const wrapped = unwrap(schema);
  if (wrapped.length > 0) return wrapped.some((each) => isIdField(each, path, text));
  const child = key === undefined ? undefined : findChild(schema, key);
  return child !== undefined && isIdField(child, rest, text);
}

/** Returns the schemas that describe the same value. */
function unwrap(schema: z.core.$ZodType): readonly z.core.$ZodType[] {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  if ('innerType' in def) return [def.innerType];
  if (def.type === 'union') return def.options;
  return def.type === 'pipe' ? [def.out] : [];
}

function findChild(schema: z.core.$ZodType, key: string | number): z.core.$ZodType | undefined {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  switch (def.type) {
    case 'object':
      return Object.hasOwn(def.shape, key) ? def.shape[key] : undefined;
    case 'array':
      return def.element;
    case 'tuple':
      return def.items[Number(key)];
    case 'record':
      return def.valueType;
    default:
      return undefined;
  }
}
