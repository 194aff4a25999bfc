import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { OPERATOR_API } from '../../protocols/api/operator-api.ts';

/** Everything that a node reports about its logs: path → answer. */
export type Told = Readonly<Record<string, unknown>>;

const ALL = 'limit=1000';

/** @param since a day before all contents, e.g. `2026-11-21` */
export async function askAll(socket: string, since: string): Promise<Told> {
  const { events, tasks, deadLetters, sessions, approvals, conversations, runs, usage, audit, generals } = OPERATOR_API;
  const paths = [
    ...[events, tasks, deadLetters, sessions, conversations].map(({ path }) => `${path}?${ALL}`),
    ...[
      `${approvals.path}?${ALL}&all=true`,
      `${runs.path}?${ALL}&all=true`,
      `${audit.path}?${ALL}&since=0`,
      generals.path,
    ],
    ...['day', 'general', 'model', 'repository'].map((by) => `${usage.path}?by=${by}&since=${since}`),
  ];
  const told = new Map<string, unknown>();
  for (const path of paths) told.set(path, await ask(socket, path));
  for (const { eventId } of told.get(`${events.path}?${ALL}`) as readonly { eventId: string }[]) {
    const path = `${OPERATOR_API.explain.path}?id=${encodeURIComponent(eventId)}`;
    told.set(path, await ask(socket, path));
  }
  return Object.fromEntries(told);
}

/** Does not use our own client, which would omit unknown fields. */
export async function ask(socketPath: string, path: string): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<import('node:http').IncomingMessage>();
  request({ socketPath, path }, resolve).on('error', reject).end();
  const response = await promise;
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${path}: ${response.statusCode} ${body}`);
  return JSON.parse(body);
}
