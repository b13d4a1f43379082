// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.ShareClients.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.protocol.kafka.session.Api;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.cluster.SingleNode;
import io.mortise.tests.login.QuickPasswords;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeShareGroupsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Share sessions, limits and rights, request by request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class ShareSessionsTest {
    private static final byte ACCEPT = 1;
    private static final byte RENEW = 4;
    private static final String RULES =
            """
            rules:
              - {principal: "User:*", pattern: "*"}
              - {principal: "User:*", resource: GROUP, pattern: "*"}
              - {principal: "User:*", resource: CLUSTER, pattern: "*"}
            """;

    private EmbeddedBroker broker;
    private ShareClients clients;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        String limits = "    group.share.max.size: 4\n    group.share.max.share.sessions: 4\n";
        broker =
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .config(
                                        ShareClients.CONFIG
                                                + limits
                                                + "  "
                                                + QuickPasswords.SETTING)
                                .plugins("storage-segment", "protocol-kafka", "auth-builtin")
                                .users(UsersFile.read("users.yaml", RULES)));
        clients = new ShareClients(broker.port("kafka"));
    }

    @AfterAll
    void stop() {
        clients.close();
        broker.close();
    }

    /** A connection to a group that has begun in a topic of three records. */
    private Wire connect(String name) throws Exception {
        clients.prepare(name, 1);
        clients.produce(name, 0, 3);
        clients.admin
                .alterShareGroupOffsets(name, Map.of(new TopicPartition(name, 0), 0L))
                .all()
                .get();
        return new Wire(
                name,
                clients.admin
                        .describeTopics(List.of(name))
                        .allTopicNames()
                        .get()
                        .get(name)
                        .topicId());
    }

    @Test
    void epochsFollowEachOther() throws Exception {
        try (Wire wire = connect("epochs")) {
            assertThat(wire.error(wire.fetch(1))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
            assertThat(wire.acknowledge(0, 0, 0, ACCEPT))
                    .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
            assertThat(wire.acquire(0)).isEqualTo("0-2x1");
            assertThat(wire.error(wire.fetch(2))).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
            assertThat(wire.acknowledge(1, 0, 0, ACCEPT)).isEqualTo(Errors.NONE);
            assertThat(wire.error(wire.fetch(0).setMaxRecords(0))).isEqualTo(Errors.NONE);
            assertThat(wire.acknowledge(-1, 1, 1, ACCEPT))
                    .as("a new session keeps the locks")
                    .isEqualTo(Errors.NONE);
            assertThat(wire.acknowledge(1, 2, 2, ACCEPT)).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
            assertThat(wire.acquire(0, 1)).isEqualTo("2-2x2");
        }
    }

    @Test
    void aWrongAcknowledgementSettlesNothing() throws Exception {
        try (Wire wire = connect("wrong")) {
            wire.acquire(0);
            assertThat(wire.acknowledge(1, 0, 3, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
            assertThat(wire.acknowledge(2, 0, Long.MAX_VALUE, ACCEPT))
                    .isEqualTo(Errors.INVALID_RECORD_STATE);
            assertThat(wire.acknowledge(3, Long.MIN_VALUE, 2, ACCEPT))
                    .isEqualTo(Errors.INVALID_REQUEST);
            assertThat(wire.acknowledge(4, 2, 1, ACCEPT)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(wire.acknowledge(5, 0, 2, ACCEPT, ACCEPT)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(wire.acknowledge(6, 0, 2, RENEW)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(wire.error(wire.fetch(7).setIsRenewAck(true)))
                    .isEqualTo(Errors.INVALID_REQUEST);
            assertThat(wire.error(wire.fetch(7).setMemberId(null)))
                    .isEqualTo(Errors.INVALID_REQUEST);
            assertThat(clients.standing("wrong")).containsExactly("wrong-0 at 0 lag 3");
            assertThat(wire.acknowledge(7, 1, 2, ACCEPT)).isEqualTo(Errors.NONE);
            assertThat(wire.acknowledge(8, 1, 1, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
            assertThat(clients.standing("wrong")).containsExactly("wrong-0 at 0 lag 1");
        }
    }

    @Test
    void aPartitionThatIsNamedTwiceHasAllItsAcknowledgementsSettled() throws Exception {
        try (Wire wire = connect("twice")) {
            wire.acquire(0);
            var request = wire.fetch(1).setMaxRecords(0);
            for (int offset = 0; offset < 2; offset++) {
                var range =
                        new ShareFetchRequestData.AcknowledgementBatch()
                                .setFirstOffset(offset)
                                .setLastOffset(offset)
                                .setAcknowledgeTypes(List.of(ACCEPT));
                request.topics()
                        .find(wire.topic)
                        .partitions()
                        .add(
                                new ShareFetchRequestData.FetchPartition()
                                        .setAcknowledgementBatches(List.of(range)));
            }
            assertThat(wire.partition(request).acknowledgeErrorCode()).isZero();
            assertThat(clients.standing("twice")).containsExactly("twice-0 at 2 lag 1");
        }
    }

    @Test
    void membersTogetherHaveNoMoreRecordsThanMayBeLocked() throws Exception {
        try (Wire first = connect("locks");
                Wire second = new Wire("locks", first.topic)) {
            clients.configure("locks", "share.partition.max.record.locks=100");
            clients.produce("locks", 3, 102);
            assertThat(first.acquire(0, 100)).isEqualTo("0-99x1");
            assertThat(
                            second.call(
                                            second.fetch(0).setMaxWaitMs(200),
                                            new ShareFetchResponseData())
                                    .responses())
                    .isEmpty();
            assertThat(first.acknowledge(1, 7, 7, ACCEPT)).isEqualTo(Errors.NONE);
            assertThat(second.acquire(1, 1)).isEqualTo("100-100x1");
        }
    }

    @Test
    void recordsOfAForgottenPartitionCanStillBeAcknowledged() throws Exception {
        try (Wire wire = connect("forgotten")) {
            assertThat(wire.acquire(0, 2)).isEqualTo("0-1x1");
            var forget =
                    wire.fetch(1)
                            .setForgottenTopicsData(
                                    List.of(
                                            new ShareFetchRequestData.ForgottenTopic()
                                                    .setTopicId(wire.topic)
                                                    .setPartitions(List.of(0))));
            assertThat(wire.call(forget, new ShareFetchResponseData()).responses()).isEmpty();
            assertThat(wire.acknowledge(2, 0, 1, ACCEPT)).isEqualTo(Errors.NONE);
            assertThat(clients.standing("forgotten")).containsExactly("forgotten-0 at 2 lag 1");
        }
    }

    @Test
    @SingleNode("It expects one broker or one replica")
    void aStreamsGroupIsToldWhyItsTopicIsNotCreated() throws Exception {
        try (Wire wire = connect("input")) {
            deny("TOPIC", "hidden");
            assertThat(wire.join("app", "hidden", 1).errorCode())
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(wire.join("app", "__consumer_offsets", 1).errorCode())
                    .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY.code());
            assertThat(wire.join("app", "app-changelog", 3).status())
                    .anyMatch(
                            it ->
                                    it.statusDetail()
                                            .contains(
                                                    "creation failed: app-changelog (replication"
                                                            + " factor 3"));
        }
    }

    @Test
    void sessionsAreLimitedAndEndWithTheirConnection() throws Exception {
        Wire first = connect("dropped");
        try (first) {
            first.acquire(0);
            int begun = 1;
            while (first.error(first.fetch(0).setMemberId("m" + begun).setMaxRecords(0))
                    != Errors.SHARE_SESSION_LIMIT_REACHED) {
                assertThat(++begun).isLessThanOrEqualTo(4);
            }
        }
        try (Wire second = new Wire("dropped", first.topic)) {
            assertThat(second.acquire(0)).isEqualTo("0-2x2");
        }
    }

    @Test
    void rulesHoldOnEveryRequest() throws Exception {
        var partition = new TopicPartition("secret", 0);
        try (Wire wire = connect("secret")) {
            wire.acquire(0);
            deny("TOPIC", "secret");
            assertThat(wire.acknowledge(1, 0, 0, ACCEPT))
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(wire.partition(wire.fetch(2).setMaxWaitMs(0)).errorCode())
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(clients.standing("secret")).isEmpty();
            assertThatThrownBy(
                            () ->
                                    clients.admin
                                            .alterShareGroupOffsets("other", Map.of(partition, 0L))
                                            .all()
                                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            try (var member = clients.member("secret")) {
                assertThatThrownBy(() -> poll(member, 1))
                        .isInstanceOf(TopicAuthorizationException.class);
            }
            deny("GROUP", "secret");
            assertThat(wire.error(wire.fetch(3))).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
            Admin admin = clients.admin;
            for (var call :
                    List.of(
                            admin.describeShareGroups(List.of("secret")).all(),
                            admin.describeStreamsGroups(List.of("secret")).all(),
                            admin.listShareGroupOffsets(
                                            Map.of("secret", new ListShareGroupOffsetsSpec()))
                                    .all(),
                            admin.alterShareGroupOffsets("secret", Map.of(partition, 0L)).all(),
                            admin.deleteShareGroupOffsets("secret", Set.of("secret")).all())) {
                assertThatThrownBy(call::get).hasCauseInstanceOf(GroupAuthorizationException.class);
            }
        }
    }

    @Test
    void aWaitingFetchAcquiresNothingAfterItsGroupIsDenied() throws Exception {
        try (Wire wire = connect("waiting")) {
            wire.acquire(0);
            var request = wire.fetch(1).setMinBytes(1).setMaxWaitMs(3_000);
            var all =
                    new ShareFetchRequestData.AcknowledgementBatch()
                            .setLastOffset(2)
                            .setAcknowledgeTypes(List.of(ACCEPT));
            request.topics()
                    .find(wire.topic)
                    .partitions()
                    .forEach(it -> it.setAcknowledgementBatches(List.of(all)));
            wire.send(request);
            // The acknowledgements show that the fetch has been authorized.
            Await.until(
                    "the acknowledgements",
                    () -> clients.standing("waiting").contains("waiting-0 at 3 lag 0"));

            deny("GROUP", "waiting");
            clients.produce("waiting", 3, 4);

            var topic = wire.receive(new ShareFetchResponseData()).responses().find(wire.topic);
            assertThat(topic.partitions().getFirst().acquiredRecords()).isEmpty();
        }
    }

    @Test
    void aGroupOfAnyKindIsDescribedOnlyToWhoSeesItsTopics() throws Exception {
        clients.prepare("seen", 1);
        clients.produce("seen", 0, 1);
        var config =
                clients.config(
                        "group.id",
                        "readers",
                        "group.protocol",
                        "consumer",
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false,
                        "fetch.max.wait.ms",
                        50);
        try (var member = clients.member("seen");
                var reader =
                        new KafkaConsumer<>(
                                config, new StringDeserializer(), new StringDeserializer())) {
            reader.subscribe(List.of("seen"));
            assertThat(KafkaBroker.poll(reader, 1)).hasSize(1);
            poll(member, 1);
            new Heartbeats(broker.port("kafka"), "seen").join("streams", "counters", "m");
            for (var operations : operationsOnGroups()) {
                assertThat(operations.get()).contains(AclOperation.READ, AclOperation.DELETE);
            }

            deny("TOPIC", "seen");

            for (var operations : operationsOnGroups()) {
                assertThatThrownBy(operations::get)
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
            }
        }
    }

    /** As the descriptions of a consumer group, a share group and a streams group tell them. */
    private List<KafkaFuture<Set<AclOperation>>> operationsOnGroups() {
        var consumer = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
        var share = new DescribeShareGroupsOptions().includeAuthorizedOperations(true);
        var streams = new DescribeStreamsGroupsOptions().includeAuthorizedOperations(true);
        Admin admin = clients.admin;
        return List.of(
                admin.describeConsumerGroups(List.of("readers"), consumer)
                        .all()
                        .thenApply(it -> it.get("readers").authorizedOperations()),
                admin.describeShareGroups(List.of("seen"), share)
                        .all()
                        .thenApply(it -> it.get("seen").authorizedOperations()),
                admin.describeStreamsGroups(List.of("counters"), streams)
                        .all()
                        .thenApply(it -> it.get("counters").authorizedOperations()));
    }

    private void deny(String resource, String name) {
        String rule =
                "{\"principal\": \"User:*\", \"resource\": \"%s\", \"pattern\": \"%s\", \"effect\": \"DENY\"}"
                        .formatted(resource, name);
        var request =
                new Administration.Request(
                        "POST",
                        "/api/v1/rules",
                        Map.of(),
                        "application/json",
                        rule.getBytes(UTF_8));
        var response = broker.administration().handle(request).toCompletableFuture().join();
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isLessThan(300);
    }

    /** One member on a socket of its own. */
    private final class Wire implements AutoCloseable {
        private final Socket socket = new Socket("127.0.0.1", broker.port("kafka"));
        private final String group;
        private final Uuid topic;

        Wire(String group, Uuid topic) throws IOException {
            this.group = group;
            this.topic = topic;
        }

        ShareFetchRequestData fetch(int epoch) {
            var wanted = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
            wanted.partitions().add(new ShareFetchRequestData.FetchPartition());
            var request =
                    new ShareFetchRequestData()
                            .setGroupId(group)
                            .setMemberId("m")
                            .setShareSessionEpoch(epoch)
                            .setMaxRecords(3)
                            .setMinBytes(1 << 20)
                            .setMaxWaitMs(15_000);
            request.topics().add(wanted);
            return request;
        }

        Errors error(ShareFetchRequestData request) throws IOException {
            return Errors.forCode(call(request, new ShareFetchResponseData()).errorCode());
        }

        ShareFetchResponseData.PartitionData partition(ShareFetchRequestData request)
                throws IOException {
            ShareFetchResponseData answer;
            do { // the sessions of a closed connection end a moment later
                answer = call(request, new ShareFetchResponseData());
            } while (answer.errorCode() == Errors.SHARE_SESSION_LIMIT_REACHED.code());
            return answer.responses().find(topic).partitions().getFirst();
        }

        String acquire(int epoch) throws IOException {
            return acquire(epoch, 3);
        }

        /** The one range that comes, as in {@code 0-2x1}. */
        String acquire(int epoch, int records) throws IOException {
            var ranges = partition(fetch(epoch).setMaxRecords(records)).acquiredRecords();
            assertThat(ranges).hasSize(1);
            var range = ranges.getFirst();
            return range.firstOffset() + "-" + range.lastOffset() + "x" + range.deliveryCount();
        }

        /** The request's error, else the partition's. */
        Errors acknowledge(int epoch, long first, long last, Byte... types) throws IOException {
            var range =
                    new ShareAcknowledgeRequestData.AcknowledgementBatch()
                            .setFirstOffset(first)
                            .setLastOffset(last)
                            .setAcknowledgeTypes(List.of(types));
            var settled = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topic);
            settled.partitions()
                    .add(
                            new ShareAcknowledgeRequestData.AcknowledgePartition()
                                    .setAcknowledgementBatches(List.of(range)));
            var request =
                    new ShareAcknowledgeRequestData()
                            .setGroupId(group)
                            .setMemberId("m")
                            .setShareSessionEpoch(epoch);
            request.topics().add(settled);
            var answer = call(request, new ShareAcknowledgeResponseData());
            return Errors.forCode(
                    answer.errorCode() != 0
                            ? answer.errorCode()
                            : answer.responses().find(topic).partitions().getFirst().errorCode());
        }

        /** Joins a streams group whose topology reads the topic and has one store. */
        StreamsGroupHeartbeatResponseData join(String application, String changelog, int replicas)
                throws IOException {
            var store =
                    new StreamsGroupHeartbeatRequestData.TopicInfo()
                            .setName(changelog)
                            .setReplicationFactor((short) replicas);
            var part =
                    new StreamsGroupHeartbeatRequestData.Subtopology()
                            .setSubtopologyId("0")
                            .setSourceTopics(List.of(group))
                            .setStateChangelogTopics(List.of(store));
            return call(
                    new StreamsGroupHeartbeatRequestData()
                            .setGroupId(application)
                            .setMemberId("m")
                            .setProcessId("p")
                            .setRebalanceTimeoutMs(60_000)
                            .setTopology(
                                    new StreamsGroupHeartbeatRequestData.Topology()
                                            .setSubtopologies(List.of(part)))
                            .setActiveTasks(List.of())
                            .setStandbyTasks(List.of())
                            .setWarmupTasks(List.of()),
                    new StreamsGroupHeartbeatResponseData());
        }

        <R extends ApiMessage> R call(ApiMessage request, R response) throws IOException {
            send(request);
            return receive(response);
        }

        private static short version(ApiMessage message) {
            return Api.valueOf(ApiKeys.forId(message.apiKey()).name()).maxVersion();
        }

        void send(ApiMessage request) throws IOException {
            short version = version(request);
            var header =
                    new RequestHeaderData()
                            .setRequestApiKey(request.apiKey())
                            .setRequestApiVersion(version);
            ByteBuffer head = MessageUtil.toByteBufferAccessor(header, (short) 2).buffer();
            ByteBuffer body = MessageUtil.toByteBufferAccessor(request, version).buffer();
            int size = head.remaining() + body.remaining();
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(4 + size).putInt(size).put(head).put(body).array());
        }

        <R extends ApiMessage> R receive(R response) throws IOException {
            short version = version(response);
            var in = new DataInputStream(socket.getInputStream());
            var answer = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            response.read(new ByteBufferAccessor(answer.position(5)), version); // behind the header
            return response;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
