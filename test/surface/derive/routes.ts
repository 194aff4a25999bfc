import { createServer } from 'node:http';
import { createApp, type Routes } from '../../../daemon/web/http/app.ts';
import { createSocketAuth } from '../../../daemon/web/http/auth/auth.ts';
import { aggregatorRoutes } from '../../../daemon/web/http/routes/aggregator.ts';
import { backupRoutes } from '../../../daemon/web/http/routes/backup.ts';
import { editorRoutes } from '../../../daemon/web/http/routes/editor.ts';
import { generalRoutes } from '../../../daemon/web/http/routes/general.ts';
import { operatorRoutes } from '../../../daemon/web/http/routes/operator.ts';
import { opsRoutes } from '../../../daemon/web/http/routes/ops.ts';
import { orchestratorRoutes } from '../../../daemon/web/http/routes/orchestrator.ts';
import { SOURCES } from '../../../protocols/names.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { generalApi, operatorApi, orchestratorApi } from '../../fakes/http-apis.ts';
import { silentLogger, silentMeter } from '../../fakes/runtime-lite.ts';
import type { Area } from '../area.ts';
import { answerShape, type Shape, shapeOf } from '../shape.ts';

/** The part of an OpenAPI document that describes the input and output of a route. */
interface Operation {
  readonly parameters?: readonly { in: string; name: string; required?: boolean; schema: unknown }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
  readonly security?: readonly unknown[];
}
type Content = Readonly<Record<string, { readonly schema?: unknown }>>;

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

/** Returns every route as described by its server's own OpenAPI document. */
export async function routesArea(): Promise<Area> {
  const surfaces: Readonly<Record<string, Routes>> = {
    every: opsRoutes('orchestrator', { version: '0', uptimeMs: () => 0, checks: () => [], metrics: NO_METRICS }),
    operator: operatorRoutes(operatorApi(), 'unmasked'),
    aggregator: aggregatorRoutes(NO_AGGREGATOR, Object.fromEntries(SOURCES.map((name) => [`/webhook/${name}`, name]))),
    orchestrator: orchestratorRoutes(orchestratorApi()),
    general: generalRoutes(generalApi()),
    socket: (app) => {
      editorRoutes({ openEditor: nobody })(app);
      backupRoutes({ backup: nobody })(app);
    },
  };
  const areas = await Promise.all(Object.entries(surfaces).map(([name, routes]) => areaOf(name, routes)));
  return {
    input: Object.assign({}, ...areas.map(({ input }) => input)),
    output: Object.assign({}, ...areas.map(({ output }) => output)),
  };
}

/** Routes are only described here, never called. */
const nobody = () => {
  throw new Error('nobody asks');
};
const NO_AGGREGATOR = { stats: nobody, take: nobody };
const NO_METRICS = { contentType: 'text/plain', text: nobody };

async function areaOf(surface: string, routes: Routes): Promise<Area> {
  const app = createApp(
    { surface, version: '0' },
    {
      routes: [routes],
      authenticate: createSocketAuth(),
      log: silentLogger,
      meter: silentMeter,
      createServer,
      redact: maskSecrets,
    },
  );
  await app.ready();
  const document = app.swagger() as unknown as Document;
  await app.close();
  const refer = (reference: string) => document.components.schemas[reference.split('/').at(-1) ?? ''];
  const operations = Object.entries(document.paths).flatMap(([path, item]) =>
    Object.entries(item).map(
      ([method, operation]) => [`${surface} ${method.toUpperCase()} ${path}`, operation] as const,
    ),
  );
  return {
    input: Object.fromEntries(operations.map(([name, operation]) => [name, requestOf(operation, refer)])),
    output: Object.fromEntries(operations.map(([name, operation]) => [name, answersOf(operation, refer)])),
  };
}

type Refer = (reference: string) => unknown;

function requestOf({ parameters = [], requestBody, security }: Operation, refer: Refer): Shape {
  const named = parameters.map(({ in: place, name, required, schema }): [string, Shape] => [
    `${place} ${name}${required ? '' : '?'}`,
    shapeOf(schema, refer),
  ]);
  // The list of an open route is empty.
  const token: [string, Shape][] = security?.length !== 0 ? [['token', 'string']] : [];
  return { fields: Object.fromEntries([...token, ...named, ...contents('body', requestBody?.content, refer)]) };
}

function answersOf({ responses }: Operation, refer: Refer): Shape {
  const answers = Object.entries(responses).flatMap(([status, { content }]) =>
    content === undefined ? [[status, 'any'] as [string, Shape]] : contents(status, content, refer),
  );
  return answerShape({ fields: Object.fromEntries(answers) });
}

function contents(name: string, content: Content = {}, refer: Refer): [string, Shape][] {
  return Object.entries(content).map(([type, { schema }]) => [`${name} ${type}`, shapeOf(schema ?? {}, refer)]);
}
