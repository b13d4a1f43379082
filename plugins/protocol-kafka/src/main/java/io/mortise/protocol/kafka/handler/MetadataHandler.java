// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.mapping.RefusalErrors;
import io.mortise.protocol.kafka.mapping.TopicIds;
import io.mortise.protocol.kafka.mapping.TopicNames;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.security.ResourceType;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Handles Metadata, which returns nodes and topics. A missing topic is created if the request
 * allows it. The response waits briefly for that, because librdkafka would retry only after a
 * second, and otherwise has LEADER_NOT_AVAILABLE.
 */
public final class MetadataHandler implements RequestHandler<MetadataRequestData> {
    private static final short EXPLICIT_AUTO_CREATE = 4;
    private static final short NULL_IS_ALL = 1;
    private static final short NULL_NAMES = 12;

    private static final long CREATION_WAIT_MILLIS = 500;
    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Logger LOG = LoggerFactory.getLogger(MetadataHandler.class);

    private final Services services;
    private final AtomicLong warnedNanos;

    /**
     * The error of the last failed automatic creation of each topic. It is returned once, in the
     * next response for that topic.
     */
    private final Map<String, Errors> failedCreations = new ConcurrentHashMap<>();

    public MetadataHandler(Services services) {
        this.services = services;
        this.warnedNanos = new AtomicLong(services.clock().nanoTime() - WARNING_PAUSE_NANOS);
    }

    @Override
    public void handle(Request<MetadataRequestData> request) {
        List<CompletableFuture<?>> creations = new ArrayList<>(0);
        MetadataResponseData response =
                response(request, name -> creations.add(create(request.connection(), name)));
        if (creations.isEmpty()) {
            request.respond(response);
            return;
        }
        request.continueAfter(
                CompletableFuture.allOf(creations.toArray(CompletableFuture[]::new)),
                CREATION_WAIT_MILLIS,
                () -> request.respond(response(request, _ -> {})));
    }

    /**
     * Describes the nodes and the requested topics as they are now.
     *
     * @param creator receives the name of each missing topic that the request may create
     */
    private MetadataResponseData response(
            Request<MetadataRequestData> request, Consumer<String> creator) {
        KafkaConnection connection = request.connection();
        var cluster = AdvertisedCluster.of(connection, services.broker());
        MetadataResponseData response =
                new MetadataResponseData()
                        .setClusterId(services.broker().clusterId())
                        .setControllerId(cluster.controller().id());
        for (Broker.Node node : nodes(request, cluster)) {
            Broker.Endpoint endpoint = Brokers.endpoint(connection, node);
            response.brokers()
                    .add(
                            new MetadataResponseBroker()
                                    .setNodeId(node.id())
                                    .setHost(endpoint.host())
                                    .setPort(endpoint.port()));
        }
        addTopics(request, cluster, response, creator);
        if (request.message().includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(
                    Access.clusterOperations(connection.identity()));
        }
        return response;
    }

    /**
     * Returns the nodes to advertise. Producers and consumers learn all live ones, so that they
     * find the next active node. A member answers a request for no topics with only the controller,
     * because the admin client sends ListGroups and ListTransactions to every node of that
     * response, and fails if one of them is down. Broker nodes are listed only while they are up,
     * and each may be named as a coordinator, which librdkafka looks up in such a response.
     */
    private static List<Broker.Node> nodes(
            Request<MetadataRequestData> request, AdvertisedCluster cluster) {
        List<MetadataRequestTopic> asked = request.message().topics();
        boolean noTopics = request.version() >= NULL_IS_ALL && asked != null && asked.isEmpty();
        return noTopics && !cluster.spread() ? List.of(cluster.controller()) : cluster.liveNodes();
    }

    private void addTopics(
            Request<MetadataRequestData> request,
            AdvertisedCluster cluster,
            MetadataResponseData response,
            Consumer<String> creator) {
        List<MetadataRequestTopic> asked = request.message().topics();
        boolean all = asked == null || (request.version() < NULL_IS_ALL && asked.isEmpty());
        if (!all) {
            for (MetadataRequestTopic topic : asked) {
                response.topics().add(one(request, cluster, topic, creator));
            }
            return;
        }
        Identity client = request.connection().identity();
        for (Topic topic : services.topics().all(client.principal().tenant())) {
            if (Services.visible(topic) && Access.seesTopic(client, topic.name())) {
                response.topics().add(describe(request, cluster, topic));
            }
        }
    }

    /**
     * Describes one topic, identified by id or by name. If an id is given, the name is null or
     * empty.
     */
    private MetadataResponseTopic one(
            Request<MetadataRequestData> request,
            AdvertisedCluster cluster,
            MetadataRequestTopic asked,
            Consumer<String> creator) {
        @Nullable String name = asked.topicId().equals(Uuid.ZERO_UUID) ? asked.name() : null;
        Topic topic =
                name == null
                        ? services.find(request.connection(), asked.topicId())
                        : services.find(request.connection(), name);
        if (topic != null) {
            return Access.describeTopic(request.connection().identity(), topic.name())
                    ? describe(request, cluster, topic)
                    : failed(request, asked, unauthorized(name));
        }
        Errors error = name == null ? Errors.UNKNOWN_TOPIC_ID : missing(request, name, creator);
        return failed(request, asked, error);
    }

    private static Errors unauthorized(@Nullable String name) {
        return name == null ? Errors.UNKNOWN_TOPIC_ID : Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    private static MetadataResponseTopic failed(
            Request<MetadataRequestData> request, MetadataRequestTopic asked, Errors error) {
        boolean nameless = asked.name() == null && request.version() < NULL_NAMES;
        return new MetadataResponseTopic()
                .setName(nameless ? "" : asked.name())
                .setTopicId(asked.topicId())
                .setErrorCode(error.code());
    }

    private Errors missing(
            Request<MetadataRequestData> request, String name, Consumer<String> creator) {
        Identity client = request.connection().identity();
        if (!TopicNames.legal(name)) {
            return Errors.INVALID_TOPIC_EXCEPTION;
        }
        if (!Access.describeTopic(client, name)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        boolean wanted =
                services.settings().autoCreateTopics()
                        && (request.version() < EXPLICIT_AUTO_CREATE
                                || request.message().allowAutoTopicCreation());
        if (!wanted) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (!Access.createTopic(client, name)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        Errors earlier = failedCreations.remove(key(request.connection(), name));
        if (earlier != null) {
            return earlier;
        }
        creator.accept(name);
        return Errors.LEADER_NOT_AVAILABLE;
    }

    private static String key(KafkaConnection connection, String name) {
        return Services.tenant(connection) + "/" + name;
    }

    /** Creates a topic. The future completes when its partitions are open, or fails. */
    private CompletableFuture<?> create(KafkaConnection connection, String name) {
        String key = key(connection, name);
        var spec =
                new TopicSpec(
                        Services.tenant(connection),
                        name,
                        services.defaultPartitions(),
                        Map.of(),
                        false);
        return services.topics()
                .createAutomatically(spec)
                .whenComplete(
                        (_, thrown) -> {
                            if (thrown != null) {
                                failed(key, thrown);
                            }
                        })
                .thenCompose(Topic::opened)
                .toCompletableFuture();
    }

    /**
     * Records a failed creation. The response can carry only an error code, so the violated rule or
     * limit is logged.
     */
    private void failed(String key, Throwable thrown) {
        Errors error = creationError(thrown);
        if (failedCreations.size() < 1000) {
            failedCreations.put(key, error);
        }
        long now = services.clock().nanoTime();
        long last = warnedNanos.get();
        if (error == Errors.POLICY_VIOLATION
                && now - last >= WARNING_PAUSE_NANOS
                && warnedNanos.compareAndSet(last, now)) {
            LOG.warn("{}", RefusalErrors.message(thrown));
        }
    }

    private static Errors creationError(Throwable thrown) {
        Errors error = RefusalErrors.of(thrown);
        return error == Errors.NOT_CONTROLLER ? Errors.LEADER_NOT_AVAILABLE : error;
    }

    private MetadataResponseTopic describe(
            Request<MetadataRequestData> request, AdvertisedCluster cluster, Topic topic) {
        MetadataResponseTopic answer =
                new MetadataResponseTopic()
                        .setName(topic.name())
                        .setTopicId(TopicIds.kafka(topic.id()))
                        .setIsInternal(topic.internal());
        for (int i = 0; i < topic.partitionCount(); i++) {
            answer.partitions().add(describe(cluster, topic.partition(i), i));
        }
        if (request.message().includeTopicAuthorizedOperations()) {
            answer.setTopicAuthorizedOperations(
                    Access.operations(
                            request.connection().identity(), ResourceType.TOPIC, topic.name()));
        }
        return answer;
    }

    private MetadataResponsePartition describe(
            AdvertisedCluster cluster, @Nullable Partition partition, int index) {
        MetadataResponsePartition answer = new MetadataResponsePartition().setPartitionIndex(index);
        if (partition == null) {
            return answer.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()).setLeaderId(-1);
        }
        AdvertisedCluster.Assignment assigned = cluster.assignment(partition);
        return answer.setLeaderId(assigned.leader())
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicaNodes(assigned.replicas())
                .setIsrNodes(assigned.inSync());
    }
}
