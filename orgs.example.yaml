# What the org acme shares with other organisations, and what it does for them.
# Copy this file to orgs.yaml, next to mindmesh.yaml, and adapt it. docs/organisations.md explains every key.
#
# Anything that no rule allows is denied, in both directions. `mindmesh policy test` checks the file and runs its tests.
# Nodes apply a change within 10 seconds. If the new file is invalid, the old policy stays and `mindmesh status` warns.

orgs:
  globex:
    # Public root keys, as `mindmesh org init` prints them. While globex replaces its key, list the old and the new one.
    keys:
      - M-_GftbkBXpZcV3kxGiZfkYpGsOfV57qyTy722geuTs
    # The network that `mindmesh org init` printed for globex. Default: your mesh.network.
    network: mindmesh
    # Nodes of globex that accept connections from other organisations. Without addresses, globex has to connect to you.
    addresses: [mesh.globex.example:7947]

    # What is shared with globex. The first rule whose conditions all match applies. An omitted condition always matches.
    # An event's title, kind, severity and time are always shared, and `fields` adds more.
    share:
      - name: sdk-reviews
        kinds: [pr_created, pr_updated, pr_commented] # the last one for `/mindmesh review`
        repositories: [acme/sdk-*, "!acme/sdk-internal"]
        labels: ["!embargo"]
        generals: [security] # of globex
        fields: [text, details]
        diff: true # the changed lines, up to 128 KiB, without what .mindmesh.yaml excludes
        publish: true # globex's findings are posted on the pull request
      - name: joint-project
        repositories: acme/globex-connector
        private: true # without this line, a rule covers only public repositories
        fields: [text, details, files, ids]
      - name: builds # a coding agent of globex implements the issue, and we get a patch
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
        runs: true # our coding agent does the work, in our cluster

    # Limits per UTC day for requests from globex. An offer over a limit is rejected before it costs anything, and
    # running coding agents stop at the limit.
    quota: { offers: 200, bytes: 20MiB, tokens: 2000000, usd: 10 }
    # Days after a task ends until its content and result are deleted here. Until then globex can fetch the result.
    keepDays: 7

  # Nothing is shared with initech, and it may only request triage.
  initech:
    keys: [RUD8K15zzIq1XwECD74sK_aVJ7yXZze0ZgJ7jG0Rjx4]
    accept:
      - generals: [triage]

# Examples that must be allowed or denied. If one fails, nodes reject the file, so a mistake in a rule has no effect.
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
