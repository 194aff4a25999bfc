# For https://pre-commit.com. See docs/review-in-ci.md.
- id: mindmesh
  name: mindmesh review
  description: Reviews the staged changes or a range of commits, and fails on a severe defect.
  entry: scripts/mindmesh.sh review --pre-commit
  args: [--fail-on, high]
  # `node` would run `npm install --global` on a git URL, which cannot build a package (scripts/prepare.js).
  language: script
  pass_filenames: false
  # Also for a commit that only deletes files.
  always_run: true
  # Shows the findings that do not stop the commit.
  verbose: true
  stages: [pre-commit]
  minimum_pre_commit_version: 3.2.0
