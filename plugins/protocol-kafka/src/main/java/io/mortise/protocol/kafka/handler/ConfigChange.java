// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupConfigs;
import io.mortise.protocol.kafka.mapping.RefusalErrors;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.share.DeadLetterTopic;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/** Applies config changes for both AlterConfigs and IncrementalAlterConfigs. */
final class ConfigChange {
    /**
     * The maximum number of groups per request. Any group id is valid, so nothing else limits the
     * work and the response size.
     */
    private static final int MAX_GROUPS = 1_000;

    private final Services services;
    private final GroupConfigs groups;
    private final KafkaConnection connection;
    private final boolean validateOnly;
    private final Completions completions = new Completions();
    private int groupsNamed;

    ConfigChange(
            Services services,
            GroupConfigs groups,
            KafkaConnection connection,
            boolean validateOnly) {
        this.services = services;
        this.groups = groups;
        this.connection = connection;
        this.validateOnly = validateOnly;
    }

    /** Returns the error message for a resource type other than topic, group and broker. */
    static String whyNoConfigs(byte resourceType) {
        return switch (ConfigResource.Type.forId(resourceType)) {
            case BROKER_LOGGER -> "Mortise's log levels are set in conf/logging.properties";
            case CLIENT_METRICS -> "Mortise does not collect clients' metrics (KIP-714)";
            default -> "resource type " + resourceType + " is unknown";
        };
    }

    /**
     * Returns why the {@code nth} group of a request (counted from 1) is refused, or null if it is
     * valid.
     */
    static @Nullable String groupFault(String id, int nth) {
        if (nth > MAX_GROUPS) {
            return "a request may name at most " + MAX_GROUPS + " groups";
        }
        return id.isEmpty() ? "the group id must not be empty" : null;
    }

    /** Starts the change, or reports to {@code failure} why it is refused. */
    void apply(byte resourceType, String name, ConfigEdits edits, Completions.Failure failure) {
        switch (ConfigResource.Type.forId(resourceType)) {
            case TOPIC -> alterTopic(name, edits, failure);
            case GROUP -> alterGroup(name, edits, failure);
            case BROKER -> alterBroker(edits, failure);
            default -> failure.failed(Errors.INVALID_REQUEST, whyNoConfigs(resourceType));
        }
    }

    /** Runs {@code next}, on any thread, after all operations have completed or failed. */
    void then(Runnable next) {
        completions.then(next);
    }

    private void alterTopic(String name, ConfigEdits edits, Completions.Failure failure) {
        Topic topic = services.find(connection, name);
        if (!Access.topic(connection.identity(), Operation.ALTER_CONFIGS, name)) {
            failure.failed(Errors.TOPIC_AUTHORIZATION_FAILED, "not authorized to alter configs");
        } else if (topic == null) {
            failure.failed(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic '" + name + "'");
        } else if (topic.internal()) {
            failure.failed(
                    Errors.POLICY_VIOLATION, name + " is an internal topic and cannot be altered");
        } else {
            alterTopic(topic, edits, failure);
        }
    }

    private void alterTopic(Topic topic, ConfigEdits edits, Completions.Failure failure) {
        try {
            var changes = edits.changes(topic.configs().keySet(), name -> list(topic, name));
            String denial =
                    Access.subjectDenial(
                            connection.identity(), topic.name(), topic.configs(), changes);
            if (denial != null) {
                failure.failed(Errors.TOPIC_AUTHORIZATION_FAILED, denial);
                return;
            }
            completions.add(
                    validateOnly
                            ? services.topics().validateConfig(topic.id(), changes)
                            : services.topics().alterConfig(topic.id(), changes),
                    failure);
        } catch (RefusedException e) {
            failure.failed(RefusalErrors.of(e), RefusalErrors.message(e));
        }
    }

    private @Nullable String list(Topic topic, String name) {
        boolean list =
                services.topics().configKeys().stream()
                        .anyMatch(key -> key.name().equals(name) && key.type().equals("list"));
        return list ? topic.config(name) : null;
    }

    private void alterGroup(String id, ConfigEdits edits, Completions.Failure failure) {
        String fault = groupFault(id, ++groupsNamed);
        if (!Access.group(connection.identity(), Operation.ALTER_CONFIGS, id)) {
            failure.failed(Errors.GROUP_AUTHORIZATION_FAILED, "not authorized to alter configs");
        } else if (fault != null) {
            failure.failed(Errors.INVALID_REQUEST, fault);
        } else if (!edits.edits().stream().allMatch(edit -> mayApply(edit.name(), edit.value()))) {
            failure.failed(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "not authorized to write to the dead-letter topic");
        } else if (edits.edits().stream()
                        .anyMatch(edit -> DeadLetterTopic.enables(edit.name(), edit.value()))
                && !Access.cluster(connection.identity(), Operation.ALTER_CONFIGS)) {
            // Dead letters can reveal the records of any topic that the group reads.
            failure.failed(
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    "enabling dead letters needs ALTER_CONFIGS on the cluster");
        } else {
            completions.add(
                    groups.alter(
                            Services.tenant(connection),
                            id,
                            own -> edited(own, edits),
                            validateOnly),
                    failure);
        }
    }

    /** The broker writes dead letters on behalf of the user who names their topic. */
    private boolean mayApply(String config, @Nullable String value) {
        return !config.equals(DeadLetterTopic.NAME_CONFIG)
                || value == null
                || value.isBlank()
                || (Access.topic(connection.identity(), Operation.WRITE, value.trim())
                        && connection.identity().deniedKeys(Operation.WRITE, value.trim()) == null);
    }

    private static Map<String, String> edited(Map<String, String> own, ConfigEdits edits) {
        Map<String, String> edited = new HashMap<>(own);
        edits.changes(own.keySet(), _ -> null)
                .forEach((name, value) -> edited.compute(name, (_, _) -> value));
        return edited;
    }

    /**
     * Refuses all edits except deletions, because the broker has no dynamic configs. Deletions
     * succeed because Kafka's reassignment tool always deletes throttles when it finishes.
     */
    private void alterBroker(ConfigEdits edits, Completions.Failure failure) {
        if (!Access.broker(connection.identity(), Operation.ALTER_CONFIGS)) {
            failure.failed(Errors.CLUSTER_AUTHORIZATION_FAILED, "not authorized to alter configs");
            return;
        }
        edits.edits().stream()
                .filter(edit -> !edit.deletes())
                .findFirst()
                .ifPresent(
                        edit ->
                                failure.failed(
                                        Errors.INVALID_REQUEST,
                                        BrokerConfigs.whyReadOnly(services, edit.name())));
    }
}
