// Generates docs/errors.md from the tables in protocols/errors.
import { renderErrors } from './render/docs.ts';
import { writeGenerated } from './render/write-generated.ts';

writeGenerated('docs/errors.md', renderErrors());
