import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

export const [HEAVY_GROUP, HANGING_GROUP] = ['reports.example.test', 'hanging.example.test'];
const [GROUPS, KINDS_PER_GROUP] = [30, 10];

export interface CrowdOptions {
  /** Number and size of the objects of the one heavy kind. */
  readonly objects: number;
  readonly objectBytes: number;
  readonly ignoresLimit?: boolean;
  /** The server has no aggregated discovery. */
  readonly isPlain?: boolean;
}

/** The kinds by group. The two that cause trouble come first, so that a deadline cannot spare the reader from them. */
const KINDS = new Map<string, readonly string[]>([
  [HEAVY_GROUP, ['Report']],
  [HANGING_GROUP, ['Probe']],
  ...Array.from({ length: GROUPS }, (_, group): [string, string[]] => [
    `team${group}.example.test`,
    Array.from({ length: KINDS_PER_GROUP }, (_, kind) => `Part${group}x${kind}`),
  ]),
]);

const toPlural = (kind: string) => `${kind.toLowerCase()}s`;

/** Adds 300 empty custom kinds, a heavy one and an extension API that hangs to the API server at `upstream`. */
export async function startCrowdedApiServer(upstream: string, options: CrowdOptions) {
  const listed = new Set<string>();
  const server = createServer((request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? '', upstream);
    const send = (body: object) => void response.end(JSON.stringify(body));
    if (pathname === '/apis') return send(describeGroups(options));
    const [, , group = '', , ...rest] = pathname.split('/');
    const kinds = KINDS.get(group);
    if (kinds === undefined) {
      const relay = forward(`${upstream}${request.url}`, (reply) =>
        reply.pipe(response.writeHead(reply.statusCode ?? 502)),
      );
      return void relay.on('error', () => response.destroy()).end();
    }
    if (group === HANGING_GROUP) return;
    if (rest.length === 0)
      return send({
        resources: kinds.map((kind) => ({ name: toPlural(kind), kind, namespaced: true, verbs: ['list'] })),
      });
    listed.add(`${rest.at(-1)}.${group}`);
    if (group !== HEAVY_GROUP) return send({ metadata: {}, items: [] });
    // The reader closes the connection when the response is too large.
    pipeline(Readable.from(writePage(query, options), { objectMode: false }), response).catch(() => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => void server.close().closeAllConnections();
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, listed, close };
}

/** The API server has not noticed yet that the extension hangs, so no version is stale. */
function describeGroups({ isPlain }: CrowdOptions): object {
  if (isPlain) return { groups: [...KINDS.keys()].map((name) => ({ name, versions: [{ version: 'v1' }] })) };
  const toResource = (kind: string) => ({
    resource: toPlural(kind),
    responseKind: { kind },
    scope: 'Namespaced',
    verbs: ['list'],
  });
  return {
    items: [...KINDS].map(([name, kinds]) => ({
      metadata: { name },
      versions: [{ version: 'v1', freshness: 'Current', resources: kinds.map(toResource) }],
    })),
  };
}

/** The bulk is in the status and in many small values, which take the most memory when they are parsed. */
function* writePage(query: URLSearchParams, { objects, objectBytes, ignoresLimit }: CrowdOptions): Generator<string> {
  const from = Number(query.get('continue'));
  const to = Math.min(objects, ignoresLimit ? objects : from + Number(query.get('limit') ?? objects));
  const entries = Array.from({ length: objectBytes / 100 }, (_, at) => ({
    name: `entry-${at}`,
    text: `${at} `.padEnd(68, 'x'),
  }));
  const status = JSON.stringify({ entries });
  yield `{"metadata":${JSON.stringify(to < objects ? { continue: String(to) } : {})},"items":[`;
  for (let at = from; at < to; at++) {
    const metadata = JSON.stringify({ name: `report-${at}`, namespace: 'shop', uid: `report-${at}` });
    yield `${at > from ? ',' : ''}{"apiVersion":"${HEAVY_GROUP}/v1","kind":"Report","metadata":${metadata},"status":${status}}`;
  }
  yield ']}';
}
