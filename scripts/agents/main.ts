// Installs the coding agents for the tests below test/host and test/cluster, unless they are already here.
import { installAgents, installFormerPi, installOtherAgents } from './install.ts';

console.log(
  `coding agents are in ${await installAgents()}, ${await installFormerPi()} and ${await installOtherAgents()}`,
);
