// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.SchemaSubjects;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Authorization checks for Kafka requests. A denial is logged if the client named the resource.
 * {@link #seesTopic} and similar methods do not log, because they filter lists.
 */
final class Access {
    /** Kafka's name of the only cluster resource. */
    static final String CLUSTER = "kafka-cluster";

    /** The operations that Kafka defines for each resource type. */
    private static final Map<ResourceType, Set<Operation>> OPERATIONS =
            Map.of(
                    ResourceType.TOPIC,
                    EnumSet.of(
                            Operation.READ,
                            Operation.WRITE,
                            Operation.CREATE,
                            Operation.DELETE,
                            Operation.ALTER,
                            Operation.DESCRIBE,
                            Operation.DESCRIBE_CONFIGS,
                            Operation.ALTER_CONFIGS),
                    ResourceType.GROUP,
                    EnumSet.of(
                            Operation.READ,
                            Operation.DELETE,
                            Operation.DESCRIBE,
                            Operation.DESCRIBE_CONFIGS,
                            Operation.ALTER_CONFIGS),
                    ResourceType.CLUSTER,
                    EnumSet.of(
                            Operation.CREATE,
                            Operation.ALTER,
                            Operation.DESCRIBE,
                            Operation.CLUSTER_ACTION,
                            Operation.DESCRIBE_CONFIGS,
                            Operation.ALTER_CONFIGS,
                            Operation.IDEMPOTENT_WRITE));

    private Access() {}

    static boolean topic(Identity client, Operation operation, String name) {
        return check(client, operation, ResourceType.TOPIC, name);
    }

    /** Returns why a client may not name a subject in a topic's configs, or null. */
    static @Nullable String subjectDenial(
            Identity client,
            String topic,
            Map<String, String> before,
            Map<String, ? extends @Nullable String> changes) {
        String revealed = SchemaSubjects.revealedBy(topic, before, changes);
        return revealed == null || topic(client, Operation.DESCRIBE, revealed)
                ? null
                : "%s needs the right to describe the topic '%s'"
                        .formatted(SchemaSubjects.CONFIG, revealed);
    }

    /** Returns true if the operation is allowed, and logs the denial otherwise. */
    private static boolean check(
            Identity client, Operation operation, ResourceType type, String name) {
        boolean allowed = client.may(operation, type, name);
        if (!allowed) {
            client.refused(operation, type, name);
        }
        return allowed;
    }

    /**
     * Returns the error for a topic that is requested by name, or by id if the name is empty. A
     * client that is not authorized for a name does not learn whether the topic exists.
     */
    static Errors topicError(
            Identity client, Operation operation, @Nullable Topic found, String name) {
        if (found == null && name.isEmpty()) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        if (!topic(client, operation, found == null ? name : found.name())) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return found == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }

    static boolean group(Identity client, Operation operation, String id) {
        return check(client, operation, ResourceType.GROUP, id);
    }

    static boolean cluster(Identity client, Operation operation) {
        return client.may(operation, ResourceType.CLUSTER, CLUSTER);
    }

    /**
     * Like {@link #cluster}, for requests about the nodes, which all tenants share. Only the rules
     * of the default tenant can allow them.
     */
    static boolean broker(Identity client, Operation operation) {
        return client.principal().tenant().equals(TenantId.DEFAULT) && cluster(client, operation);
    }

    /**
     * Returns true if the client may describe the topic. READ, WRITE, DELETE and ALTER imply
     * DESCRIBE unless a rule denies it.
     */
    static boolean seesTopic(Identity client, String name) {
        return client.may(Operation.DESCRIBE, ResourceType.TOPIC, name);
    }

    static boolean describeTopic(Identity client, String name) {
        return check(client, Operation.DESCRIBE, ResourceType.TOPIC, name);
    }

    static boolean seesGroup(Identity client, String id) {
        return client.may(Operation.DESCRIBE, ResourceType.GROUP, id);
    }

    static boolean describeGroup(Identity client, String id) {
        return check(client, Operation.DESCRIBE, ResourceType.GROUP, id);
    }

    /** Returns true if the client may produce with the transactional id. */
    static boolean writeTransaction(Identity client, String id) {
        return check(client, Operation.WRITE, ResourceType.TRANSACTION, id);
    }

    static boolean seesTransaction(Identity client, String id) {
        return client.may(Operation.DESCRIBE, ResourceType.TRANSACTION, id);
    }

    static boolean describeTransaction(Identity client, String id) {
        return check(client, Operation.DESCRIBE, ResourceType.TRANSACTION, id);
    }

    static boolean createTopic(Identity client, String name) {
        return cluster(client, Operation.CREATE) || topic(client, Operation.CREATE, name);
    }

    /** Returns the authorized operations as a bit field of Kafka's operation codes (KIP-430). */
    static int operations(Identity client, ResourceType type, String name) {
        int bits = 0;
        for (Operation operation : OPERATIONS.getOrDefault(type, Set.of())) {
            if (client.may(operation, type, name)) {
                bits |= 1 << AclOperation.valueOf(operation.name()).code();
            }
        }
        return bits;
    }

    static int clusterOperations(Identity client) {
        return operations(client, ResourceType.CLUSTER, CLUSTER);
    }
}
