// Generates the dashboard and the alerts in deploy/grafana/ from scripts/generate/grafana/.
import { stringify } from 'yaml';
import { ALERTS } from './grafana/alerts.ts';
import { dashboardOf } from './grafana/dashboard.ts';
import { ROWS } from './grafana/panels.ts';
import { rulesOf } from './grafana/rules.ts';
import { writeGenerated } from './render/write-generated.ts';

const HEADER = '# Generated from scripts/generate/grafana/alerts.ts by scripts/generate/grafana.ts.\n';

writeGenerated('deploy/grafana/dashboards/orchestrator.json', `${JSON.stringify(dashboardOf(ROWS), null, 2)}\n`);
writeGenerated('deploy/grafana/alerts.yaml', HEADER + stringify(rulesOf(ALERTS), { lineWidth: 0 }));
