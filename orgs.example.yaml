# What the org acme shares with other organisations, and what it does for them.
# Copy this file to orgs.yaml, beside mindmesh.yaml, and adapt it. docs/organisations.md explains every key.
#
# Whatever no rule allows is denied, in both directions. `mindmesh policy test` checks the file and runs its tests.
# Nodes apply a change within 10 seconds. If the new file is invalid, the old policy stays and `mindmesh status` warns.

orgs:
  globex:
    # Public root keys, as `mindmesh org init` prints them. While globex replaces its key, list the old and the new one.
    keys:
      - M-_GftbkBXpZcV3kxGiZfkYpGsOfV57qyTy722geuTs
    # The network that `mindmesh org init` printed at globex. Default: your mesh.network.
    network: mindmesh
    # Nodes of globex that other organisations may call. Without addresses, globex has to call.
    addresses: [mesh.globex.example:7947]

    # What globex gets. The first rule whose conditions all hold decides; a missing condition always holds.
    # Title, kind, severity and time of an event always leave, and `fields` adds more.
    share:
      - name: sdk-reviews
        kinds: [pr_created, pr_updated]
        repositories: [acme/sdk-*, "!acme/sdk-internal"]
        labels: ["!embargo"]
        generals: [security] # of globex
        fields: [text, details]
        diff: true # the changed lines, up to 128 KiB, without what .mindmesh.yaml excludes
        publish: true # what globex finds is shown at the pull request
      - name: joint-project
        repositories: acme/globex-connector
        private: true # without this line, a rule covers only what everybody can see at GitHub
        fields: [text, details, files, ids]
      - name: builds # a coding agent of globex builds the issue, and we get a patch
        kinds: [issue_labeled]
        labels: [for-globex]
        generals: [developer]
        fields: [text]
        code: true # it may read the repository while it works

    # What globex may ask our generals to do, with our models and at our cost.
    accept:
      - name: questions
        generals: [triage, documentation]
        kinds: [issue_opened, issue_commented]
        approval: none
      - name: reviews # each task waits until a person approves it: mindmesh approvals ls
        generals: [code-review]
      - name: runs
        generals: [developer]
        kinds: [issue_labeled]
        runs: true # a coding agent of ours does the work, in our cluster

    # Limits per UTC day for what globex asks. An offer over a limit is refused before it costs anything, and
    # coding agents stop there.
    quota: { offers: 200, bytes: 20MiB, tokens: 2000000, usd: 10 }
    # Days after the end of a task at which its text and its result are deleted here. Until then globex can fetch the
    # result.
    keepDays: 7

  # Gets nothing, and may only ask for triage.
  initech:
    keys: [RUD8K15zzIq1XwECD74sK_aVJ7yXZze0ZgJ7jG0Rjx4]
    accept:
      - generals: [triage]

# Examples that must be allowed or denied. If one fails, nodes refuse the file, so a slip in a rule changes nothing.
tests:
  - share: { org: globex, kind: pr_created, repository: acme/sdk-js, general: security }
    expect: allow
  - share: { org: globex, kind: pr_created, repository: acme/sdk-internal, general: security }
    expect: deny
  - share: { org: globex, kind: pr_created, repository: acme/sdk-js, general: security, labels: [embargo] }
    expect: deny
  - share: { org: globex, kind: issue_opened, repository: acme/globex-connector, general: triage, private: true }
    expect: allow
  - share: { org: globex, kind: pr_created, repository: acme/payroll, general: security, private: true }
    expect: deny
  - share: { org: initech, kind: pr_created, repository: acme/sdk-js, general: security }
    expect: deny
  - accept: { org: globex, kind: issue_opened, general: triage }
    expect: allow
  - accept: { org: globex, kind: issue_opened, general: developer }
    expect: deny
