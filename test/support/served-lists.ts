import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { loadRemarkStates } from '../../agents/review/outcomes/remark-states.ts';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { composeMcp } from '../../daemon/node/api/mcp.ts';
import { mcpRoutes } from '../../daemon/web/http/routes/mcp.ts';
import { type OperatorApi, operatorRoutes } from '../../daemon/web/http/routes/operator.ts';
import { listAuditLines, listEffectLines } from '../../operator/audit/audit.ts';
import { readAuditFeed } from '../../operator/audit/feed.ts';
import { createIncidentsApi } from '../../operator/incidents/incidents.ts';
import { recordOperatorAction } from '../../operator/people/operator-actions.ts';
import { createPeopleApi } from '../../operator/people/people.ts';
import { Queries } from '../../operator/queries.ts';
import { createResultsApi } from '../../operator/results/results.ts';
import { Summaries } from '../../operator/results/summaries.ts';
import { RoutesInForce } from '../../operator/routes/routes-in-force.ts';
import { RunService } from '../../operator/runs/runs.ts';
import { RoutingService } from '../../operator/work/routing.ts';
import { createWorkApi } from '../../operator/work/work.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { NORMALIZERS } from '../../roles/aggregator/normalize.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { FakeNetwork } from '../fakes/fake-mesh.ts';
import { operatorApi } from '../fakes/http-apis.ts';
import { ADDRESSES } from '../fakes/platform.ts';
import { AT } from '../fakes/records.ts';
import type { ReplicaNode } from '../fakes/replica-node.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { temporaryFolder } from '../unit/daemon/commands/cli/operator-server.ts';
import { serveRoutes } from './http-servers.ts';

/** Returns an operator API whose lists are the real ones of a replica. */
export function listsOf({ replica: journal, disk: tables, runtime, peer, card }: ReplicaNode): OperatorApi {
  const logs = { journal, tables, runtime };
  const roster = { members: () => [], onChange: () => {} };
  const queries = new Queries({ self: peer }, { ...logs, roster, openEvents: () => 0 });
  const routing = new RoutingService(card, {
    ...logs,
    queries,
    routes: new RoutesInForce(
      { self: card, digest: '', isCustomised: false },
      { mesh: new FakeNetwork().mesh(peer), roster, runtime },
    ),
    normalize: NORMALIZERS.github,
  });
  const loadRemarks = (subject: string) => loadRemarkStates(subject, logs);
  const summaries = new Summaries({ ...logs, redact: maskSecrets, loadRemarks });
  const runs = new RunService({ ...logs, blobs: { get: async () => new Uint8Array() }, org: 'acme' });
  return {
    ...operatorApi(),
    ...createWorkApi({ ...logs, queries, routing }),
    ...createPeopleApi({ ...logs, queries, org: 'acme', isWanted: () => true, addresses: ADDRESSES }),
    ...createResultsApi({ keepMs: 7 * DAY_MS }, { ...logs, queries, redact: maskSecrets, forge: undefined, summaries }),
    ...createIncidentsApi(card, {
      ...logs,
      roster,
      summaries,
      redact: maskSecrets,
      nameOf: queries.nameOf,
      findOfflineHolder: queries.findOfflineHolder,
      findEvent: (id) => queries.findEvent(id),
    }),
    explain: (id) => queries.explain(id),
    runs: (filter) => runs.list(filter),
    audit: (query) => listAuditLines({ ...query, now: AT }, tables),
    auditFeed: ({ since = 0, ...query }) =>
      readAuditFeed({ ...query, since }, { replica: journal, disk: tables, tables }),
    effects: (query) => listEffectLines(query, tables),
    onAction: (act) => recordOperatorAction(act, logs),
  };
}

/** Serves those lists on a port and on a socket, which `cli` asks. */
export async function serveLists(t: TestContext, node: ReplicaNode) {
  const api = listsOf(node);
  const socket = join(await temporaryFolder(t), 's');
  await serveRoutes(t, { address: { path: socket }, routes: [operatorRoutes(api, 'unmasked')] });
  const { url } = await serveRoutes(t, {
    routes: [operatorRoutes(api, 'unmasked'), mcpRoutes(composeMcp(api, '1.2.3'))],
  });
  const cli = async (...argv: readonly string[]) => {
    const terminal = fakeTerminal();
    const code = await runCli([...argv, '--socket', socket], terminal);
    return { code, out: terminal.out(), err: terminal.err() };
  };
  /** The same as Ada in a terminal, who gives this answer to a question. */
  const typed = async (answer: string, ...argv: readonly string[]) => {
    const terminal = fakeTerminal({ isTTY: true, env: { USER: 'ada', NO_COLOR: '1' } });
    let asked = '';
    const prompt = async (question: string) => {
      asked += question;
      return answer;
    };
    const code = await runCli([...argv, '--socket', socket], { ...terminal, stdin: { ...terminal.stdin, prompt } });
    return { code, asked, out: terminal.out(), err: terminal.err() };
  };
  return { api, url, socket, cli, typed };
}
