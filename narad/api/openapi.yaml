openapi: 3.1.0
info:
  title: Narad
  version: '1'
  description: |
    Every node of a cluster serves every route.

    - POST, PUT and PATCH need the content type `application/json` or `application/octet-stream`, or any value in `X-Narad-Client`.
    - A request with an unknown field is refused. Answers may gain fields in later releases.
    - Every answer has an `X-Narad-Request-Id`, which is also in the log. To choose it, send that header with 16 hexadecimal digits.
    - An unknown path is a 404 and an unknown method a 405, both in plain text.
security: [{basic: []}]

paths:
  /v1/topics:
    post:
      operationId: createTopic
      tags: [topics]
      summary: Create a topic. Needs a create grant; the caller becomes the owner
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateTopic'}}}}
      responses:
        '201': {description: The topic, content: {application/json: {schema: {$ref: '#/components/schemas/Topic'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
    get:
      operationId: listTopics
      tags: [topics]
      summary: List the topics that the caller may read, by name
      parameters:
        - {name: limit, in: query, description: More than 1000 counts as 1000, schema: {type: integer, minimum: 1, default: 100}}
        - {name: page_token, in: query, description: The next_page_token of the page before, schema: {type: string}}
      responses:
        '200': {description: One page, content: {application/json: {schema: {$ref: '#/components/schemas/TopicPage'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}:
    parameters: [{$ref: '#/components/parameters/topic'}]
    get:
      operationId: getTopic
      tags: [topics]
      summary: Describe a topic. Needs any grant on it, or ownership
      parameters: [{$ref: '#/components/parameters/partition'}]
      responses:
        '200': {description: The topic, content: {application/json: {schema: {$ref: '#/components/schemas/TopicDetail'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/Common'}
    patch:
      operationId: alterTopic
      tags: [topics]
      summary: Change all the given fields or none. For the owner
      parameters:
        - {name: force, in: query, description: Takes a schema that refuses records which the current one takes, schema: {type: boolean, default: false}}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AlterTopic'}}}}
      responses:
        '200': {description: The changed topic, content: {application/json: {schema: {$ref: '#/components/schemas/TopicDetail'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
    delete:
      operationId: deleteTopic
      tags: [topics]
      summary: Delete a topic. For the owner
      parameters: [{$ref: '#/components/parameters/force'}]
      responses:
        '204': {description: Deleted}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/schema:
    parameters: [{$ref: '#/components/parameters/topic'}]
    get:
      operationId: listSchemas
      tags: [topics]
      summary: List the versions of a topic's schema
      responses:
        '200': {description: Oldest first, content: {application/json: {schema: {$ref: '#/components/schemas/SchemaHistory'}}}}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/Common'}

  /v1/topics/{topic}/produce:
    parameters: [{$ref: '#/components/parameters/topic'}]
    post:
      operationId: produce
      tags: [messages]
      summary: Store one record
      parameters:
        - {name: key, in: query, description: Chooses the partition unless one is given, schema: {type: string}}
        - {$ref: '#/components/parameters/partition'}
        - {$ref: '#/components/parameters/ifTopicID'}
      requestBody: {required: true, description: The record of 1 byte to 1 MiB, content: {application/octet-stream: {}}}
      responses:
        '202': {description: The record is on disk}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/produce/batch:
    parameters: [{$ref: '#/components/parameters/topic'}]
    post:
      operationId: produceBatch
      tags: [messages]
      summary: Store up to 16 MiB of records, all or none
      parameters:
        - {name: Content-Encoding, in: header, schema: {type: string, enum: [gzip, zstd, identity]}}
        - {$ref: '#/components/parameters/ifTopicID'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Batch'}}}}
      responses:
        '202': {description: The records are on disk, content: {application/json: {schema: {$ref: '#/components/schemas/Accepted'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/consume:
    parameters: [{$ref: '#/components/parameters/topic'}]
    get:
      operationId: consume
      tags: [messages]
      summary: Lease records, or read one again
      parameters:
        - {name: wait, in: query, description: How long to wait for a record, schema: {type: string, examples: [500ms, 5s]}}
        - {name: max, in: query, description: Leases a batch, schema: {type: integer, minimum: 1, maximum: 100}}
        - {name: X-Narad-Client, in: header, description: Any value. Needed with max, schema: {type: string}}
        - {name: offset, in: query, description: Reads this record without a lease. Needs partition and excludes max, schema: {type: integer, format: int64, minimum: 0}}
        - {$ref: '#/components/parameters/partition'}
      responses:
        '200':
          description: A record, or with max a batch
          headers: {X-Narad-Wait-Clamped: {$ref: '#/components/headers/WaitClamped'}}
          content: {application/json: {schema: {oneOf: [{$ref: '#/components/schemas/Message'}, {$ref: '#/components/schemas/Messages'}]}}}
        '204':
          description: No record
          headers: {X-Narad-Wait-Clamped: {$ref: '#/components/headers/WaitClamped'}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '502': {$ref: '#/components/responses/BadGateway'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/ack:
    parameters: [{$ref: '#/components/parameters/topic'}]
    post:
      operationId: ack
      tags: [messages]
      summary: Acknowledge, renew or give back leases
      parameters:
        - {name: receipt_handle, in: query, description: One lease. Without it the body names several, schema: {type: string}}
        - {name: extend, in: query, description: true or 1 renews; 0 gives back, schema: {type: string, enum: ['false', 'true', '1', '0'], default: 'false'}}
      requestBody: {content: {application/json: {schema: {$ref: '#/components/schemas/AckBatch'}}}}
      responses:
        '200': {description: One result for each handle, content: {application/json: {schema: {$ref: '#/components/schemas/AckResults'}}}}
        '204': {description: Done with the one lease}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '502': {$ref: '#/components/responses/BadGateway'}
        default: {$ref: '#/components/responses/Common'}

  /v1/topics/{topic}/children:
    parameters: [{$ref: '#/components/parameters/topic'}]
    post:
      operationId: attachChild
      tags: [children]
      summary: Attach a topic as the owner of both, or make a link as an admin
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AttachChild'}}}}
      responses:
        '200':
          description: The parent of a local child, or the result of a dry run
          content: {application/json: {schema: {oneOf: [{$ref: '#/components/schemas/Topic'}, {$ref: '#/components/schemas/DryRun'}]}}}
        '201': {description: The remote child, content: {application/json: {schema: {$ref: '#/components/schemas/Attached'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        '502': {$ref: '#/components/responses/BadGateway'}
        default: {$ref: '#/components/responses/Common'}
    get:
      operationId: listChildren
      tags: [children]
      summary: List the children with their lag
      parameters: [{name: partitions, in: query, description: Adds each partition of a link, schema: {type: boolean, default: false}}]
      responses:
        '200': {description: The children, content: {application/json: {schema: {$ref: '#/components/schemas/Children'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/children/{child}:
    parameters: [{$ref: '#/components/parameters/topic'}, {$ref: '#/components/parameters/child'}]
    delete:
      operationId: detachChild
      tags: [children]
      summary: Detach a child. For the owner of either topic
      parameters: [{$ref: '#/components/parameters/force'}]
      responses:
        '204': {description: Detached}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/children/{child}/pause:
    parameters: [{$ref: '#/components/parameters/topic'}, {$ref: '#/components/parameters/child'}]
    post:
      operationId: pauseLink
      tags: [children]
      summary: Pause a link. For admins
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/PauseChild'}}}}
      responses:
        '200': {description: The remote child, content: {application/json: {schema: {$ref: '#/components/schemas/Topic'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/children/{child}/resume:
    parameters: [{$ref: '#/components/parameters/topic'}, {$ref: '#/components/parameters/child'}]
    post:
      operationId: resumeLink
      tags: [children]
      summary: Check the target and let a link go on. For admins
      requestBody: {content: {application/json: {schema: {$ref: '#/components/schemas/ResumeChild'}}}}
      responses:
        '200': {description: The remote child, content: {application/json: {schema: {$ref: '#/components/schemas/Topic'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '502': {$ref: '#/components/responses/BadGateway'}
        default: {$ref: '#/components/responses/Common'}
  /v1/topics/{topic}/children/{child}/skip:
    parameters: [{$ref: '#/components/parameters/topic'}, {$ref: '#/components/parameters/child'}]
    post:
      operationId: skipRecord
      tags: [children]
      summary: Leave out the record that a link is stuck on. For admins
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SkipRecord'}}}}
      responses:
        '200': {description: The remote child, content: {application/json: {schema: {$ref: '#/components/schemas/Topic'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}

  /v1/remotes:
    post:
      operationId: createRemote
      tags: [remotes]
      summary: Add a cluster that links may send to
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateRemote'}}}}
      responses:
        '201': {description: The remote, content: {application/json: {schema: {$ref: '#/components/schemas/Remote'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
    get:
      operationId: listRemotes
      tags: [remotes]
      summary: List the remotes
      parameters: [{$ref: '#/components/parameters/nodes'}]
      responses:
        '200': {description: The remotes, content: {application/json: {schema: {$ref: '#/components/schemas/Remotes'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/Common'}
  /v1/remotes/{remote}:
    parameters: [{$ref: '#/components/parameters/remote'}]
    get:
      operationId: getRemote
      tags: [remotes]
      summary: Describe a remote
      parameters: [{$ref: '#/components/parameters/nodes'}]
      responses:
        '200': {description: The remote, content: {application/json: {schema: {$ref: '#/components/schemas/Remote'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/Common'}
    patch:
      operationId: patchRemote
      tags: [remotes]
      summary: Change the given fields. A new url, username or ca_pem needs the password
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RemoteSettings'}}}}
      responses:
        '200': {description: The changed remote, content: {application/json: {schema: {$ref: '#/components/schemas/Remote'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
    delete:
      operationId: deleteRemote
      tags: [remotes]
      summary: Delete a remote
      parameters: [{$ref: '#/components/parameters/force'}]
      responses:
        '204': {description: Deleted}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
  /v1/remotes/{remote}/test:
    parameters: [{$ref: '#/components/parameters/remote'}]
    post:
      operationId: testRemote
      tags: [remotes]
      summary: Run the checks of an attach
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/TestRemote'}}}}
      responses:
        '200': {description: Passed or failed, content: {application/json: {schema: {$ref: '#/components/schemas/RemoteTest'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}
  /v1/cluster/reencrypt-remotes:
    post:
      operationId: reencryptRemotes
      tags: [remotes]
      summary: Encrypt all passwords of remotes with the current cluster secret
      responses:
        '200': {description: Each remote is in one list, content: {application/json: {schema: {$ref: '#/components/schemas/Reencrypted'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '412': {$ref: '#/components/responses/Precondition'}
        '413': {$ref: '#/components/responses/TooLarge'}
        default: {$ref: '#/components/responses/Common'}

  /v1/users:
    post:
      operationId: createUser
      tags: [users]
      summary: Create a user. Only the root admin creates admins
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateUser'}}}}
      responses:
        '201': {description: The user, content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
    get:
      operationId: listUsers
      tags: [users]
      summary: List the users
      responses:
        '200': {description: By name, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/User'}}}}}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/Common'}
  /v1/users/{user}:
    parameters: [{$ref: '#/components/parameters/user'}]
    get:
      operationId: getUser
      tags: [users]
      summary: Describe a user
      responses:
        '200': {description: The user, content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/Common'}
    delete:
      operationId: deleteUser
      tags: [users]
      summary: Delete a user other than the caller and the root admin
      responses:
        '204': {description: Deleted. The user's topics have no owner}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/Common'}
  /v1/users/{user}/grants:
    parameters: [{$ref: '#/components/parameters/user'}]
    put:
      operationId: replaceGrants
      tags: [users]
      summary: Replace all grants of a user other than the caller and the root admin
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReplaceGrants'}}}}
      responses:
        '200': {description: The user, content: {application/json: {schema: {$ref: '#/components/schemas/User'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
  /v1/users/{user}/password:
    parameters: [{$ref: '#/components/parameters/user'}]
    put:
      operationId: changePassword
      tags: [users]
      summary: Change a password. Every user may change their own
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ChangePassword'}}}}
      responses:
        '204': {description: Changed}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}

  /v1/cluster/members:
    get:
      operationId: listMembers
      tags: [cluster]
      summary: List the members
      parameters: [{$ref: '#/components/parameters/detail'}]
      responses:
        '200': {description: By ID, content: {application/json: {schema: {$ref: '#/components/schemas/Members'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/Common'}
  /v1/cluster/members/{member}/decommission:
    parameters: [{$ref: '#/components/parameters/member'}]
    post:
      operationId: decommission
      tags: [cluster]
      summary: Move everything off a member, then remove it
      parameters: [{name: dry_run, in: query, description: Only checks, schema: {type: boolean, default: false}}]
      responses:
        '200': {description: The result of a dry run, content: {application/json: {schema: {$ref: '#/components/schemas/Decommission'}}}}
        '204': {description: Begun}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
    delete:
      operationId: cancelDecommission
      tags: [cluster]
      summary: Cancel a decommission
      responses:
        '204': {description: The member stays}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
  /v1/cluster/members/{member}/forget:
    parameters: [{$ref: '#/components/parameters/member'}]
    post:
      operationId: forgetMember
      tags: [cluster]
      summary: Remove a node that was admitted and never appeared
      responses:
        '200': {description: Removed, content: {application/json: {schema: {$ref: '#/components/schemas/Forgotten'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}
  /v1/cluster/moves:
    get:
      operationId: listMoves
      tags: [cluster]
      summary: List the partitions that are moving
      parameters: [{$ref: '#/components/parameters/detail'}]
      responses:
        '200': {description: The moves, content: {application/json: {schema: {$ref: '#/components/schemas/Moves'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        default: {$ref: '#/components/responses/Common'}
  /v1/cluster/moves/{topic}/{partition}:
    parameters: [{$ref: '#/components/parameters/topic'}, {name: partition, in: path, required: true, schema: {type: integer}}]
    post:
      operationId: startMove
      tags: [cluster]
      summary: Move a partition to another member
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/StartMove'}}}}
      responses:
        '202': {description: The move has begun, content: {application/json: {schema: {$ref: '#/components/schemas/Move'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/Precondition'}
        default: {$ref: '#/components/responses/Common'}
  /v1/cluster/moves/{topic}/{partition}/abort:
    parameters: [{$ref: '#/components/parameters/topic'}, {name: partition, in: path, required: true, schema: {type: integer}}]
    post:
      operationId: abortMove
      tags: [cluster]
      summary: End a move and leave the partition where it is
      responses:
        '202': {description: The move ends, content: {application/json: {schema: {$ref: '#/components/schemas/AbortedMove'}}}}
        '400': {$ref: '#/components/responses/Invalid'}
        '403': {$ref: '#/components/responses/Denied'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        default: {$ref: '#/components/responses/Common'}

  /healthz:
    get:
      operationId: health
      tags: [node]
      summary: Tell whether the process runs. 503 once it stops
      security: []
      responses:
        '200': {description: It runs, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        default: {$ref: '#/components/responses/Common'}
  /readyz:
    get:
      operationId: ready
      tags: [node]
      summary: Tell whether the node can serve. 503 says why not
      security: []
      responses:
        '200': {description: It can, content: {application/json: {schema: {$ref: '#/components/schemas/Health'}}}}
        default: {$ref: '#/components/responses/Common'}
  /metrics:
    get:
      operationId: metrics
      tags: [node]
      summary: Read the metrics. Settings can open this route to all, or move it to another port
      responses:
        '200': {description: In the format of Prometheus, content: {text/plain: {}}}
        default: {$ref: '#/components/responses/Common'}
  /openapi.yaml:
    get:
      operationId: openapi
      tags: [node]
      summary: Read this file
      security: []
      responses:
        '200': {description: The API of the node's release, content: {application/yaml: {}}}
        default: {$ref: '#/components/responses/Common'}

tags:
  - {name: topics, description: Admins may do everything that owners may}
  - {name: messages, description: For users with a produce or consume grant on the topic}
  - {name: children, description: A child receives the records of its parent. A link is a child in another cluster}
  - {name: remotes, description: For admins while security is on}
  - {name: users, description: For admins}
  - {name: cluster, description: For admins}
  - {name: node, description: About the node that is asked}

components:
  securitySchemes:
    basic: {type: http, scheme: basic}

  parameters:
    topic: {name: topic, in: path, required: true, schema: {type: string}}
    child: {name: child, in: path, required: true, schema: {type: string}}
    remote: {name: remote, in: path, required: true, schema: {type: string}}
    user: {name: user, in: path, required: true, schema: {type: string}}
    member: {name: member, in: path, required: true, schema: {type: string}}
    partition: {name: partition, in: query, schema: {type: integer, minimum: 0}}
    force: {name: force, in: query, description: Goes on although a link has unsent records or uses the remote, schema: {type: boolean, default: false}}
    nodes: {name: nodes, in: query, description: Asks every member, schema: {type: boolean, default: true}}
    detail: {name: detail, in: query, description: Asks the members for up to 2 s, schema: {type: boolean, default: false}}
    ifTopicID: {name: X-Narad-If-Topic-Id, in: header, description: 412 unless the topic has this id, schema: {$ref: '#/components/schemas/ID'}}

  headers:
    WaitClamped: {description: The node's longest wait if more was asked for, schema: {type: string}}

  responses:
    Invalid: {description: The request is wrong, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    Denied: {description: The caller may not do this, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    NotFound: {description: Something named does not exist, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    Conflict: {description: Not possible in the current state, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    Gone: {description: The lease or the record is gone, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    Precondition: {description: The topic or a member is not as needed, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    TooLarge: {description: The body or a record is too large, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    BadGateway: {description: No usable answer from an owner or target, content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}}
    Common:
      description: |
        Refusals that do not depend on the route:

        - 401: wrong user or password.
        - 408: the body did not arrive in time.
        - 412: a member is not known to run a release that can do this.
        - 415: the content type or encoding is not supported.
        - 429: too many requests or wrong passwords.
        - 431: the headers are too large. In plain text.
        - 500: the node failed, and its log says why. The request may have been carried out.
        - 503: try again. Check the state first if the answer has `settled` or says `the change may still be applied`.
      x-statuses: ['401', '408', '412', '415', '429', '431', '500', '503']
      headers:
        Retry-After: {description: Seconds, schema: {type: integer}}
        WWW-Authenticate: {schema: {type: string}}
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}, text/plain: {}}

  schemas:
    ID: {type: string, pattern: '^[0-9a-f]{16}$'}
    TopicName: {type: string, pattern: '^[A-Za-z0-9._-]{1,200}$', description: Unique regardless of case; neither . nor ..}
    Username: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}
    Schema: {type: [object, boolean], description: A JSON Schema that records must match}
    Encoding: {type: string, enum: [base64]}
    Error:
      type: object
      required: [error]
      properties:
        error: {type: string}
        class: {type: string, description: Why a check of the target or the members failed}
        checks: {type: array, items: {$ref: '#/components/schemas/Check'}, description: Of the members whose check failed}
        members: {type: array, items: {type: string}, description: Who holds the change back}
        links: {type: array, items: {type: string}, description: The links that use a remote}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}, description: What stands against a decommission}
        blocked_at: {$ref: '#/components/schemas/BlockedAt'}
        lag_messages: {type: integer, format: int64, description: Unsent records that a delete would abandon}
        lag_complete: {type: boolean}
        dispatch_backlog: {type: object, additionalProperties: {type: integer, format: int64}, description: "Accepted records that are in no partition yet, by node"}
        not_answering: {type: array, items: {type: string}}
        settled: {type: boolean, description: False if the change is committed but this node has not applied it}

    CreateTopic:
      type: object
      required: [name]
      properties:
        name: {$ref: '#/components/schemas/TopicName'}
        partitions: {type: integer, description: "3 to 108. Absent or 0 is 3, or the parent's number"}
        retention_ms: {type: integer, format: int64, default: 604800000, description: "At least an hour, or 0 for forever"}
        visibility_timeout_ms: {type: integer, format: int64, default: 30000, description: How long a lease lasts}
        max_in_flight_per_partition: {type: integer, default: 1024}
        max_acked_ahead_per_partition: {type: integer, default: 1024}
        schema: {$ref: '#/components/schemas/Schema'}
        parent: {type: string}
        fanout_delay_ms: {type: integer, format: int64, description: Needs parent. Up to a year}
        owner: {type: string, description: Ignored}
    AlterTopic:
      type: object
      properties:
        retention_ms: {type: integer, format: int64}
        max_in_flight_per_partition: {type: integer, minimum: 1}
        max_acked_ahead_per_partition: {type: integer, minimum: 1}
        partitions: {type: integer, description: Can only grow}
        schema: {$ref: '#/components/schemas/Schema'}
        schema_base_version: {type: integer, description: 409 unless this is the current version}
    Topic:
      type: object
      required: [name, id, partitions, retention_ms, visibility_timeout_ms, max_in_flight_per_partition, max_acked_ahead_per_partition, created_at, role]
      properties:
        name: {$ref: '#/components/schemas/TopicName'}
        id: {$ref: '#/components/schemas/ID'}
        partitions: {type: integer, description: 0 for a remote child}
        retention_ms: {type: integer, format: int64}
        visibility_timeout_ms: {type: integer, format: int64}
        max_in_flight_per_partition: {type: integer}
        max_acked_ahead_per_partition: {type: integer}
        created_at: {type: integer, format: int64, description: Unix seconds}
        owner: {type: string}
        role: {type: string, enum: [standalone, parent, child]}
        children: {type: array, items: {type: string}}
        parent: {type: string}
        attach_epoch: {$ref: '#/components/schemas/ID'}
        fanout_delay_ms: {type: integer, format: int64}
        attach_offsets: {type: array, items: {type: integer, format: int64}, description: Where the child began in each partition of the parent}
        remote: {$ref: '#/components/schemas/Link'}
    TopicDetail:
      type: object
      allOf: [{$ref: '#/components/schemas/Topic'}]
      required: [schema_version, partition_stats]
      properties:
        schema_version: {type: integer, description: 0 without a schema}
        schema: {$ref: '#/components/schemas/Schema'}
        partition_stats: {type: array, items: {$ref: '#/components/schemas/PartitionStats'}}
        partial: {type: boolean, description: An owner did not answer within 2 s}
    PartitionStats:
      type: object
      required: [index, segments, oldest_offset, next_offset, high_watermark, size_bytes, oldest_segment_at, owner_node, status]
      properties:
        index: {type: integer}
        segments: {type: integer}
        oldest_offset: {type: integer, format: int64}
        next_offset: {type: integer, format: int64}
        high_watermark: {type: integer, format: int64}
        size_bytes: {type: integer, format: int64}
        oldest_segment_at: {type: integer, format: int64, description: Unix seconds}
        owner_node: {type: string}
        status: {type: string, enum: [ok, owner_unavailable]}
        owner_liveness: {type: string, enum: [dead, unreachable, unknown, unassigned]}
    TopicPage:
      type: object
      required: [topics, next_page_token]
      properties:
        topics: {type: array, items: {$ref: '#/components/schemas/Topic'}}
        next_page_token: {type: string, description: Empty on the last page}
    SchemaHistory:
      type: object
      required: [topic, version, versions]
      properties:
        topic: {type: string}
        version: {type: integer}
        versions: {type: array, items: {type: object, required: [version, schema], properties: {version: {type: integer}, schema: {$ref: '#/components/schemas/Schema'}}}}

    Batch:
      type: object
      required: [messages]
      properties:
        messages: {type: array, items: {$ref: '#/components/schemas/NewMessage'}, minItems: 1, maxItems: 1000}
    NewMessage:
      type: object
      required: [payload]
      properties:
        payload: {description: Up to 1 MiB. Any JSON value but null; with payload_encoding a string}
        payload_encoding: {$ref: '#/components/schemas/Encoding'}
        key: {type: string, description: Up to 64 KiB}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        partition: {type: integer, minimum: 0}
    Accepted: {type: object, required: [accepted], properties: {accepted: {type: integer}}}
    Message:
      type: object
      required: [topic, partition, offset, payload, timestamp]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        key: {type: string}
        key_encoding: {$ref: '#/components/schemas/Encoding'}
        payload: {description: JSON as it was sent; other text as a string; anything else in base64}
        payload_encoding: {$ref: '#/components/schemas/Encoding'}
        timestamp: {type: integer, format: int64, description: Unix seconds}
        receipt_handle: {type: string, description: Absent without a lease}
    Messages: {type: object, required: [messages], properties: {messages: {type: array, items: {$ref: '#/components/schemas/Message'}}}}
    AckBatch:
      type: object
      required: [receipt_handles]
      properties:
        receipt_handles: {type: array, items: {type: string}, minItems: 1, maxItems: 100}
    AckResults:
      type: object
      required: [results]
      properties:
        results: {type: array, items: {type: object, required: [status], properties: {status: {type: integer}, error: {type: string}}}}

    AttachChild:
      type: object
      required: [child]
      properties:
        child: {$ref: '#/components/schemas/TopicName'}
        delay_ms: {type: integer, format: int64, description: Up to a year}
        remote: {type: string, description: Makes a link. The fields below need it}
        remote_topic: {type: string, description: By default the parent's name}
        from: {type: string, enum: [attach, unconsumed, earliest]}
        lanes: {type: integer, minimum: 1, maximum: 8}
        dry_run: {type: boolean}
    Attached:
      type: object
      allOf: [{$ref: '#/components/schemas/Topic'}]
      required: [warnings]
      properties:
        warnings: {type: array, items: {type: string}}
    DryRun:
      type: object
      required: [dry_run, attach_offsets, checks, warnings]
      properties:
        dry_run: {type: boolean}
        attach_offsets: {type: array, items: {type: integer, format: int64}}
        capabilities: {type: object, properties: {max_messages: {type: integer}, zstd: {type: boolean}}, description: Only with remotes.allowed_hosts}
        checks: {type: array, items: {$ref: '#/components/schemas/Check'}}
        warnings: {type: array, items: {type: string}}
    PauseChild: {type: object, properties: {reason: {type: string, pattern: '^[ -~]{0,256}$'}}}
    ResumeChild:
      type: object
      properties:
        accept_target: {type: boolean, description: Accepts a target topic that was created again}
    SkipRecord:
      type: object
      required: [partition, offset]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
    Link:
      type: object
      required: [name, topic, from, lanes, paused]
      properties:
        name: {type: string, description: Of the remote}
        topic: {type: string}
        target_id: {type: string}
        from: {type: string, enum: [attach, unconsumed, earliest]}
        lanes: {type: integer}
        paused: {type: boolean}
        pause_reason: {type: string}
        paused_by: {type: string, description: Shown to admins}
        paused_at_ms: {type: integer, format: int64}
        skip: {type: object, additionalProperties: {type: array, items: {type: integer, format: int64}}, description: Skipped offsets by partition}
        created_by: {type: string, description: Shown to admins}
    LinkState:
      type: string
      description: Worst first
      enum: [remote_missing, credential_unreadable, node_insecure, destination_refused, target_has_remote_children, target_replaced, auth_failed,
        forbidden, target_missing, no_batch_produce, redirect_refused, tls_failed, rejected_record, record_too_large, unavailable, throttled,
        unknown, paused, running]
    BlockedAt:
      type: [object, 'null']
      description: The record that a link is stuck on
      required: [partition, offset, state]
      properties: {partition: {type: integer}, offset: {type: integer, format: int64}, state: {$ref: '#/components/schemas/LinkState'}}
    Children:
      type: object
      required: [parent, parent_id, children]
      properties:
        parent: {type: string}
        parent_id: {$ref: '#/components/schemas/ID'}
        children: {type: array, items: {$ref: '#/components/schemas/Child'}}
    Child:
      type: object
      required: [name, delay_ms, lag_messages, lag_complete]
      properties:
        name: {type: string}
        delay_ms: {type: integer, format: int64}
        lag_messages: {type: integer, format: int64}
        lag_complete: {type: boolean, description: Every node answered}
        remote: {$ref: '#/components/schemas/Link', description: Only a link has this field and those below. The user agent narad-remote gets the name alone}
        paused: {type: boolean}
        state: {$ref: '#/components/schemas/LinkState'}
        lag_seconds: {type: integer, format: int64, description: "Age of the oldest unsent record, rounded up"}
        retention_headroom_seconds: {type: integer, format: int64, description: Until retention deletes it. Absent if the parent keeps records forever}
        source_drained: {type: boolean, description: "Everything is sent, and consumed here"}
        blocked_at: {$ref: '#/components/schemas/BlockedAt'}
        target_verified_at: {type: [string, 'null'], format: date-time}
        unverified: {type: boolean, description: The link sends although no check of the target has passed for 10 minutes}
        last_success_at: {type: [string, 'null'], format: date-time}
        partitions: {type: array, items: {$ref: '#/components/schemas/ChildPartition'}}
    ChildPartition:
      type: object
      required: [partition, node, start_offset, next_offset, high_watermark, ack_frontier, state, last_success_at, blocked_at]
      properties:
        partition: {type: integer}
        node: {type: string}
        start_offset: {type: integer, format: int64}
        next_offset: {type: [integer, 'null'], format: int64}
        high_watermark: {type: [integer, 'null'], format: int64}
        ack_frontier: {type: [integer, 'null'], format: int64}
        state: {$ref: '#/components/schemas/LinkState'}
        last_success_at: {type: [string, 'null'], format: date-time}
        blocked_at: {$ref: '#/components/schemas/BlockedAt'}

    RemoteSettings:
      type: object
      properties:
        url: {type: string, maxLength: 2048, description: "https, without user, query or fragment"}
        username: {$ref: '#/components/schemas/Username'}
        password: {type: string, format: password, description: 24 to 72 bytes}
        ca_pem: {type: string, description: Up to 16 certificates. Empty for the system's roots}
        limits: {$ref: '#/components/schemas/Limits'}
    CreateRemote:
      allOf:
        - {$ref: '#/components/schemas/RemoteSettings'}
        - {type: object, required: [name, url, username, password], properties: {name: {type: string, pattern: '^[a-z][a-z0-9-]{0,62}$'}}}
    Limits:
      type: object
      properties:
        max_in_flight: {type: integer, minimum: 1, maximum: 256, description: 16 for a new remote}
        request_timeout_ms: {type: integer, minimum: 5000, maximum: 120000, description: 30000 for a new remote}
        idle_conn_timeout_ms: {type: integer, minimum: 1000, maximum: 300000, description: 30000 for a new remote}
        conn_max_age_ms: {type: integer, minimum: 10000, maximum: 3600000, description: 300000 for a new remote}
        check_interval_ms: {type: integer, minimum: 10000, maximum: 3600000, description: 60000 for a new remote}
        compression: {type: string, enum: [none, zstd]}
    Remote:
      type: object
      required: [name, id, url, username, password, credential_version, limits, revision, created_at, created_by]
      properties:
        name: {type: string}
        id: {$ref: '#/components/schemas/ID'}
        url: {type: string}
        username: {type: string}
        password: {$ref: '#/components/schemas/SealedPassword'}
        credential_version: {type: integer}
        ca_pem_sha512: {type: string}
        limits: {$ref: '#/components/schemas/Limits'}
        revision: {type: integer}
        created_at: {type: string, format: date-time}
        created_by: {type: string}
        links: {type: array, items: {type: string}, description: As parent/child. Not in the answer to a change}
        nodes: {type: array, items: {$ref: '#/components/schemas/RemoteNode'}, description: Not in the answer to a change}
    SealedPassword:
      type: object
      required: [fingerprint, set_at, set_by, key_version]
      properties:
        fingerprint: {type: string, pattern: '^[0-9a-f]{12}$'}
        set_at: {type: string, format: date-time}
        set_by: {type: string}
        key_version: {type: string}
    RemoteNode:
      type: object
      required: [node, state, last_error]
      properties:
        node: {type: string}
        state: {type: string, enum: [ready, stale, credential_unreadable, node_insecure, missing, unknown]}
        credential_version: {type: integer}
        key_version: {type: string}
        fingerprint: {type: string}
        last_ok_at: {type: string, format: date-time}
        last_error: {type: string, description: "A class, or none"}
        server_cert_not_after: {type: string, format: date-time}
        rtt_ms: {type: integer}
    Remotes:
      type: object
      required: [allowlist, key, remotes]
      properties:
        allowlist: {type: string, enum: [set, none]}
        key: {type: object, properties: {key_version: {type: string}, first_sealed_at: {type: string, format: date-time, description: When this key sealed its first password}, age_seconds: {type: integer, format: int64}}}
        remotes: {type: array, items: {$ref: '#/components/schemas/Remote'}}
        lingering: {type: array, items: {$ref: '#/components/schemas/Lingering'}, description: Deleted remotes that members still hold. Absent with nodes=false}
        not_answering: {type: array, items: {type: string}, description: Absent with nodes=false}
    Lingering:
      type: object
      required: [name, id, holding, not_answering]
      properties:
        name: {type: string}
        id: {$ref: '#/components/schemas/ID'}
        holding: {type: array, items: {type: string}}
        not_answering: {type: array, items: {type: string}}
    TestRemote:
      type: object
      required: [topic]
      properties:
        topic: {type: string, description: On the remote}
        source: {type: string, description: The topic here that a link would copy}
    RemoteTest:
      type: object
      required: [remote, result, class, checks]
      properties:
        remote: {type: string}
        result: {type: string, enum: [pass, fail]}
        class: {type: string, description: Empty on a pass}
        checks: {type: array, items: {$ref: '#/components/schemas/Check'}}
    Check:
      type: object
      required: [node, result, credential_version, target_serves_ids]
      properties:
        node: {type: string}
        result: {type: string, enum: [pass, fail]}
        class: {type: string}
        credential_version: {type: integer}
        posture: {$ref: '#/components/schemas/Posture'}
        target_serves_ids: {type: boolean, description: This field and those below are filled only with remotes.allowed_hosts}
        target_id: {type: string}
        rtt_ms: {type: integer}
        lane_capacity_per_s: {type: integer}
        server_cert_not_after: {type: string, format: date-time}
        warnings: {type: array, items: {type: string}}
    Posture:
      type: object
      required: [security_enabled, legacy_cluster_auth, raft_tls, api_hop_encrypted]
      properties:
        security_enabled: {type: boolean}
        legacy_cluster_auth: {type: boolean}
        raft_tls: {type: boolean}
        api_hop_encrypted: {type: boolean}
    Reencrypted:
      type: object
      required: [key_version, reencrypted, already_current, failed]
      properties:
        key_version: {type: string}
        reencrypted: {type: array, items: {type: string}}
        already_current: {type: array, items: {type: string}}
        failed: {type: array, items: {type: object, properties: {name: {type: string}, reason: {type: string, enum: [key_unknown, open_failed]}}}}

    Grant:
      type: object
      required: [action]
      properties:
        action: {type: string, enum: [produce, consume, create, admin]}
        patterns: {type: array, items: {type: string}, description: "Names of topics, or prefixes followed by *. None for admin"}
    CreateUser:
      type: object
      required: [username, password]
      properties:
        username: {$ref: '#/components/schemas/Username'}
        password: {type: string, format: password, description: 1 to 72 bytes}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
    ReplaceGrants: {type: object, required: [grants], properties: {grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}}}
    ChangePassword:
      type: object
      required: [new_password]
      properties:
        new_password: {type: string, format: password}
        current_password: {type: string, format: password, description: Needed for one's own}
    User:
      type: object
      required: [username, created_at_ms, updated_at_ms]
      properties:
        username: {type: string}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
        root: {type: boolean}
        created_at_ms: {type: integer, format: int64}
        updated_at_ms: {type: integer, format: int64}

    Members: {type: object, required: [members], properties: {members: {type: array, items: {$ref: '#/components/schemas/Member'}}}}
    Member:
      type: object
      required: [id, addr, status, draining, owned_partitions, outbound_moves, voter, leader]
      properties:
        id: {type: string}
        addr: {type: string}
        status: {type: string, enum: [alive, dead]}
        draining: {type: boolean}
        owned_partitions: {type: integer}
        outbound_moves: {type: integer}
        voter: {type: boolean}
        leader: {type: boolean}
        heartbeat_age_seconds: {type: integer, format: int64, description: Absent if no leader could be asked}
        decommission_blocked: {type: array, items: {$ref: '#/components/schemas/Reason'}}
        partitions: {type: array, items: {type: object, properties: {topic: {type: string}, partitions: {type: array, items: {type: integer}}}}}
        node_status: {$ref: '#/components/schemas/NodeStatus'}
        status_error: {type: string, description: "With detail, why there is no node_status"}
    NodeStatus:
      type: object
      required: [node, draining, produce_in_flight, dispatch_backlog, quarantine, moves]
      properties:
        node: {type: string}
        draining: {type: boolean}
        produce_in_flight: {type: integer}
        dispatch_backlog: {type: integer, format: int64}
        quarantine:
          type: object
          description: What the node has set aside of its partitions instead of deleting it
          properties:
            copies: {type: integer}
            bytes: {type: integer, format: int64}
            list: {type: array, maxItems: 100, items: {type: object, properties: {path: {type: string}, bytes: {type: integer, format: int64}}}}
        moves: {type: array, items: {$ref: '#/components/schemas/MoveWorker'}}
    Reason:
      type: object
      required: [code, message]
      properties:
        code: {type: string, examples: [below_min_voters, no_healthy_majority, no_receivers, owner_dead]}
        message: {type: string}
    Decommission:
      type: object
      required: [member, would_decommission, reasons, voter, owned_partitions, inbound_moves]
      properties:
        member: {type: string}
        would_decommission: {type: boolean}
        reasons: {type: array, items: {$ref: '#/components/schemas/Reason'}}
        voter: {type: boolean}
        owned_partitions: {type: integer}
        inbound_moves: {type: integer}
    Forgotten:
      type: object
      required: [id, voter]
      properties:
        id: {type: string}
        voter: {type: boolean}
    Moves: {type: object, required: [moves], properties: {moves: {type: array, items: {$ref: '#/components/schemas/Move'}}}}
    Move:
      type: object
      required: [topic, partition, from, to, from_status, to_status]
      properties:
        topic: {type: string}
        partition: {type: integer}
        from: {type: string}
        to: {type: string}
        from_status: {type: string}
        to_status: {type: string}
        blocked: {type: string}
        worker: {$ref: '#/components/schemas/MoveWorker'}
        worker_error: {type: string, description: "With detail, why there is no worker"}
    MoveWorker:
      type: object
      required: [topic, partition, source, target, started_at, phase, attempts, copied_bytes]
      properties:
        topic: {type: string}
        partition: {type: integer}
        source: {type: string}
        target: {type: string}
        started_at: {type: string, format: date-time}
        phase: {type: string}
        attempts: {type: integer}
        last_error: {type: string}
        copied_bytes: {type: integer, format: int64}
        blocked: {type: string}
    StartMove: {type: object, required: [to], properties: {to: {type: string, description: The ID of a member}}}
    AbortedMove:
      type: object
      required: [move, note]
      properties:
        move: {$ref: '#/components/schemas/Move'}
        note: {type: string}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [ok, ready]}
        degraded: {type: string, description: What a ready node cannot do}
