import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';

export interface Alertmanager {
  /** `host:port`. */
  readonly address: string;
  /** Sends an alert as Prometheus does. https://github.com/prometheus/alertmanager/blob/main/api/v2/openapi.yaml */
  alert(labels: Readonly<Record<string, string>>, fields?: object): Promise<void>;
  /** Silences the alerts with these labels for an hour. */
  silence(labels: Readonly<Record<string, string>>): Promise<void>;
  stop(): Promise<void>;
}

/** @param dir an empty folder @param config configuration as JSON, which is also YAML */
export async function startAlertmanager(dir: string, config: object): Promise<Alertmanager> {
  needTool('prometheus-alertmanager');
  mkdirSync(dir, { recursive: true });
  const file = join(dir, 'alertmanager.yml');
  writeFileSync(file, JSON.stringify(config));
  const address = `127.0.0.1:${await pickPort()}`;
  const flags = {
    'config.file': file,
    'storage.path': dir,
    'web.listen-address': address,
    'cluster.listen-address': '',
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn('prometheus-alertmanager', args, { stdio: 'ignore' });
  const ended = new Promise<void>((done) => child.once('exit', () => done()));
  await waitFor('Alertmanager', async () => (await fetch(`http://${address}/-/ready`)).ok);
  const post = async (path: string, value: object) => {
    const body = JSON.stringify(value);
    const headers = { 'content-type': 'application/json' };
    const answer = await fetch(`http://${address}/api/v2/${path}`, { method: 'POST', headers, body });
    if (!answer.ok) throw new Error(`Alertmanager answers ${answer.status}: ${await answer.text()}`);
  };
  return {
    address,
    alert: (labels, fields) => post('alerts', [{ labels, ...fields }]),
    silence: (labels) =>
      post('silences', {
        matchers: Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false })),
        startsAt: new Date(),
        endsAt: new Date(Date.now() + HOUR_MS),
        createdBy: 'on-call',
        comment: 'Known.',
      }),
    stop: async () => {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
