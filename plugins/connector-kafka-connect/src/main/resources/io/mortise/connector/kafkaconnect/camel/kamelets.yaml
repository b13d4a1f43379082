# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The Kamelets that each entry of the catalogue offers, by connector type. docs/internals/catalog.md explains the
# members, and what to check before a Kamelet or a setting is added.

patterns:
  - &name '[\w.-]+'
  - &optionalName '[\w.-]*'
  - &number '\d+'
  - &flag 'true|false'
  - &user {text: '(?s).+'}
  - &optionalUser {text: '(?s).*'}
  - &secret {text: '(?s).+'}
  - &optionalSecret {text: '(?s).*'}
  # Camel takes a backslash for a separator, and JSch and some FTP servers expand wildcards.
  - &folderName {text: '[^\\*?]+'}
  - &base64 '[\w+/=]+'
  - &directory '[\w./-]+'
  - &destination '[\w.:/-]+'
  - &destinationType 'queue|topic'
  - &hostAndPort '[\w.-]+:\d+'
  - &optionalEndpoint '(https?://[\w.-]+(:\d+)?)?'
  # A query that begins otherwise could name a file. Camel would take :@ for a parameter even inside a literal.
  - &sql '(?i)(INSERT|MERGE) (:@(?!in:)\w|[\w .,()=:*-]|''([\w .,()=@*-]|:(?!@))*+'')++'

camel-artemis:
  artemis-sink:
    kamelet: jms-pooled-apache-artemis-sink
    tested: true
    body: text or bytes
    settings:
      brokerURL: 'tcp://[\w.-]+:\d+(\?sslEnabled=true)?'
      destinationType: *destinationType
      destinationName: *destination
      username: *optionalUser
      password: *optionalSecret
    set:
      /definition/properties/password/format: password
      /template/beans/1/destroyMethod: stop
  artemis-source:
    kamelet: jms-pooled-apache-artemis-source
    tested: true
    settings:
      brokerURL: 'tcp://[\w.-]+:\d+(\?sslEnabled=true)?'
      destinationName: *destination
      username: *optionalUser
      password: *optionalSecret
    set:
      /definition/properties/password/format: password
      /template/beans/0/properties/deserializationDenyList: '*'
    endpoint: &jmsSource
      # The pool would not report a lost connection, and one consumer needs none.
      connectionFactory: '#bean:{{connectionFactoryBean}}'
      # By default, a message is acknowledged before its route runs.
      acknowledgementModeName: CLIENT_ACKNOWLEDGE
      disableReplyTo: true
      # JmsRecord reads the message.
      mapJmsMessage: false
      testConnectionOnStartup: true
      exceptionListener: '#bean:exceptionListener'
      errorHandler: '#bean:errorHandler'

# Camel has no Kamelets for ActiveMQ Classic, and those for AMQP 1.0 lack logins and a pool.
camel-activemq:
  activemq-sink:
    kamelet: jms-pooled-apache-artemis-sink
    tested: true
    body: text or bytes
    settings:
      brokerURL: '(tcp|ssl)://[\w.-]+:\d+'
      destinationType: *destinationType
      destinationName: *directory
      username: *optionalUser
      password: *optionalSecret
    set: &activemq
      /definition/title: ActiveMQ Classic
      /definition/properties/password/format: password
      /template/beans/1/destroyMethod: stop
      /template/beans/0/type: '#class:org.apache.activemq.ActiveMQConnectionFactory'
      /template/beans/0/properties:
        brokerURL: '{{brokerURL}}'
        userName: '{{?username}}'
        password: '{{?password}}'
        # No class may be deserialized.
        trustedPackages: '#class:java.util.ArrayList'
  activemq-source:
    kamelet: jms-pooled-apache-artemis-source
    tested: true
    settings:
      brokerURL: '(tcp|ssl)://[\w.-]+:\d+'
      destinationName: *directory
      username: *optionalUser
      password: *optionalSecret
    set: *activemq
    endpoint: *jmsSource

camel-amqp10:
  amqp10-sink:
    kamelet: jms-pooled-apache-artemis-sink
    tested: true
    body: text or bytes
    settings:
      brokerURL: 'amqps?://[\w.-]+:\d+'
      destinationType: *destinationType
      destinationName: *destination
      username: *optionalUser
      password: *optionalSecret
    set: &amqp10
      /definition/title: AMQP 1.0
      /definition/properties/password/format: password
      /template/beans/1/destroyMethod: stop
      /template/beans/0/type: '#class:org.apache.qpid.jms.JmsConnectionFactory'
      /template/beans/0/properties:
        remoteURI: '{{brokerURL}}?jms.deserializationPolicy.denyList=*&jms.validatePropertyNames=false'
        username: '{{?username}}'
        password: '{{?password}}'
  amqp10-source:
    kamelet: jms-pooled-apache-artemis-source
    tested: true
    settings:
      brokerURL: 'amqps?://[\w.-]+:\d+'
      destinationName: *destination
      username: *optionalUser
      password: *optionalSecret
    set: *amqp10
    endpoint: *jmsSource

camel-sftp:
  sftp-sink:
    tested: true
    idHeader: file
    settings: &sftp
      connectionHost: *name
      connectionPort: *number
      directoryName: *folderName
      username: *user
      password: *optionalSecret
      privateKeyUri: '(base64:[\w+/=]+)?'
      knownHosts: '[\w .,:|@\[\]+/=*-]+'
    set:
      /definition/properties/privateKeyUri: &privateKey
        description: The private key without a passphrase, as base64:CONTENT-IN-BASE64.
        format: password
      /definition/properties/knownHosts: &knownHosts
        description: The server's line of a known_hosts file, as ssh-keyscan prints it.
      # The folder in a URI is never used, because it could not be free text.
      /template/from/steps/1/to/uri: &sftpUri 'sftp:{{connectionHost}}:{{connectionPort}}/directoryName'
    endpoint:
      knownHosts: RAW({{knownHosts}})
      strictHostKeyChecking: 'yes'
      useUserKnownHostsFile: false
      preferredAuthentications: publickey,password
      maximumReconnectAttempts: 0
      stepwise: false
      configuration.directory: &folder '{{directoryName}}'
      tempPrefix: .
  sftp-source:
    tested: true
    settings: *sftp
    set:
      /definition/properties/privateKeyUri: *privateKey
      /definition/properties/knownHosts: *knownHosts
      /template/from/uri: *sftpUri
      /template/from/steps: [to: 'kamelet:sink']
    endpoint:
      knownHosts: RAW({{knownHosts}})
      strictHostKeyChecking: 'yes'
      useUserKnownHostsFile: false
      preferredAuthentications: publickey,password
      maximumReconnectAttempts: 0
      stepwise: false
      configuration.directory: *folder
      streamDownload: true
      filter: '#bean:fileSelection'
      processStrategy: '#bean:fileClaims'
      pollStrategy: '#bean:pollChecks'
      autoCreate: false
      onCompletionExceptionHandler: '#bean:exceptionHandler'
      idempotent: false
      maxMessagesPerPoll: 1000
      throwExceptionOnConnectFailed: true
      exceptionHandler: '#bean:exceptionHandler'

camel-ftp:
  ftp-sink:
    tested: true
    idHeader: file
    settings: &ftp
      connectionHost: *name
      connectionPort: *number
      directoryName: *folderName
      username: *user
      password: *secret
    set:
      /template/from/steps/1/to/uri: &ftpUri 'ftp:{{connectionHost}}:{{connectionPort}}/directoryName'
    endpoint:
      username: '{{username}}'
      passiveMode: true
      binary: true
      ftpClient.controlEncoding: UTF-8
      maximumReconnectAttempts: 0
      stepwise: false
      configuration.directory: *folder
      tempPrefix: .
  ftp-source:
    tested: true
    settings: *ftp
    set:
      /template/from/uri: *ftpUri
      /template/from/steps: [to: 'kamelet:sink']
    endpoint:
      username: '{{username}}'
      passiveMode: true
      binary: true
      ftpClient.controlEncoding: UTF-8
      maximumReconnectAttempts: 0
      stepwise: false
      configuration.directory: *folder
      # Camel learns of a broken stream only after the route has ended. LineSplitter notices it by itself.
      streamDownload: '#bean:splitsLines'
      filter: '#bean:fileSelection'
      processStrategy: '#bean:fileClaims'
      pollStrategy: '#bean:pollChecks'
      autoCreate: false
      onCompletionExceptionHandler: '#bean:exceptionHandler'
      idempotent: false
      maxMessagesPerPoll: 1000
      throwExceptionOnConnectFailed: true
      exceptionHandler: '#bean:exceptionHandler'

camel-smtp:
  smtp-sink:
    kamelet: mail-sink
    tested: true
    body: text
    settings:
      connectionHost: *name
      connectionPort: *number
      startTls: *flag
      username: *optionalUser
      password: *optionalSecret
      from: {text: '[\w.@!#$%&''*+/=?^{|}~-]+'}
      to: {text: '[\w.@!#$%&''*+/=?^{|}~, -]+'}
      subject: {text: '(?s).+'}
    set:
      /definition/properties/startTls: {type: boolean, default: true, description: Requires STARTTLS.}
    endpoint:
      username: '{{?username}}'
      password: '{{?password}}'
      contentType: text/plain; charset=UTF-8
      mail.smtp.starttls.enable: '{{startTls}}'
      mail.smtp.starttls.required: '{{startTls}}'

camel-ibm-mq:
  ibm-mq-sink:
    kamelet: jms-ibm-mq-sink
    body: text or bytes
    settings:
      serverName: *name
      serverPort: *number
      queueManager: *name
      channel: *name
      destinationType: *destinationType
      destinationName: *name
      username: *user
      password: *secret
      sslCipherSuite: *optionalName
    set:
      # The factory's properties are entries of a map, in which Camel would not convert a bean to text.
      /template/beans/0/properties/XMSC_USERID: '{{?unset}}'
      /template/beans/0/properties/XMSC_PASSWORD: '{{?unset}}'
      /template/beans/1:
        name: loginFactory
        type: '#class:org.springframework.jms.connection.UserCredentialsConnectionFactoryAdapter'
        properties:
          targetConnectionFactory: '#bean:{{wmqConnectionFactory}}'
          username: '{{username}}'
          password: '{{password}}'
    endpoint: {connectionFactory: '#bean:{{loginFactory}}'}

camel-cassandra:
  cassandra-sink:
    tested: true
    body: text
    jsonIf: jsonPayload
    rejects: MismatchedInputException
    settings:
      connectionHost: *name
      connectionPort: *number
      datacenter: *name
      keyspace: *name
      username: *optionalUser
      password: *optionalSecret
      query: '(?i)(INSERT|UPDATE) [\w .,()=?''-]+'
      jsonPayload: *flag
    set:
      /definition/properties/datacenter: {default: datacenter1, description: The local data center.}
    endpoint: {datacenter: '{{datacenter}}', consistencyLevel: LOCAL_QUORUM}

camel-couchbase:
  couchbase-sink:
    body: text
    idHeader: CCB_ID
    settings:
      protocol: 'https?'
      couchbaseHostname: *name
      couchbasePort: *number
      bucket: *name
      username: *user
      password: *secret
    # The Kamelet's own ids begin again at every start.
    endpoint: {autoStartIdForInserts: false}

camel-infinispan:
  infinispan-sink:
    body: text or bytes
    idHeader: key
    settings:
      hosts: *hostAndPort
      cacheName: *name
      username: *user
      password: *secret
      saslMechanism: 'PLAIN|DIGEST-[\w-]+|SCRAM-[\w-]+'

camel-slack:
  slack-sink:
    body: text
    settings: {channel: *name, webhookUrl: 'https://hooks\.slack\.com/[\w/]+'}

camel-telegram:
  telegram-sink:
    body: text
    settings: {authorizationToken: '[\w:-]+', chatId: '[\w@-]+'}

camel-salesforce:
  salesforce-sink:
    kamelet: salesforce-create-sink
    settings:
      loginUrl: 'https://[\w.-]+(:\d+)?'
      sObjectName: *name
      clientId: *name
      clientSecret: *secret
      userName: *user
      password: *secret

camel-snowflake:
  snowflake-sink:
    body: row
    settings:
      instanceUrl: '[\w.-]+\.snowflakecomputing\.com'
      databaseName: *name
      username: *user
      password: *secret
      query: *sql
    set:
      /definition/properties/query/description: &query An INSERT or MERGE, in which :@NAME stands for a member of the JSON value. No literal may contain :@.
      # The adapter has parsed the JSON.
      /template/from/steps/0: &parsed {removeHeader: {name: unused}}
      /template/beans/1/properties/loginTimeout: 30
    endpoint: &sqlEndpoint {placeholder: '(?<=:)@'}

camel-aws-redshift:
  aws-redshift-sink:
    body: row
    settings: {serverName: *name, serverPort: *number, databaseName: *name, username: *user, password: *secret, query: *sql}
    set:
      /definition/properties/query/description: *query
      /template/from/steps/0: *parsed
      /template/beans/1/destroyMethod: close
    endpoint: *sqlEndpoint

# These use the Kamelet for PostgreSQL with another URL and driver.
camel-questdb:
  questdb-sink:
    kamelet: postgresql-sink
    tested: true
    body: row
    # QuestDB converts text to both DOUBLE and DECIMAL, but neither of these to the other.
    decimalsAsText: true
    settings: {serverName: *name, serverPort: *number, username: *user, password: *secret, query: *sql}
    set:
      /definition/title: QuestDB
      /definition/properties/serverPort/default: 8812
      /definition/properties/query/description: *query
      /template/from/steps/0: *parsed
      /template/beans/1/destroyMethod: close
      /template/beans/1/properties/url: 'jdbc:postgresql://{{serverName}}:{{serverPort}}/qdb?socketTimeout=60'
    endpoint: *sqlEndpoint

camel-firebird:
  firebird-sink:
    kamelet: postgresql-sink
    tested: true
    body: row
    secondDigits: 4
    settings: {serverName: *name, serverPort: *number, databaseName: *directory, username: *user, password: *secret, query: *sql}
    set:
      /definition/title: Firebird
      /definition/properties/serverPort/default: 3050
      /definition/properties/query/description: *query
      /template/from/steps/0: *parsed
      /template/beans/1/destroyMethod: close
      /template/beans/1/properties/url: 'jdbc:firebird://{{serverName}}:{{serverPort}}/{{databaseName}}?encoding=UTF8&soTimeout=60000'
      /template/beans/1/properties/driverClassName: org.firebirdsql.jdbc.FBDriver
    endpoint: *sqlEndpoint

camel-sap-hana:
  sap-hana-sink:
    kamelet: postgresql-sink
    body: row
    settings: {serverName: *name, serverPort: *number, username: *user, password: *secret, query: *sql}
    set:
      /definition/title: SAP HANA
      /definition/properties/serverPort/default: 30015
      /definition/properties/query/description: *query
      /template/from/steps/0: *parsed
      /template/beans/1/destroyMethod: close
      /template/beans/1/properties/url: 'jdbc:sap://{{serverName}}:{{serverPort}}'
      /template/beans/1/properties/driverClassName: com.sap.db.jdbc.Driver
    endpoint: *sqlEndpoint

camel-trino:
  trino-sink:
    kamelet: postgresql-sink
    tested: true
    body: row
    settings: {serverName: *name, serverPort: *number, tls: *flag, username: *user, password: *optionalSecret, query: *sql}
    # SSL=false would also turn off the TLS that the driver uses for port 443.
    setIf:
      tls: {/template/beans/1/properties/url: 'jdbc:trino://{{serverName}}:{{serverPort}}?SSL=true'}
    set:
      /definition/title: Trino
      /definition/properties/tls: {type: boolean, default: false, description: 'Connects with TLS, which a password needs. Port 443 always does.'}
      /definition/properties/serverPort/default: 8080
      /definition/properties/query/description: *query
      /template/from/steps/0: *parsed
      /template/beans/1/destroyMethod: close
      /template/beans/1/properties/url: 'jdbc:trino://{{serverName}}:{{serverPort}}'
      /template/beans/1/properties/driverClassName: io.trino.jdbc.TrinoDriver
      /template/beans/1/properties/password: '{{?password}}'
    endpoint: *sqlEndpoint

camel-fhir:
  fhir-sink:
    tested: true
    body: text
    rejects: DataFormatException|IllegalArgumentException|InvalidRequestException|UnprocessableEntityException
    settings: {serverUrl: 'https?://[\w.-]+(:\d+)?[\w./-]*', username: *optionalUser, password: *optionalSecret, accessToken: *optionalSecret}
    set:
      /definition/properties/apiName/default: create
      /definition/properties/methodName/default: resource
      # The value is sent unchanged, because the client's model would drop unknown elements and the versions of references.
      /template/from/steps/0: *parsed
    endpoint: {inBody: resourceAsString}

# Keys are required, because a client without them would use the credentials of the broker's machine.
camel-aws-dynamodb:
  aws-dynamodb-sink:
    kamelet: aws-ddb-sink
    tested: true
    body: item
    settings: {table: *name, region: *name, accessKey: *name, secretKey: *base64,
               overrideEndpoint: *flag, uriEndpointOverride: *optionalEndpoint}
    set:
      /template/from/steps/1: *parsed
    # Camel would try to create a missing table.
    endpoint: {enabledInitialDescribeTable: false}

camel-aws-eventbridge:
  aws-eventbridge-sink:
    tested: true
    body: text
    eventBus: eventbusNameOrArn
    settings: {eventbusNameOrArn: *destination, resourcesArn: *destination, eventSource: *name, detailType: *name,
               region: *name, accessKey: *name, secretKey: *base64,
               overrideEndpoint: *flag, uriEndpointOverride: *optionalEndpoint}
    set:
      # EventBridge refuses an event with the status 200, which Camel takes for success.
      /template/from/steps/4:
        filter:
          simple: '${header.CamelAwsEventbridgeFailedEntryCount} != 0'
          steps: [throwException: {exceptionType: java.io.IOException, message: 'EventBridge refused the event: ${body}'}]

camel-aws-firehose:
  aws-firehose-sink:
    kamelet: aws-kinesis-firehose-sink
    tested: true
    settings: {streamName: *name, region: *name, accessKey: *name, secretKey: *base64,
               overrideEndpoint: *flag, uriEndpointOverride: *optionalEndpoint}

camel-aws-kinesis:
  aws-kinesis-sink:
    tested: true
    idHeader: partition
    settings: {stream: *name, region: *name, accessKey: *name, secretKey: *base64,
               overrideEndpoint: *flag, uriEndpointOverride: *optionalEndpoint}

camel-aws-lambda:
  aws-lambda-sink:
    body: text
    settings: {function: *name, region: *name, accessKey: *name, secretKey: *base64,
               overrideEndpoint: *flag, uriEndpointOverride: *optionalEndpoint}
    set:
      /definition/properties/overrideEndpoint: {type: boolean, default: false, description: Connects to uriEndpointOverride.}
      /definition/properties/uriEndpointOverride: {description: The URL of another endpoint than that of the region.}
      # Lambda reports the failure of a function with the status 200, which Camel takes for success.
      /template/from/steps/1:
        filter:
          simple: '${header.CamelAwsLambdaFunctionError} != null'
          steps: [throwException: {exceptionType: java.io.IOException, message: 'The function failed: ${body}'}]
    endpoint: {operation: invokeFunction, overrideEndpoint: '{{overrideEndpoint}}', uriEndpointOverride: '{{?uriEndpointOverride}}'}

camel-aws-sqs:
  aws-sqs-sink:
    tested: true
    body: text
    settings: {queueNameOrArn: *destination, region: *name, accessKey: *name, secretKey: *base64,
               overrideEndpoint: *flag, uriEndpointOverride: *optionalEndpoint}
    # A FIFO queue needs a group. Deduplication by content would drop equal values.
    endpoint: {messageGroupIdStrategy: useConstant, messageDeduplicationIdStrategy: useExchangeId}

camel-azure-blob:
  azure-blob-sink:
    kamelet: azure-storage-blob-sink
    tested: true
    idHeader: file
    settings: {accountName: '\w+', containerName: *name, accessKey: *base64, endpoint: '(https?://[\w.-]+(:\d+)?(/\w+)?)?'}
    set:
      /definition/properties/endpoint: {description: 'The URL of the account, if that is not https://ACCOUNT.blob.core.windows.net.'}
    endpoint: {serviceClient: '#bean:azureBlobClient'}

camel-azure-eventhubs:
  azure-eventhubs-sink:
    settings: {namespaceName: *name, eventhubName: *name, sharedAccessName: *name, sharedAccessKey: *base64}

camel-google-pubsub:
  google-pubsub-sink:
    settings: {projectId: *name, destinationName: *name, serviceAccountKey: *base64}
    set:
      /definition/properties/serviceAccountKey/format: password
