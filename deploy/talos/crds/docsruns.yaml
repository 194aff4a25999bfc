# Generated from protocols/work/run.ts by scripts/generate/crds.ts.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: docsruns.mindmesh.dev
spec:
  group: mindmesh.dev
  scope: Namespaced
  names:
    kind: DocsRun
    singular: docsrun
    plural: docsruns
    shortNames:
      - dr
    categories:
      - mindmesh
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Repository
          type: string
          jsonPath: .spec.repositoryUrl
        - name: Branch
          type: string
          jsonPath: .spec.sourceBranch
        - name: Model
          type: string
          jsonPath: .spec.model
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: PR
          type: string
          jsonPath: .status.pullRequestUrl
        - name: Retries
          type: integer
          jsonPath: .status.retryCount
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          jsonPath: .status.message
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: A coding agent that writes documentation for the tasks of a repository.
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                repositoryUrl:
                  type: string
                  maxLength: 512
                  description: Repository with .taskmaster/tasks/tasks.json, which receives the documentation.
                  x-kubernetes-validations:
                    - rule: self.matches("^(git@[A-Za-z0-9][A-Za-z0-9.-]*:[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*|(ssh:\\/\\/([a-z][a-z0-9_-]*@)?|https?:\\/\\/)[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?\\/[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*)$")
                      message: is not a git URL like git@github.com:acme/api.git or https://github.com/acme/api.git
                workingDirectory:
                  default: .
                  description: Directory in the repository that contains .taskmaster.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches("^(\\.|\\.?[\\p{L}\\p{M}\\p{N}_@+=~-][\\p{L}\\p{M}\\p{N}_.@+=~ -]*(\\/\\.?[\\p{L}\\p{M}\\p{N}_@+=~-][\\p{L}\\p{M}\\p{N}_.@+=~ -]*)*)$")
                      message: is not a directory inside the repository
                tag:
                  description: "Tag of the task list in tasks.json. Default: master."
                  type: string
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches("^[A-Za-z0-9_][A-Za-z0-9_-]*$")
                      message: "is not a valid Task Master tag: use letters, digits, - and _"
                sourceBranch:
                  type: string
                  maxLength: 200
                  description: Branch that the run starts from and that its pull request targets.
                  x-kubernetes-validations:
                    - rule: self.matches("^[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_+=#@-]*(\\.[\\p{L}\\p{M}\\p{N}_+=#@-]+)*(\\/[\\p{L}\\p{M}\\p{N}_+=#@-]+(\\.[\\p{L}\\p{M}\\p{N}_+=#@-]+)*)*$")
                      message: is not a valid branch name
                model:
                  description: "Model of the agent. Default: the configured model."
                  type: string
                  minLength: 1
                  maxLength: 200
                githubUser:
                  type: string
                  maxLength: 63
                  description: GitHub user whose Secret (github-ssh-<user> or github-pat-<user>) gives access to the repository.
                  x-kubernetes-validations:
                    - rule: self.matches("^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$")
                      message: is not a GitHub login
                pullRequest:
                  description: A merged pull request. If set, the run updates the documentation that the pull request made outdated, instead of documenting tasks.
                  type: object
                  properties:
                    number:
                      type: integer
                      minimum: 0
                      exclusiveMinimum: true
                      maximum: 1000000000
                    title:
                      type: string
                      maxLength: 1024
                    body:
                      default: ""
                      type: string
                      maxLength: 65536
                    base:
                      type: string
                      maxLength: 64
                      description: Commit of the base branch.
                      x-kubernetes-validations:
                        - rule: self.matches("^[0-9a-f]{40,64}$")
                          message: is not a commit SHA
                    head:
                      type: string
                      maxLength: 64
                      description: Head commit of the pull request.
                      x-kubernetes-validations:
                        - rule: self.matches("^[0-9a-f]{40,64}$")
                          message: is not a commit SHA
                  required:
                    - number
                    - title
                    - base
                    - head
              required:
                - repositoryUrl
                - sourceBranch
                - githubUser
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "the spec of a run is immutable: delete the run and create a new one"
            status:
              type: object
              properties:
                phase:
                  type: string
                  enum:
                    - Pending
                    - Locked
                    - Running
                    - Suspended
                    - Succeeded
                    - Failed
                    - Cancelled
                  description: "Phase of the run. Locked: another run is using its branch."
                message:
                  type: string
                  description: What is happening, or what went wrong and how to fix it.
                run:
                  type: string
                  description: Name of the run in the mesh, as listed by `mindmesh runs`.
                jobName:
                  type: string
                  description: Job that does the work.
                configmapName:
                  type: string
                  description: ConfigMap with the files of the job.
                pullRequestUrl:
                  type: string
                  description: URL of the pull request with the result.
                sessionId:
                  type: string
                  description: Session of the agent. Each attempt continues it.
                contextVersion:
                  type: integer
                  minimum: 0
                  exclusiveMinimum: true
                  maximum: 9007199254740991
                  description: Version of the task description that the agent was given.
                promptModification:
                  type: string
                  description: Additional instructions for the agent.
                promptMode:
                  type: string
                  enum:
                    - append
                  description: "Where the additional instructions are placed: after the task."
                retryCount:
                  type: integer
                  minimum: 0
                  maximum: 9007199254740991
                  description: Number of retries.
                workCompleted:
                  type: boolean
                  description: Whether the run has succeeded.
                lastUpdate:
                  type: string
                  format: date-time
                  description: Time of the last update by the mesh.
                finishedAt:
                  type: string
                  format: date-time
                expireAt:
                  type: string
                  format: date-time
                  description: Time at which the Job and its ConfigMap and Secret are deleted.
                cleanupCompletedAt:
                  type: string
                  format: date-time
                  description: Time at which the deletion of the Job, ConfigMap and Secret was confirmed.
                conditions:
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        enum:
                          - Ready
                          - Locked
                          - Rendered
                          - JobCreated
                          - Succeeded
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      reason:
                        type: string
                      message:
                        type: string
                      lastTransitionTime:
                        type: string
                        format: date-time
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              required:
                - phase
                - message
                - retryCount
                - workCompleted
                - lastUpdate
                - conditions
