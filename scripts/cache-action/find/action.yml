# Not a shell step, because a runner does not give ACTIONS_CACHE_MODE to those.
name: mindmesh cache candidates
description: Finds the directories that this job can save.

inputs:
  program: { description: Directory of a newly built program., default: '' }
  results: { description: Directory of the results., default: '' }

outputs:
  program: { description: Whether to save the program. }
  results: { description: Whether to save the results. }

runs: { using: node24, main: main.mjs }
