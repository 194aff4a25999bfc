// Generates docs/metrics.md from roles/ports/metrics.ts.
import { renderMetrics } from './render/docs.ts';
import { writeGenerated } from './render/write-generated.ts';

writeGenerated('docs/metrics.md', renderMetrics());
