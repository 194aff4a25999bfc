import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import * as z from 'zod';
import type { RouteTestRequest } from '#protocols/api/operator.ts';
import { errorMessage } from '#protocols/errors.ts';
import { type Args, getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import type { Terminal } from '../../terminal.ts';
import { createViewHandler } from '../view-handler.ts';
import { routeTestRendering } from './routes-test-view.ts';
import { buildSyntheticEvent } from './synthetic-event.ts';

const EVENT_OPTIONS = ['kind', 'repository', 'label', 'alert-label', 'branch', 'trust', 'severity'];

/** Shows where an existing event, an event described by options, or a payload would go. Nothing is sent. */
export const run: CommandHandler = (args, terminal) =>
  createViewHandler(async (client) => client.routeTest(await buildRequest(args, terminal)), routeTestRendering)(
    args,
    terminal,
  );

async function buildRequest(args: Args, { cwd }: Pick<Terminal, 'cwd'>): Promise<RouteTestRequest> {
  const eventId = getString(args, 'event');
  const payload = getString(args, 'payload');
  const described = EVENT_OPTIONS.some((name) => getString(args, name) !== undefined);
  if ([eventId !== undefined, payload !== undefined, described].filter(Boolean).length > 1) {
    throw usageError('pass only one of these: an event id, a payload, or options that describe an event');
  }
  if (eventId !== undefined) return { eventId };
  if (described) return { event: buildSyntheticEvent(args) };
  if (payload === undefined)
    throw usageError('pass an event id, or describe an event, e.g. --kind pr_created --repository acme/api');
  const event = getString(args, 'github-event');
  if (event === undefined) throw usageError('--payload requires --github-event, e.g. --github-event pull_request');
  return { event, payload: await readObject(resolve(cwd, payload)) };
}

async function readObject(file: string): Promise<Record<string, unknown>> {
  try {
    return z.record(z.string(), z.unknown()).parse(JSON.parse(await readFile(file, 'utf8')));
  } catch (error) {
    throw usageError(`${file} is not a valid payload: ${errorMessage(error)}`);
  }
}
