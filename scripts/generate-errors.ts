// Generates docs/errors.md from protocols/errors.ts.
import { ERRORS } from '../protocols/errors.ts';
import { renderErrors } from './render-docs.ts';
import { writeGenerated } from './write-generated.ts';

writeGenerated('docs/errors.md', renderErrors(ERRORS));
