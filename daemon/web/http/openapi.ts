import type { FastifyDynamicSwaggerOptions } from '@fastify/swagger';
import { jsonSchemaTransform } from 'fastify-type-provider-zod';
import * as z from 'zod';
import { ProblemSchema } from './problem-schema.ts';
import { PROBLEM_TYPE } from './problems.ts';

/** Settings of the OpenAPI 3.1 description: every route with its schemas, its problems and the role it requires. */
export function describeRoutes(surface: string, version: string): FastifyDynamicSwaggerOptions {
  // The two libraries have different types for JSON Schema.
  const problem: object = z.toJSONSchema(ProblemSchema);
  return {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: `mindmesh ${surface}`,
        version,
        description: 'Routes of one mindmesh node. Every error is a problem document (RFC 9457).',
      },
      components: {
        schemas: { Problem: problem },
        securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      },
      security: [{ token: [] }],
    },
    transform: (document) => {
      const described = jsonSchemaTransform(document);
      const { access, admitsAppliers } = document.route.config ?? {};
      // For a bearer token, the list names roles: https://spec.openapis.org/oas/v3.1.1.html#security-requirement-object
      const roles = [access ?? [], admitsAppliers ? 'applier' : []].flat();
      const security = roles.map((role) => ({ token: [role] }));
      return { ...described, schema: { ...described.schema, security } };
    },
    transformObject: (document) => {
      if (!('openapiObject' in document)) return document.swaggerObject;
      for (const path of Object.values(document.openapiObject.paths ?? {})) {
        for (const operation of Object.values(path ?? {})) {
          if (typeof operation !== 'object' || !('responses' in operation)) continue;
          operation.responses = { ...operation.responses, default: PROBLEM_RESPONSE };
        }
      }
      return document.openapiObject;
    },
  };
}

const PROBLEM_RESPONSE = {
  description: 'What went wrong and how to fix it.',
  content: { [PROBLEM_TYPE]: { schema: { $ref: '#/components/schemas/Problem' } } },
};
