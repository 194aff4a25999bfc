// Generates docs/limits.md from the constants that scripts/generate/limits/ lists.
import { ALERT_LIMITS } from './limits/alerts.ts';
import { BACKTEST_LIMITS } from './limits/backtest.ts';
import { DEVELOPER_LIMITS } from './limits/developer.ts';
import { FORGE_LIMITS } from './limits/forges.ts';
import { GENERAL_LIMITS } from './limits/generals.ts';
import { INCIDENT_LIMITS } from './limits/incidents.ts';
import { INTERFACE_LIMITS } from './limits/interfaces.ts';
import { MESH_LIMITS } from './limits/mesh.ts';
import { OPERATION_LIMITS } from './limits/operations.ts';
import { REVIEW_LIMITS } from './limits/reviews.ts';
import { WAIT_LIMITS } from './limits/waits.ts';
import { renderLimits } from './render/docs.ts';
import { writeGenerated } from './render/write-generated.ts';

const TOPICS = {
  ...FORGE_LIMITS,
  ...REVIEW_LIMITS,
  ...BACKTEST_LIMITS,
  ...DEVELOPER_LIMITS,
  ...ALERT_LIMITS,
  ...INCIDENT_LIMITS,
  ...INTERFACE_LIMITS,
  ...GENERAL_LIMITS,
  ...OPERATION_LIMITS,
  ...MESH_LIMITS,
  ...WAIT_LIMITS,
};

writeGenerated('docs/limits.md', renderLimits(TOPICS));
