// Generates docs/configuration.md from the schemas in daemon/config.
import { renderReference } from '../daemon/config/reference.ts';
import { writeGenerated } from './write-generated.ts';

writeGenerated('docs/configuration.md', renderReference());
