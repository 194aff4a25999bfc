# Generated from protocols/work/run.ts by scripts/generate/crds.ts.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: coderuns.mindmesh.dev
spec:
  group: mindmesh.dev
  scope: Namespaced
  names:
    kind: CodeRun
    singular: coderun
    plural: coderuns
    shortNames:
      - cr
    categories:
      - mindmesh
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Task
          type: integer
          jsonPath: .spec.taskId
        - name: Service
          type: string
          jsonPath: .spec.service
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
          description: A coding agent that implements one task.
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                taskId:
                  type: integer
                  minimum: 0
                  exclusiveMinimum: true
                  maximum: 1000000
                  description: Number of the task, which .taskmaster/docs/task-<id>/ describes.
                subtaskId:
                  description: Implement only this subtask, e.g. 2 for subtask 3.2.
                  type: integer
                  minimum: 0
                  exclusiveMinimum: true
                  maximum: 1000000
                tag:
                  description: "Tag of the task list in tasks.json. Default: master."
                  type: string
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches("^[A-Za-z0-9_][A-Za-z0-9_-]*$")
                      message: "is not a valid Task Master tag: use letters, digits, - and _"
                issue:
                  description: Issue <taskId> of the repository, which is implemented instead of a task of the platform repository.
                  type: object
                  properties:
                    title:
                      type: string
                      maxLength: 1024
                    body:
                      default: ""
                      type: string
                      maxLength: 65536
                  required:
                    - title
                service:
                  type: string
                  maxLength: 63
                  description: Name of the service. Later runs for it continue in the same workspace.
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z0-9]([a-z0-9-]*[a-z0-9])?$")
                      message: is not a valid service name
                repositoryUrl:
                  type: string
                  maxLength: 512
                  description: Repository that receives the code.
                  x-kubernetes-validations:
                    - rule: self.matches("^(git@[A-Za-z0-9][A-Za-z0-9.-]*:[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*|(ssh:\\/\\/([a-z][a-z0-9_-]*@)?|https?:\\/\\/)[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?\\/[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*)$")
                      message: is not a git URL like git@github.com:acme/api.git or https://github.com/acme/api.git
                docsRepositoryUrl:
                  type: string
                  maxLength: 512
                  description: Platform repository with the description of the task.
                  x-kubernetes-validations:
                    - rule: self.matches("^(git@[A-Za-z0-9][A-Za-z0-9.-]*:[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*|(ssh:\\/\\/([a-z][a-z0-9_-]*@)?|https?:\\/\\/)[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?\\/[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*)$")
                      message: is not a git URL like git@github.com:acme/api.git or https://github.com/acme/api.git
                docsProjectDirectory:
                  default: .
                  description: Directory in the platform repository that contains .taskmaster.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches("^(\\.|\\.?[\\p{L}\\p{M}\\p{N}_@+=~-][\\p{L}\\p{M}\\p{N}_.@+=~ -]*(\\/\\.?[\\p{L}\\p{M}\\p{N}_@+=~-][\\p{L}\\p{M}\\p{N}_.@+=~ -]*)*)$")
                      message: is not a directory inside the repository
                docsBranch:
                  default: main
                  description: Branch of the platform repository.
                  type: string
                  maxLength: 200
                  x-kubernetes-validations:
                    - rule: self.matches("^[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_+=#@-]*(\\.[\\p{L}\\p{M}\\p{N}_+=#@-]+)*(\\/[\\p{L}\\p{M}\\p{N}_+=#@-]+(\\.[\\p{L}\\p{M}\\p{N}_+=#@-]+)*)*$")
                      message: is not a valid branch name
                targetBranch:
                  description: "Branch that the run starts from and that its pull request targets. Default: the repository’s default branch."
                  type: string
                  maxLength: 200
                  x-kubernetes-validations:
                    - rule: self.matches("^[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_+=#@-]*(\\.[\\p{L}\\p{M}\\p{N}_+=#@-]+)*(\\/[\\p{L}\\p{M}\\p{N}_+=#@-]+(\\.[\\p{L}\\p{M}\\p{N}_+=#@-]+)*)*$")
                      message: is not a valid branch name
                workingDirectory:
                  default: .
                  description: Directory in the repository where the agent works.
                  type: string
                  maxLength: 512
                  x-kubernetes-validations:
                    - rule: self.matches("^(\\.|\\.?[\\p{L}\\p{M}\\p{N}_@+=~-][\\p{L}\\p{M}\\p{N}_.@+=~ -]*(\\/\\.?[\\p{L}\\p{M}\\p{N}_@+=~-][\\p{L}\\p{M}\\p{N}_.@+=~ -]*)*)$")
                      message: is not a directory inside the repository
                model:
                  description: "Model of the agent. Default: the configured model."
                  type: string
                  minLength: 1
                  maxLength: 200
                githubUser:
                  type: string
                  maxLength: 63
                  description: GitHub user whose Secrets (github-ssh-<user> or github-pat-<user>) give access to the repositories.
                  x-kubernetes-validations:
                    - rule: self.matches("^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$")
                      message: is not a GitHub login
                toolConfig:
                  default: default
                  description: Preset that selects which MCP tools the agent gets.
                  type: string
                  enum:
                    - minimal
                    - default
                    - advanced
                localTools:
                  default: []
                  description: Additional MCP tools that run next to the agent.
                  maxItems: 50
                  type: array
                  items:
                    type: string
                    maxLength: 128
                    x-kubernetes-validations:
                      - rule: self.matches("^[A-Za-z0-9_.:-]+$")
                        message: is not a valid tool name
                remoteTools:
                  default: []
                  description: Additional MCP tools on remote servers.
                  maxItems: 50
                  type: array
                  items:
                    type: string
                    maxLength: 128
                    x-kubernetes-validations:
                      - rule: self.matches("^[A-Za-z0-9_.:-]+$")
                        message: is not a valid tool name
                contextVersion:
                  default: 1
                  description: Increased whenever the description of the task changes.
                  type: integer
                  minimum: 0
                  exclusiveMinimum: true
                  maximum: 1000000
                promptModification:
                  description: Instructions for the agent in addition to the task.
                  type: string
                  maxLength: 16384
                continueSession:
                  default: false
                  description: Continue the conversation of the previous run.
                  type: boolean
                overwriteMemory:
                  default: false
                  description: Write CLAUDE.md again even if the workspace has one.
                  type: boolean
                env:
                  default: {}
                  description: Additional environment variables of the agent.
                  type: object
                  additionalProperties:
                    type: string
                    maxLength: 4096
                  maxProperties: 100
                  x-kubernetes-validations:
                    - rule: self.all(name, name.matches("^[A-Za-z_][A-Za-z0-9_]*$"))
                      message: has a key that is not a valid environment variable name
                envFromSecrets:
                  default: []
                  description: Environment variables with values from Secrets in the namespace of the runs.
                  maxItems: 50
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 128
                        x-kubernetes-validations:
                          - rule: self.matches("^[A-Za-z_][A-Za-z0-9_]*$")
                            message: is not a valid environment variable name
                      secretName:
                        type: string
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches("^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$")
                            message: is not a valid Kubernetes name
                      secretKey:
                        type: string
                        minLength: 1
                        maxLength: 253
                    required:
                      - name
                      - secretName
                      - secretKey
              required:
                - taskId
                - service
                - repositoryUrl
                - docsRepositoryUrl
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
