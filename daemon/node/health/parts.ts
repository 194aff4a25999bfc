import type { Queries } from '#operator/queries.ts';
import type { Concern } from '#protocols/api/operator.ts';
import type { RefusedJoins } from '../../adapters/credentials/refused-joins.ts';
import type { AcceptedTokens } from '../../web/http/auth/accepted-tokens.ts';
import type { LoadedConfig } from '../config/load.ts';
import type { Core } from '../core.ts';
import type { Roles } from '../roles.ts';
import type { Webhooks } from '../webhooks.ts';
import type { ServiceKeys } from './service-keys.ts';

export interface HealthParts {
  readonly loaded: LoadedConfig;
  readonly findConfigMistakes: () => readonly Concern[];
  readonly core: Core;
  readonly roles: Roles;
  readonly queries: Queries;
  readonly tokens: AcceptedTokens;
  readonly keys: ServiceKeys;
  readonly refusedJoins: RefusedJoins;
  readonly webhooks: Webhooks | undefined;
}
