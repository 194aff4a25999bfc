import { type TryParts, tryGeneral } from '#operator/trial/try-general.ts';
import { listFailedConditions, matchesWhen } from '#roles/orchestrator/routing/definitions/when.ts';
import { resolveTrust } from '#roles/replica/tables/developed-pulls.ts';
import { SAMPLE_REPOSITORY } from '../../adapters/forges/sample/sample-forge.ts';
import type { TrialApi } from '../../web/http/routes/trial.ts';
import { composeListConnected } from '../forges/connected.ts';
import type { HealthParts } from '../health/parts.ts';
import { createLoggedCredentials } from '../orgs/membership.ts';

export function composeTrialApi({ loaded, core, roles, queries }: HealthParts): TrialApi {
  const { tables } = core.store;
  const credentials = createLoggedCredentials(loaded.config, core.membership);
  const parts: TryParts = {
    self: core.card,
    journal: core.replica,
    tables,
    mesh: core.mesh,
    roster: queries,
    own: roles.trials,
    listConnected: composeListConnected(loaded.config, core),
    getCredential: () => {
      const own = credentials.own();
      return own && { node: own.credential, issuer: own.issuer };
    },
    clusterLabel: loaded.config.alerts.clusterLabel,
    sampleRepository: SAMPLE_REPOSITORY.repository,
    listFailedConditions: (general, event) => listFailedConditions(general, event, resolveTrust(event, tables)),
    matchesWhen: (general, event) => matchesWhen(general, event, resolveTrust(event, tables)),
  };
  return { tryGeneral: (request, control) => tryGeneral(request, control, parts) };
}
