# See docs/review-in-ci.md.
name: mindmesh review
description: Reviews a pull request with a model. Set the model's variables, such as OPENAI_API_KEY, in the step's env.
branding: { icon: eye, color: blue }

inputs:
  base:
    description: Reviews the commits of the checkout that are not in this branch or commit, instead of the pull request.
    required: false
  post:
    description: Posts the review on the pull request. Requires the permission `pull-requests` to be `write`.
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

runs:
  using: composite
  steps:
    - shell: bash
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
      run: |
        fail() { echo "::error::$1" >&2; exit 2; }
        add_switch() {
          case $2 in
            true) args+=("--$1") ;;
            false) ;;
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
        add_switch require-model "$INPUT_REQUIRE_MODEL"
        if [ -n "$INPUT_FAIL_ON" ]; then args+=("--fail-on=$INPUT_FAIL_ON"); fi
        if [ -n "$INPUT_REVIEWERS" ]; then args+=("--reviewers=$INPUT_REVIEWERS"); fi
        if [ -n "$INPUT_OUTPUT_FILE" ]; then exec >"$INPUT_OUTPUT_FILE"; fi
        exec "$GITHUB_ACTION_PATH/scripts/mindmesh.sh" review "${args[@]}"
