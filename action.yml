# See docs/review-in-ci.md.
name: mindmesh review
description: Reviews a pull request with a model. Set the model's variables, such as OPENAI_API_KEY, in the step's env.
branding: { icon: eye, color: blue }

inputs:
  base:
    description: Reviews the commits of the checkout that are not in this branch or commit, instead of the pull request.
    required: false
  post:
    description: Posts the review on the pull request. Requires the permission `pull-requests` to be `write`. Cannot be combined with `base`.
    default: 'false'
  fail-on:
    description: Fails if a defect has at least this severity (info, low, medium, high or critical).
    required: false
  require-model:
    description: Fails if no model is configured. With `false`, fixed rules check the change instead.
    default: 'true'
  reviewers:
    description: With `one`, the code reviewer reads the change, and specialists join as needed. With `all`, all five reviewers read it. Defaults to `routing.reviewers` of MINDMESH_CONFIG, or else `one`.
    required: false
  format:
    description: Output format, such as table, json, sarif or rdjson.
    default: table
  output-file:
    description: Writes the review to this file instead of the log.
    required: false
  github-token:
    description: Token that reads the pull request, and posts the review.
    default: ${{ github.token }}
  cache:
    description: Keeps the built program and earlier results in the repository's Actions cache (true, false or auto). With `auto`, it does so only if the program must be built, so not for the tag of a release.
    default: auto

runs:
  using: composite
  steps:
    - id: plan
      name: Choose the cache keys
      shell: bash
      env:
        INPUT_CACHE: ${{ inputs.cache }}
        MINDMESH_ACTION_REPOSITORY: ${{ github.action_repository }}
        PULL_REQUEST_NUMBER: ${{ github.event.pull_request.number }}
        MATRIX_INDEX: ${{ strategy.job-index }}
      run: |
        # After a nested action, the context describes that one.
        echo "repository=$MINDMESH_ACTION_REPOSITORY" >>"$GITHUB_OUTPUT"
        case $INPUT_CACHE in
          true | auto) ;;
          false) exit 0 ;;
          *) echo '::error::The input cache must be true, false or auto.' >&2; exit 2 ;;
        esac
        # The review step reports the errors of the launcher.
        launch() { node "$GITHUB_ACTION_PATH/scripts/launch/main.js" "$1" 2>/dev/null || :; }
        program=$(launch --ci-cache-key)
        # Other jobs can write the cache, so by default it is restored only where it saves a build.
        if [ "$INPUT_CACHE" = auto ] && [[ -z $program || -n $(launch --release-tag) ]]; then exit 0; fi
        echo cache=true >>"$GITHUB_OUTPUT"
        echo "program-key=${program:+mindmesh-program-$program}" >>"$GITHUB_OUTPUT"
        echo "program-dir=${program:+$RUNNER_TEMP/mindmesh/program}" >>"$GITHUB_OUTPUT"

        # A comment requests a new review.
        if [ "$GITHUB_EVENT_NAME" = issue_comment ]; then exit 0; fi
        job=$(cksum <<<"$GITHUB_WORKFLOW $GITHUB_JOB $MATRIX_INDEX ${PULL_REQUEST_NUMBER:-$GITHUB_REF}")
        results=mindmesh-results-${PULL_REQUEST_NUMBER:-branch}-${job%% *}-
        # An entry cannot be replaced, so each review saves a new one, and the prefix restores the newest.
        cat >>"$GITHUB_OUTPUT" <<END
        results-prefix=$results
        results-key=$results$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT-$RANDOM
        results-dir=$RUNNER_TEMP/mindmesh/results
        END

    # With `uses: actions/cache` in this file, the runner would download that action even for `cache: false`.
    - id: helper
      name: Add the cache action to the workspace
      if: steps.plan.outputs.cache == 'true'
      continue-on-error: true
      shell: bash
      run: |
        helper=$GITHUB_WORKSPACE/.mindmesh-cache-action
        # An existing directory may come from the pull request, and must not be run.
        if ! mkdir "$helper"; then
          echo "::warning::Not using the cache: cannot create $helper. Remove that path, or set the input cache to false."
          exit 0
        fi
        echo '*' >"$helper/.gitignore"
        cp -R "$GITHUB_ACTION_PATH/scripts/cache-action/." "$helper"
        echo ready=true >>"$GITHUB_OUTPUT"

    - id: program
      name: Restore the program
      if: steps.helper.outputs.ready == 'true' && steps.plan.outputs.program-key != ''
      continue-on-error: true
      uses: ./.mindmesh-cache-action
      with:
        operation: restore
        path: ${{ steps.plan.outputs.program-dir }}
        key: ${{ steps.plan.outputs.program-key }}

    - name: Restore earlier results
      if: steps.helper.outputs.ready == 'true' && steps.plan.outputs.results-key != ''
      continue-on-error: true
      uses: ./.mindmesh-cache-action
      with:
        operation: restore
        path: ${{ steps.plan.outputs.results-dir }}
        key: ${{ steps.plan.outputs.results-key }}
        restore-keys: ${{ steps.plan.outputs.results-prefix }}

    - id: review
      name: Review
      shell: bash
      # Inputs reach the script only as variables, which prevents script injection.
      env:
        INPUT_BASE: ${{ inputs.base }}
        INPUT_POST: ${{ inputs.post }}
        INPUT_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_REQUIRE_MODEL: ${{ inputs.require-model }}
        INPUT_REVIEWERS: ${{ inputs.reviewers }}
        INPUT_FORMAT: ${{ inputs.format }}
        INPUT_OUTPUT_FILE: ${{ inputs.output-file }}
        GITHUB_TOKEN: ${{ inputs.github-token }}
        PULL_REQUEST_URL: ${{ github.event.pull_request.html_url }}
        PULL_REQUEST_HEAD: ${{ github.event.pull_request.head.sha }}
        MERGE_GROUP_REF: ${{ github.event.merge_group.head_ref }}
        COMMENTED_PULL_REQUEST_URL: ${{ github.event.issue.pull_request.html_url }}
        COMMENTER_ASSOCIATION: ${{ github.event.comment.author_association }}
        MINDMESH_ACTION_REPOSITORY: ${{ steps.plan.outputs.repository }}
        MINDMESH_CI_CACHE: ${{ steps.plan.outputs.program-dir }}
        RESULTS_DIR: ${{ steps.plan.outputs.results-dir }}
      run: |
        fail() { echo "::error::$1" >&2; exit 2; }
        add_switch() {
          case $2 in
            true) args+=("--$1") ;;
            false) args+=(${3:+"--$3"}) ;;
            *) fail "The input $1 must be true or false." ;;
          esac
        }
        # On pull_request_target, GITHUB_SHA is not a commit of the pull request.
        is_event_checked_out() {
          [ "$GITHUB_EVENT_NAME" != pull_request_target ] && [ "$(git rev-parse HEAD)" = "$GITHUB_SHA" ]
        }

        # A mindmesh.yaml in the checkout may come from the pull request.
        args=("--config=${MINDMESH_CONFIG:-/dev/null}" "--output=$INPUT_FORMAT")
        queue_ref='gh-readonly-queue/.+/pr-([0-9]+)-[0-9a-f]+$'
        # The job's result belongs to the commit of its event, even if the job runs after a later push.
        if [ -n "$INPUT_BASE" ]; then
          args+=("--base=$INPUT_BASE")
          if [ -n "$PULL_REQUEST_HEAD" ] && ! is_event_checked_out; then args+=("--head=$PULL_REQUEST_HEAD"); fi
        elif [ -n "$PULL_REQUEST_URL" ]; then
          args+=("$PULL_REQUEST_URL" ${PULL_REQUEST_HEAD:+"--head=$PULL_REQUEST_HEAD"})
        elif [[ $MERGE_GROUP_REF =~ $queue_ref ]]; then
          # A push removes a pull request from the queue, so its head is the commit that will be merged.
          args+=("$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/pull/${BASH_REMATCH[1]}")
        elif [ -n "$COMMENTED_PULL_REQUEST_URL" ]; then
          # Anybody can comment, and this job has the repository's secrets.
          case $COMMENTER_ASSOCIATION in
            OWNER | MEMBER | COLLABORATOR) args+=("$COMMENTED_PULL_REQUEST_URL") ;;
            *) fail 'Only an owner, member or collaborator may request a review in a comment. Skip this job with if.' ;;
          esac
        else
          fail 'This event has no pull request. Check out the repository, and set the input base.'
        fi
        add_switch post "$INPUT_POST"
        add_switch require-model "$INPUT_REQUIRE_MODEL" allow-no-model
        if [ -n "$INPUT_FAIL_ON" ]; then args+=("--fail-on=$INPUT_FAIL_ON"); fi
        if [ -n "$INPUT_REVIEWERS" ]; then args+=("--reviewers=$INPUT_REVIEWERS"); fi
        if [ -n "$RESULTS_DIR" ]; then args+=("--results-dir=$RESULTS_DIR"); fi
        if [ -n "$INPUT_OUTPUT_FILE" ]; then exec >"$INPUT_OUTPUT_FILE"; fi
        exec "$GITHUB_ACTION_PATH/scripts/mindmesh.sh" review "${args[@]}"

    # The following steps also run after a review that fails the job.
    - id: written
      name: Find files to cache
      if: always() && steps.helper.outputs.ready == 'true'
      continue-on-error: true
      uses: ./.mindmesh-cache-action/find
      with:
        program: ${{ steps.program.outputs.cache-hit != 'true' && steps.plan.outputs.program-dir || '' }}
        results: ${{ steps.plan.outputs.results-dir }}

    - name: Save the program
      if: always() && steps.written.outputs.program == 'true'
      continue-on-error: true
      uses: ./.mindmesh-cache-action
      with:
        operation: save
        path: ${{ steps.plan.outputs.program-dir }}
        key: ${{ steps.plan.outputs.program-key }}

    - name: Save the results
      if: always() && steps.written.outputs.results == 'true'
      continue-on-error: true
      uses: ./.mindmesh-cache-action
      with:
        operation: save
        path: ${{ steps.plan.outputs.results-dir }}
        key: ${{ steps.plan.outputs.results-key }}

    - name: Remove the cache action from the workspace
      if: always() && steps.helper.outputs.ready == 'true'
      continue-on-error: true
      shell: bash
      run: rm -rf "$GITHUB_WORKSPACE/.mindmesh-cache-action"
