import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { needTool } from '../../host/need.ts';
import { waitFor } from '../../support/wait-for.ts';

export interface PrometheusOptions {
  /** An empty folder. */
  readonly dir: string;
  readonly port: number;
  /** Its external label `cluster`. */
  readonly cluster: string;
  /** `host:port`. */
  readonly alertmanager: string;
  readonly rules: readonly object[];
  /** What its only target answers. */
  readonly metrics: string;
}

/** Starts Prometheus with one target; resolves with the function that stops both. */
export async function startPrometheus(options: PrometheusOptions): Promise<() => Promise<void>> {
  needTool('prometheus');
  const { dir, port, cluster, alertmanager, rules, metrics } = options;
  const targetPort = await pickPort();
  const target = createServer((_, answer) => answer.end(metrics));
  await once(target.listen(targetPort, '127.0.0.1'), 'listening');
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s', external_labels: { cluster } },
    rule_files: ['rules.yml'],
    alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager] }] }] },
    scrape_configs: [{ job_name: 'state', static_configs: [{ targets: [`127.0.0.1:${targetPort}`] }] }],
  };
  await mkdir(dir, { recursive: true });
  await writeFile(join(dir, 'rules.yml'), JSON.stringify({ groups: [{ name: 'incidents', rules }] }));
  await writeFile(join(dir, 'prometheus.yml'), JSON.stringify(config));
  const flags = {
    'config.file': join(dir, 'prometheus.yml'),
    'storage.tsdb.path': join(dir, 'data'),
    'web.listen-address': `127.0.0.1:${port}`,
    'web.external-url': `http://127.0.0.1:${port}`,
    // An alert that is evaluated before Alertmanager is discovered would wait a minute.
    'rules.alert.resend-delay': '1s',
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn('prometheus', args, { stdio: 'ignore' });
  const ended = once(child, 'exit');
  const stop = async () => {
    child.kill('SIGKILL');
    await ended;
    target.close().closeAllConnections();
  };
  await waitFor('Prometheus', async () => (await fetch(`http://127.0.0.1:${port}/-/ready`)).ok, 60_000).catch(
    async (error: unknown) => {
      await stop();
      throw error;
    },
  );
  return stop;
}
