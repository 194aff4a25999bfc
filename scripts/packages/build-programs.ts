// Builds the programs that check the packages in test/host, unless they are here. That takes longer than a test may.
import { goPrograms } from './go-programs.ts';

console.log(`Helm, actionlint and the reader of compose files are in ${await goPrograms()}`);
