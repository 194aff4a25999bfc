import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { installCollector } from '../../scripts/rigs/collector/install.ts';
import { waitFor } from './wait-for.ts';

export interface CollectedSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly status: { readonly code?: number };
  /** With those of its resource. */
  readonly attributes: Readonly<Record<string, string | undefined>>;
}

/** Starts an OpenTelemetry Collector, which passes on what it accepts as JSON. */
export async function startCollector() {
  const spans: CollectedSpan[] = [];
  const [program, port, backendPort] = [await installCollector(), await pickPort(), await pickPort()];
  const backend = createServer(async (request, response) => {
    spans.push(...parseSpans(await text(request)));
    response.end();
  }).listen(backendPort, '127.0.0.1');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-collector-'));
  const config = {
    receivers: { otlp: { protocols: { http: { endpoint: `127.0.0.1:${port}` } } } },
    exporters: { otlp_http: { endpoint: `http://127.0.0.1:${backendPort}`, encoding: 'json', compression: 'none' } },
    service: {
      telemetry: { metrics: { level: 'none' }, logs: { level: 'warn' } },
      pipelines: { traces: { receivers: ['otlp'], exporters: ['otlp_http'] } },
    },
  };
  await writeFile(join(dir, 'config.yaml'), JSON.stringify(config));
  const child = spawn(program, ['--config', join(dir, 'config.yaml')], {
    env: {},
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(child, 'exit');
  const stop = async () => {
    child.kill('SIGKILL');
    await exited;
    backend.close();
    await rm(dir, { recursive: true, force: true });
  };
  const url = `http://127.0.0.1:${port}`;
  await waitFor('the collector', () => fetch(url), 60_000).catch(async (error) => {
    await stop();
    throw error;
  });
  return { url, spans, child, stop };
}

function* parseSpans(body: string): Generator<CollectedSpan> {
  for (const { resource, scopeSpans } of JSON.parse(body).resourceSpans) {
    for (const span of scopeSpans.flatMap(({ spans }: { spans: unknown[] }) => spans)) {
      const pairs = [...resource.attributes, ...span.attributes].map(({ key, value }) => [
        key,
        Object.values(value)[0],
      ]);
      yield { ...span, attributes: Object.fromEntries(pairs) };
    }
  }
}
