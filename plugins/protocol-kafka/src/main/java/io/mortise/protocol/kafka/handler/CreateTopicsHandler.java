// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.mapping.TopicIds;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.ConfigKey;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles CreateTopics. Every node stores every partition, so a lower replication factor gives the
 * number of nodes.
 */
public final class CreateTopicsHandler implements RequestHandler<CreateTopicsRequestData> {
    private static final Logger LOG = LoggerFactory.getLogger(CreateTopicsHandler.class);
    private static final String ANY_FACTOR = "accept.any.replication.factor";
    private static final int BY_DEFAULT = -1;

    private final Services services;

    public CreateTopicsHandler(Services services) {
        this.services = services;
    }

    private record Fault(Errors error, String message) {}

    @Override
    public void handle(Request<CreateTopicsRequestData> request) {
        create(request.connection(), request.message()).thenAccept(request::respond);
    }

    /**
     * Creates the requested topics that are valid and authorized. The stage completes on any
     * thread.
     */
    CompletionStage<CreateTopicsResponseData> create(
            KafkaConnection connection, CreateTopicsRequestData message) {
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        Completions completions = new Completions();
        Set<String> repeated = repeated(message);
        for (CreatableTopic asked : message.topics()) {
            CreatableTopicResult result =
                    new CreatableTopicResult().setName(asked.name()).setErrorMessage(null);
            response.topics().add(result);
            Fault fault =
                    repeated.contains(asked.name())
                            ? new Fault(
                                    Errors.INVALID_REQUEST,
                                    "the request contains the topic more than once")
                            : fault(connection.identity(), asked);
            if (fault != null) {
                fail(result, fault.error, fault.message);
            } else {
                create(connection, message.validateOnly(), asked, result, completions);
            }
        }
        CompletableFuture<CreateTopicsResponseData> done = new CompletableFuture<>();
        completions.then(() -> done.complete(response));
        return done;
    }

    private static Set<String> repeated(CreateTopicsRequestData asked) {
        Set<String> seen = new HashSet<>();
        Set<String> repeated = new HashSet<>();
        for (CreatableTopic topic : asked.topics()) {
            if (!seen.add(topic.name())) {
                repeated.add(topic.name());
            }
        }
        return repeated;
    }

    private @Nullable Fault fault(Identity client, CreatableTopic asked) {
        if (!Access.createTopic(client, asked.name())) {
            return new Fault(
                    Errors.TOPIC_AUTHORIZATION_FAILED, "not authorized to create the topic");
        }
        return asked.assignments().isEmpty() ? sizeFault(asked) : assignmentFault(asked);
    }

    private @Nullable Fault sizeFault(CreatableTopic asked) {
        int factor = asked.replicationFactor();
        if (factor < 1 && factor != BY_DEFAULT) {
            return new Fault(
                    Errors.INVALID_REPLICATION_FACTOR,
                    factor + " is not a valid replication factor");
        }
        if (factor > replicas() && !services.settings().all().flag(ANY_FACTOR)) {
            return new Fault(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "replication factor "
                            + factor
                            + (replicas() == 1
                                    ? " is not supported: a partition has one replica. Use 1 or -1,"
                                            + " or treat any factor as 1 by setting "
                                    : " is larger than the cluster of "
                                            + replicas()
                                            + " nodes. Use -1, or accept any factor by setting ")
                            + ANY_FACTOR
                            + " under plugins.protocol-kafka in mortise.yaml");
        }
        return asked.numPartitions() == BY_DEFAULT || asked.numPartitions() > 0
                ? null
                : new Fault(
                        Errors.INVALID_PARTITIONS,
                        asked.numPartitions() + " is not a valid partition count");
    }

    private int replicas() {
        return services.broker().replicas().all().size();
    }

    private @Nullable Fault assignmentFault(CreatableTopic asked) {
        if (asked.numPartitions() != BY_DEFAULT || asked.replicationFactor() != BY_DEFAULT) {
            return new Fault(
                    Errors.INVALID_REQUEST,
                    "replica assignments cannot be combined with a partition count or a "
                            + "replication factor");
        }

        Set<Integer> partitions = new HashSet<>();
        for (CreatableReplicaAssignment assignment : asked.assignments()) {
            if (!Brokers.isFullAssignment(services.broker(), assignment.brokerIds())) {
                return new Fault(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "the replica assignment "
                                + assignment.brokerIds()
                                + " is invalid: only "
                                + services.broker().replicas().all()
                                + " is possible");
            }
            partitions.add(assignment.partitionIndex());
        }
        for (int i = 0; i < asked.assignments().size(); i++) {
            if (!partitions.contains(i)) {
                return new Fault(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "partition " + i + " has no replica assignment");
            }
        }
        return null;
    }

    private void create(
            KafkaConnection connection,
            boolean validateOnly,
            CreatableTopic asked,
            CreatableTopicResult result,
            Completions completions) {
        Map<String, String> configs = new HashMap<>();
        for (var config : asked.configs()) {
            if (config.value() == null) {
                fail(
                        result,
                        Errors.INVALID_CONFIG,
                        "config " + config.name() + " must have a value");
                return;
            }
            configs.put(config.name(), config.value());
        }
        String denial =
                Access.subjectDenial(connection.identity(), asked.name(), Map.of(), configs);
        if (denial != null) {
            fail(result, Errors.TOPIC_AUTHORIZATION_FAILED, denial);
            return;
        }
        int partitions =
                asked.assignments().isEmpty() ? asked.numPartitions() : asked.assignments().size();
        TopicSpec spec =
                new TopicSpec(
                        Services.tenant(connection),
                        asked.name(),
                        partitions == BY_DEFAULT ? services.defaultPartitions() : partitions,
                        configs,
                        false);
        if (validateOnly) {
            completions.add(
                    services.topics().validate(spec),
                    (error, message) -> fail(result, error, message));
        } else {
            Identity client = connection.identity();
            completions.add(
                    services.topics().create(spec),
                    topic -> {
                        warnOfReplicas(topic, asked.replicationFactor());
                        describe(client, topic, result);
                    },
                    (error, message) -> fail(result, error, message));
        }
    }

    private void warnOfReplicas(Topic topic, int factor) {
        if (factor > replicas()) {
            LOG.warn(
                    "{} was requested with replication factor {}, but was created with {} per"
                            + " partition",
                    topic,
                    factor,
                    replicas() == 1 ? "one replica" : replicas() + " replicas");
        }
    }

    private void describe(Identity client, Topic topic, CreatableTopicResult result) {
        result.setTopicId(TopicIds.kafka(topic.id()));
        if (!client.may(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())) {
            result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            return;
        }
        result.setNumPartitions(topic.partitionCount()).setReplicationFactor((short) replicas());
        for (ConfigKey key : services.topics().configKeys()) {
            ConfigValue config = ConfigValue.ofTopic(topic, key);
            result.configs()
                    .add(
                            new CreatableTopicConfigs()
                                    .setName(key.name())
                                    .setValue(config.value())
                                    .setConfigSource(config.source()));
        }
    }

    private static void fail(CreatableTopicResult result, Errors error, String message) {
        result.setErrorCode(error.code()).setErrorMessage(message);
    }
}
