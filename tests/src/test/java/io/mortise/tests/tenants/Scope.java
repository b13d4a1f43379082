// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import org.apache.kafka.common.protocol.ApiKeys;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a route or request concerns. Every one that the broker serves must be classified here. */
enum Scope {
    /** The caller's own tenant. It is served to the tenant's administrator. */
    TENANT,
    /** The whole broker. It is refused. */
    BROKER,
    /** The whole broker, but it is a list of what the caller may see, and so is empty. */
    EMPTY_LIST;

    /** The operations of the OpenAPI document. */
    static final Map<String, Scope> HTTP =
            table(
                    """
                    GET,POST /topics; GET,PATCH,DELETE /topics/{name}; GET /topics/{name}/consumers
                    GET /topics/{name}/history; GET /topics/{name}/flow; GET /queues/{name}/history
                    GET /groups/{name}/history; GET /clients/{id}/history; GET,POST /topics/{name}/move
                    POST /topics/{name}/delete; POST /retained/delete; POST /delayed/{name}/delete
                    POST /delayed/{name}/{id}/delete; POST /sessions/{name}/delete
                    POST /groups/{name}/delete
                    GET /transactions; GET /configs; GET,POST /messages; GET,DELETE /retained
                    GET /retained/{name}; GET /delayed; GET,DELETE /delayed/{name}
                    DELETE /delayed/{name}/{id}; GET /clients; GET,DELETE /clients/{id}; GET /sessions
                    POST /sessions/delete; GET,DELETE /sessions/{name}; GET /groups
                    GET,DELETE /groups/{name}; POST /groups/{name}/reset; GET /queues; GET /queues/{name}
                    GET /queues/{name}/messages; POST /queues/{name}/replay; POST /queues/{name}/purge
                    GET /exchanges; GET /bindings; GET /policies; POST /login; POST /logout; GET /me
                    GET /users; PUT,DELETE /users/{name}; GET,POST /rules; GET /rules/check
                    DELETE /rules/{id}; GET /tenants; GET /health; GET /openapi.json
                    POST /topics/validate; POST /users/validate; POST /rules/validate
                    GET,PUT /topology/{kind}; POST /topology/{kind}/validate
                    POST /topology/{kind}/delete; POST /tenants/validate
                    GET /queues/{name}/consumers; POST /exchanges/{name}/publish
                    POST /groups/{name}/create; POST /groups/{name}/delete-offsets; GET /attention
                    POST /queues/{name}/move; POST /queues/{name}/discard
                    GET,POST /subjects; POST /subjects/validate; GET /schemas; GET /schemas/{name}
                    POST /schemas/{name}/compare
                    """,
                    """
                    GET /client-events; GET /bans; PUT,DELETE /bans/{type}/{name}; GET,POST /traces
                    GET,DELETE /traces/{id}; POST /traces/{id}/stop; POST /connectors
                    POST /connectors/validate; POST /connectors/test; POST /connectors/try
                    GET,PATCH,DELETE /connectors/{name}; POST /connectors/{name}/pause
                    POST /connectors/{name}/resume; POST /connectors/{name}/restart
                    POST /connectors/{name}/replay; POST /connectors/{name}/tasks/{task}/restart
                    POST /connectors/{name}/sync; POST /connectors/{name}/source-access
                    GET,POST /connectors/{name}/verification; POST /connectors/{name}/promote
                    POST /connectors/{name}/revert; POST /connectors/{name}/delete
                    POST /connectors/{name}/check
                    POST /connectors/{name}/positions/delete; POST /tenants/{name}/delete
                    POST /connectors/{name}/test; POST /connectors/{name}/try
                    GET,PATCH,DELETE /connectors/{name}/positions; GET /connector-plugins/{name}
                    POST /plugins; POST /plugins/verify; GET,DELETE /plugins/{id}; POST /plugins/{id}/rollback
                    POST /plugins/{id}/start; POST /plugins/{id}/stop; GET /doctor; POST /login-links
                    GET /audit; GET /cluster; DELETE /cluster/members/{id}; GET,PUT,PATCH,DELETE /tenants/{name}
                    POST /cluster/promotion; POST /queues/{name}/import; POST /schemas/import
                    GET,DELETE /cluster/groups/{id}; POST /formats/{name}/decode; POST,DELETE /profile
                    GET /statistics; GET /storage; POST /storage/{engine}/check; POST /backups
                    GET /remote; POST /remote/sync; POST /remote/check; POST /remote/rebuild
                    POST /cluster/groups/{id}/delete
                    POST /remote/preview-loss; GET,PUT,DELETE /connector-pool; GET /connector-catalog/{name}
                    POST /connector-catalog/{name}/install; POST /connector-catalog/{name}/uninstall
                    """,
                    "GET /connectors; GET /connector-plugins; GET /connector-catalog; GET"
                            + " /plugins");

    /** The routes of RabbitMQ's management API. */
    static final Map<String, Scope> RABBITMQ =
            table(
                    """
                    GET /overview; GET /version; GET /extensions; GET /whoami; GET /vhosts
                    GET /vhosts/{vhost}; GET /aliveness-test/{vhost}; GET /exchanges
                    GET /exchanges/{vhost}; GET,PUT,DELETE /exchanges/{vhost}/{name}
                    POST /exchanges/{vhost}/{name}/publish; GET /queues; GET /queues/detailed
                    GET /queues/{vhost}; GET,PUT,DELETE /queues/{vhost}/{name}
                    DELETE /queues/{vhost}/{name}/contents; POST /queues/{vhost}/{name}/get
                    POST /queues/{vhost}/{name}/actions; GET /queues/{vhost}/{name}/bindings
                    GET /bindings; GET /bindings/{vhost}; GET /exchanges/{vhost}/{name}/bindings/source
                    GET /exchanges/{vhost}/{name}/bindings/destination
                    GET,POST /bindings/{vhost}/e/{source}/{type}/{destination}
                    GET,DELETE /bindings/{vhost}/e/{source}/{type}/{destination}/{key}
                    GET /connections; GET /vhosts/{vhost}/connections
                    GET,DELETE /connections/username/{user}; GET,DELETE /connections/{name}
                    GET /connections/{name}/channels; GET /channels; GET /vhosts/{vhost}/channels
                    GET /channels/{channel}; GET /consumers; GET /consumers/{vhost}; GET /vhost-limits
                    GET /vhost-limits/{vhost}; GET /policies; GET /policies/{vhost}
                    GET,PUT,DELETE /policies/{vhost}/{name}; GET /operator-policies
                    GET /operator-policies/{vhost}; GET /operator-policies/{vhost}/{name}
                    POST /vhosts/{vhost}/start/{node}
                    """,
                    """
                    GET /nodes; GET /nodes/{name}; GET /auth; GET /auth/attempts/{node}
                    GET /auth/hash_password/{password}; GET /feature-flags
                    PUT /feature-flags/{name}/enable; GET /deprecated-features
                    GET /deprecated-features/used; GET /healthchecks/node; GET /healthchecks/node/{node}
                    GET /health/checks/alarms; GET /health/checks/local-alarms
                    GET /health/checks/port-listener/{port}
                    GET /health/checks/protocol-listener/{protocols}
                    GET /health/checks/ready-to-serve-clients; GET /health/checks/is-in-service
                    GET /health/checks/below-node-connection-limit
                    GET /health/checks/metadata-store/initialized
                    GET /health/checks/metadata-store/initialized/with-data
                    GET /health/checks/virtual-hosts; GET /health/checks/node-is-mirror-sync-critical
                    GET /health/checks/node-is-quorum-critical
                    GET /health/checks/certificate-expiration/{within}/{unit}; PUT,DELETE /vhosts/{vhost}
                    GET /users; GET /users/without-permissions; POST /users/bulk-delete
                    GET,PUT,DELETE /users/{user}; GET /users/{user}/permissions; GET /permissions
                    GET /vhosts/{vhost}/permissions; GET,PUT,DELETE /permissions/{vhost}/{user}
                    GET /topic-permissions; GET /vhosts/{vhost}/topic-permissions
                    GET /users/{user}/topic-permissions; GET,PUT,DELETE /topic-permissions/{vhost}/{user}
                    DELETE /topic-permissions/{vhost}/{user}/{exchange}
                    PUT,DELETE /vhost-limits/{vhost}/{name}; GET /user-limits; GET /user-limits/{user}
                    PUT,DELETE /user-limits/{user}/{name}; PUT,DELETE /operator-policies/{vhost}/{name}
                    GET /global-parameters; GET,PUT,DELETE /global-parameters/{name}
                    GET,PUT /cluster-name; GET,POST /definitions; GET,POST /definitions/{vhost}
                    GET /parameters; GET /parameters/{component}; GET /parameters/{component}/{vhost}
                    PUT /parameters/{component}/{vhost}/{name}; POST /rebalance/queues
                    GET /nodes/{name}/memory; GET /shovels; GET /shovels/{vhost}
                    GET /federation-links; GET /federation-links/{vhost}
                    """,
                    "");

    private static final List<Integer> ROCKETMQ_OF_TENANT =
            List.of(
                    10, 11, 12, 14, 15, 17, 18, 21, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 41, 42,
                    46, 100, 101, 102, 105, 106, 200, 201, 202, 203, 204, 206, 207, 208, 215, 216,
                    219, 222, 224, 225, 300, 304, 305, 307, 309, 310, 314, 320, 324, 325, 328, 343,
                    345, 351, 352, 361, 370, 400, 401, 200_050, 200_051, 200_053, 200_151);

    /** The broker's config, its runtime information, and its rates, as the test asks for them. */
    private static final List<Integer> ROCKETMQ_OF_BROKER = List.of(26, 28, 315);

    /** The methods of RocketMQ's gRPC service. None of them concerns the whole broker. */
    static final List<String> GRPC_OF_TENANT =
            List.of(
                    "QueryRoute",
                    "QueryAssignment",
                    "Heartbeat",
                    "Telemetry",
                    "SendMessage",
                    "EndTransaction",
                    "RecallMessage",
                    "ReceiveMessage",
                    "AckMessage",
                    "ChangeInvisibleDuration",
                    "ForwardMessageToDeadLetterQueue",
                    "PullMessage",
                    "UpdateOffset",
                    "GetOffset",
                    "QueryOffset",
                    "SyncLiteSubscription",
                    "NotifyClientTermination");

    static Scope ofRocketMq(int code) {
        if (ROCKETMQ_OF_BROKER.contains(code)) {
            return BROKER;
        } else if (ROCKETMQ_OF_TENANT.contains(code)) {
            return TENANT;
        }
        throw new AssertionError("classify RocketMQ's request " + code);
    }

    static Scope ofKafka(ApiKeys api) {
        return switch (api) {
            case DESCRIBE_LOG_DIRS, ALTER_REPLICA_LOG_DIRS, DESCRIBE_QUORUM, UPDATE_FEATURES ->
                    BROKER;
            case API_VERSIONS,
                    SASL_HANDSHAKE,
                    SASL_AUTHENTICATE,
                    DESCRIBE_CLUSTER,
                    LIST_GROUPS,
                    LIST_TRANSACTIONS,
                    PRODUCE,
                    FETCH,
                    LIST_OFFSETS,
                    METADATA,
                    OFFSET_FOR_LEADER_EPOCH,
                    DESCRIBE_TOPIC_PARTITIONS,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    FIND_COORDINATOR,
                    JOIN_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    SYNC_GROUP,
                    DESCRIBE_GROUPS,
                    DELETE_GROUPS,
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN,
                    END_TXN,
                    WRITE_TXN_MARKERS,
                    TXN_OFFSET_COMMIT,
                    DESCRIBE_PRODUCERS,
                    DESCRIBE_TRANSACTIONS,
                    SHARE_GROUP_HEARTBEAT,
                    SHARE_GROUP_DESCRIBE,
                    SHARE_FETCH,
                    SHARE_ACKNOWLEDGE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    STREAMS_GROUP_HEARTBEAT,
                    STREAMS_GROUP_DESCRIBE,
                    CREATE_TOPICS,
                    DELETE_TOPICS,
                    DELETE_RECORDS,
                    CREATE_PARTITIONS,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    LIST_CONFIG_RESOURCES,
                    ELECT_LEADERS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_ACLS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    DESCRIBE_CLIENT_QUOTAS,
                    ALTER_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ALTER_USER_SCRAM_CREDENTIALS ->
                    TENANT;
            default -> throw new AssertionError("classify Kafka's request " + api);
        };
    }

    /** Parses one list of routes for each scope, in the order of the constants. */
    private static Map<String, Scope> table(String... lists) {
        Map<String, Scope> table = new HashMap<>();
        for (int i = 0; i < lists.length; i++) {
            for (String entry : lists[i].strip().split("; |\n", -1)) {
                String[] words = entry.split(" ", -1);
                for (String method : entry.isEmpty() ? new String[0] : words[0].split(",", -1)) {
                    table.put(method + " " + words[1], values()[i]);
                }
            }
        }
        return Map.copyOf(table);
    }
}
