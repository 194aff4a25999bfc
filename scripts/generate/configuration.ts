// Generates docs/configuration.md from the schemas in daemon/node/config.
import { renderReference } from '../../daemon/node/config/reference.ts';
import { writeGenerated } from './render/write-generated.ts';

writeGenerated('docs/configuration.md', renderReference());
