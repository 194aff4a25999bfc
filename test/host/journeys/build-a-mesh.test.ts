// The first half of docs/tutorials/build-a-mesh.md. test/tailnet/build-a-mesh.test.ts follows the second.
import { test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { fillIn, openTutorial } from '../../journeys/manual.ts';
import { followSteps, startServices } from '../../journeys/mesh-tutorial.ts';
import { Shell } from '../../journeys/shell.ts';
import { Terminal } from '../../journeys/terminal.ts';

test('journey / build a mesh on one machine', { timeout: 300_000 }, async (t) => {
  const tutorial = openTutorial('build-a-mesh', { without: '## 7. Move to a tailnet' });
  const terminal = await Terminal.open(t);
  const shell = new Shell(terminal);
  const shells = {
    'orchestrator-1': shell,
    'orchestrator-2': shell,
    aggregator: shell,
    'worker-1': shell,
    'worker-2': shell,
  };
  const mesh = { tutorial, shells, servicePort: await pickPort() };
  const meshPort = { 7946: String(terminal.ports.mesh) };

  await shell.type(tutorial.take('openssl rand'));
  terminal.write('mindmesh.yaml', fillIn(tutorial.take('ingest:'), { ...meshPort, 8000: String(mesh.servicePort) }));
  await shell.type(tutorial.take('helpdesk.md'));
  await startServices(mesh);
  await shell.type(tutorial.take('start()'));
  await shell.type(fillIn(tutorial.take('start orchestrator-1'), meshPort));
  await followSteps(mesh);
  tutorial.assertAllTaken();
});
