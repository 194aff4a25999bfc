import type { FastifySchemaCompiler } from 'fastify';
import { validatorCompiler } from 'fastify-type-provider-zod';
import type * as z from 'zod';
import { createParser, truncateValue } from '../../protocols/compiled-parser.ts';

/** Validates a part of a request. For a large one, only problems near the start of its lists are reported. */
export const compileValidator: FastifySchemaCompiler<z.ZodType> = (route) => {
  const parse = createParser(route.schema);
  const explain = validatorCompiler(route);
  return (data) => {
    const parsed = parse(data);
    if (parsed.success) return { value: parsed.data };
    const explained = explain(truncateValue(data));
    return typeof explained === 'object' && 'error' in explained ? explained : { error: new Error(parsed.problem) };
  };
};
