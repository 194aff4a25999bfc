import { checkClone } from '../../agents/runs/hidden-files.ts';
import { ProviderWire, type WireProvider } from '../../daemon/adapters/model/provider-wire.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import type { Core } from '../../daemon/node/core.ts';
import { composeGitTokens } from '../../daemon/node/runs/git-tokens.ts';
import { ModelGateway, type ModelGatewayOptions } from '../../daemon/web/http/gateway/model-gateway.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { openAccounts } from '../../roles/models/accounts.ts';
import type { Budgets } from '../../roles/models/budget.ts';
import type { ModelChoice } from '../../roles/models/model-plan.ts';
import { GovernedRunModels } from '../../roles/models/run-models.ts';
import { buildRunToken, hashRunToken } from '../../roles/policy/run-token.ts';
import { tableKey } from '../../roles/ports/store/tables.ts';
import { rangeRows } from '../../roles/replica/tables/rows.ts';
import { NO_BUDGETS } from '../fakes/governed.ts';
import { ADDRESSES } from '../fakes/platform.ts';
import { runAdmittedRecord, runBegunRecord, runRequestedRecord } from '../fakes/records.ts';
import { startedNode } from '../fakes/replica-node.ts';
import { runNamed } from '../fakes/runs.ts';
import { silentLogger } from '../fakes/runtime-lite.ts';

export const PROVIDER_KEY = 'sk-of-the-provider';
export const apiKeyOf = (text: string) => new Secret(text, 'test');

export interface RunGatewayOptions {
  /** One token per running run: the first works on `acme/0`, the next on `acme/1`. */
  readonly tokens: readonly string[];
  readonly providers: readonly WireProvider[];
  readonly models: readonly ModelChoice[];
  readonly budgets?: Partial<Budgets>;
  readonly bodies?: ModelGatewayOptions['bodies'];
}

const PLATFORM = 'git@github.com:acme/platform.git';

export function runTokenOf(name: string): string {
  return buildRunToken(`${runNamed(name)}-1`, name.padEnd(24, '0'));
}

/** Starts the model gateway with a log that contains running runs. */
export async function startRunGateway({ tokens, providers, models, budgets = {}, bodies }: RunGatewayOptions) {
  const node = await startedNode('me');
  const { replica: journal, disk: tables, runtime, meter } = node;
  for (const [number, token] of tokens.entries()) {
    const spec = { taskId: 1, service: 'a', repositoryUrl: `https://github.com/acme/${number}`, githubUser: 'octocat' };
    const task = RunTaskSchema.parse({ kind: 'code', spec: { ...spec, docsRepositoryUrl: PLATFORM } });
    await journal.append(runRequestedRecord(number, { repository: `acme/${number}`, task }));
    await journal.append(runAdmittedRecord(number));
    await journal.append(runBegunRecord(number, { tokenHash: hashRunToken(token) }));
  }
  const accounts = openAccounts(
    { budgets: { ...NO_BUDGETS, ...budgets }, perMinute: new Map() },
    { journal, tables, runtime, meter },
  );
  const core = {
    store: { tables },
    replica: journal,
    platform: {
      github: { addresses: ADDRESSES, client: { git: { issueToken: async (...asked: string[]) => asked.join() } } },
    },
  };
  const gitToken = composeGitTokens(core as unknown as Core);
  const governed = new GovernedRunModels({ models }, { accounts, wire: new ProviderWire(providers), tables, meter });
  const gateway = new ModelGateway(
    { host: '127.0.0.1', port: 0, ...(bodies && { bodies }) },
    { models: governed, gitToken, checkClone, log: silentLogger },
  );
  await gateway.start();
  return {
    gateway,
    journal,
    /** Returns the recorded usage: repository, tokens, billionths of a dollar. */
    usage: async () =>
      (await rangeRows(tables, 'usage', { prefix: tableKey('held', '') })).map(
        ([key, { promptTokens, completionTokens, costNanoUsd }]) => {
          return [key.split('\u0000')[3], promptTokens, completionTokens, costNanoUsd];
        },
      ),
    close: () => gateway.stop(),
  };
}
