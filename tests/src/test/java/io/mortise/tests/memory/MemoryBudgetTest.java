// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SystemProperties;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.runtime.Heap;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.Await;
import io.mortise.tests.memory.RawClients.Http;
import io.mortise.tests.memory.RawClients.Kafka;

import jakarta.jms.JMSContext;

import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.rocketmq.shaded.com.google.protobuf.ByteString;
import org.apache.rocketmq.shaded.grpc.netty.NettyChannelBuilder;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannel;
import org.apache.rocketmq.shaded.io.grpc.Metadata;
import org.apache.rocketmq.shaded.io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Each protocol under the memory budget, with a heap that is full when the test says so. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
final class MemoryBudgetTest {
    private static final int LARGE = 900_000;

    private final HttpClient client = HttpClient.newHttpClient();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    @TempDir private Path data;
    private volatile long liveBytes;
    private EmbeddedBroker broker;
    private Http http;

    @BeforeEach
    void start() throws Exception {
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-amqp",
                                "protocol-kafka",
                                "protocol-rocketmq")
                        .heap(new SimulatedHeap())
                        .start();
        http = new Http(client, broker.port("admin"), data);
        assertThat(http.createTopic("old", 1).statusCode()).isEqualTo(200);
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        client.shutdownNow();
        broker.close();
    }

    @Test
    void aFullHeapRefusesDelayedMessagesInJmsTransactions() {
        var factory =
                new JmsConnectionFactory(
                        "amqp://127.0.0.1:"
                                + broker.port("amqp")
                                + "?jms.forceSyncSend=true&jms.connectTimeout=60000");
        try (JMSContext jms = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            var queue = jms.createQueue("later");
            var delaying = jms.createProducer().setDeliveryDelay(3_600_000);
            delaying.send(queue, "accepted");
            jms.commit();

            liveBytes = 90 << 20;
            Await.until("a full heap", () -> broker.broker().memory().isFull());

            assertThatThrownBy(() -> delaying.send(queue, "refused"))
                    .hasMessageContainingAll("a delayed message", "amqp:resource-limit-exceeded");
            jms.rollback();
            jms.createProducer().send(queue, "not delayed");
            jms.commit();
        }
    }

    @Test
    void aFullHeapRefusesNewStateAndKeepsWhatExistsWorking() throws Exception {
        http.createTopic("other", 1);
        try (var kafka = new Kafka(broker.port("kafka"))) {
            Await.until(
                    "the coordinator", () -> kafka.commit("known", "old", 1, "") == Errors.NONE);
            Await.until("the coordinator", () -> kafka.initTransactions("known") == Errors.NONE);
            Await.until("the coordinator", () -> kafka.call(describe("new"), 5) == Errors.NONE);
            for (int id = 1_000_000; id < 1_000_016; id++) {
                assertThat(kafka.produce("old", id, new byte[1])).isEqualTo(Errors.NONE);
            }
            assertThat(commitRocketMq("known", "old")).isNull();

            assertThat(kafka.join("uncommitted", "first", "old")).isEqualTo(Errors.NONE);
            assertThat(kafka.joinClassic("classic", 10)).isEqualTo(Errors.MEMBER_ID_REQUIRED);

            liveBytes = 90 << 20;
            Await.until(
                    "the alarm",
                    () ->
                            broker.broker().memory().admit("a probe") != null
                                    && http.hasMemoryAlarm());

            assertThat(kafka.commit("new", "old", 1, ""))
                    .isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
            assertThat(kafka.commit("known", "other", 1, ""))
                    .isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
            assertThat(kafka.join("new", "member", "old")).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
            assertThat(kafka.joinClassic("new", 10)).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
            var share =
                    new ShareGroupHeartbeatRequestData()
                            .setGroupId("new")
                            .setMemberId("member")
                            .setSubscribedTopicNames(List.of("old"));
            assertThat(kafka.call(share, 1)).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
            assertThat(kafka.initTransactions("new")).isEqualTo(Errors.POLICY_VIOLATION);
            assertThat(kafka.produce("old", 2_000_000, new byte[1]))
                    .isEqualTo(Errors.POLICY_VIOLATION);
            assertThat(commitRocketMq("new", "old")).contains("no memory");
            assertThat(commitRocketMq("known", "other")).contains("no memory");
            assertThat(http.createTopic("new", 1).body())
                    .contains("topic 'new'", "90 MB", "80 MB", "-Xmx");
            assertThat(http.call("PUT", "/api/v1/users/ann", "{'password':'secret-enough'}").body())
                    .contains("no memory for user 'ann'");

            assertThat(kafka.commit("known", "old", 1, "")).isEqualTo(Errors.NONE);
            assertThat(kafka.join("known", "member", "old")).isEqualTo(Errors.NONE);
            assertThat(kafka.initTransactions("known")).isEqualTo(Errors.NONE);
            assertThat(kafka.produce("old", 1_000_000, new byte[1])).isEqualTo(Errors.NONE);
            assertThat(commitRocketMq("known", "old")).isNull();
            assertThat(kafka.join("uncommitted", "second", "old")).isEqualTo(Errors.NONE);
            assertThat(kafka.joinClassic("classic", 10)).isEqualTo(Errors.MEMBER_ID_REQUIRED);
            http.publish("other", 1);
            assertThat(pullAndCommit("known", "other")).isNotEmpty();
            http.publish("old", 1);
            assertThat(http.call("DELETE", "/api/v1/topics/other", "").statusCode()).isEqualTo(200);

            liveBytes = 0;
            Await.until("the alarm's end", () -> !http.hasMemoryAlarm());
            assertThat(http.createTopic("new", 1).statusCode()).isEqualTo(200);
            assertThat(kafka.commit("new", "old", 1, "")).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void largeMessagesWaitForMemoryAndSmallOnesDoNot() throws Exception {
        List<Future<?>> large = new ArrayList<>();
        try (Registration _ = broker.broker().memory().charge(1L << 40)) {
            publishers(LARGE).forEach(it -> large.add(threads.submit(it)));
            Await.until(
                    "all wait",
                    () -> http.metric("mortise_memory_transit_waiting") == large.size());
            for (Callable<?> small : publishers(10)) {
                small.call();
            }
            try (Socket stranger = RawClients.connect(broker.port("amqp-management"))) {
                assertThat(
                                RawClients.status(
                                        stranger,
                                        RawClients.MANAGEMENT_PUBLISH,
                                        "none",
                                        new byte[LARGE]))
                        .isEqualTo(401);
            }
            assertThat(large).noneMatch(Future::isDone);
        }
        for (Future<?> each : large) {
            each.get();
        }
        Await.until("an empty pool", () -> http.metric("mortise_memory_transit_bytes") == 0);

        assertSmallMessagesWaitForTheirOwnPool();
        assertPipelinedManagementRequestsAreAnsweredInOrder();
        try (var leaving = new Socket(InetAddress.getLoopbackAddress(), broker.port("kafka"))) {
            leaving.getOutputStream().write(ByteBuffer.allocate(100_000).putInt(LARGE).array());
            Await.until("a reservation", () -> http.metric("mortise_memory_transit_bytes") > 0);
        }
        Await.until("an empty pool", () -> http.metric("mortise_memory_transit_bytes") == 0);
    }

    @Test
    void requestsThatWouldInflateInMemoryAreRefused() throws Exception {
        try (var kafka = new Kafka(broker.port("kafka"))) {
            Await.until(
                    "the coordinator",
                    () -> kafka.joinClassic("group", 5 << 20) == Errors.INVALID_REQUEST);
            var flood =
                    new DescribeGroupsRequestData().setGroups(Collections.nCopies(1_010_000, ""));
            assertThatThrownBy(() -> kafka.call(flood, 5)).isInstanceOf(UncheckedIOException.class);
        }
        String values = "{\"clientID\":\"c\",\"more\":[" + "0,".repeat(600_000) + "0]}";
        assertThat(heartbeat(values)).contains("more than 500000 values");
        String subscriptions =
                IntStream.rangeClosed(0, 10_000)
                        .mapToObj(it -> "{'topic':'t" + it + "'}")
                        .collect(Collectors.joining(","));
        assertThat(
                        heartbeat(
                                "{'clientID':'c','consumerDataSet':[{'groupName':'g','subscriptionDataSet':["
                                        + subscriptions
                                        + "]}]}"))
                .contains("at most 10000 subscriptions");
        assertThat(heartbeat(producerGroups(10_000))).isNull();
        assertThat(heartbeat(producerGroups(10_001))).contains("at most 10000 groups");
    }

    @Test
    @Tag("deep")
    void clientsOfOneGrpcConnectionEndAtTheLimit() {
        assertThat(sendGrpc(1, 1_024)).isEqualTo(Code.OK);
        assertThat(sendGrpc(1, 1_025)).isEqualTo(Code.TOO_MANY_REQUESTS);
    }

    private static String producerGroups(int count) {
        return IntStream.range(0, count)
                .mapToObj(it -> "{'groupName':'g" + it + "'}")
                .collect(Collectors.joining(",", "{'clientID':'c','producerDataSet':[", "]}"));
    }

    /** Returns the messages of a RocketMQ pull that also commits an offset. */
    private byte[] pullAndCommit(String group, String topic) throws Exception {
        var fields = new HashMap<>(Map.of("consumerGroup", group, "topic", topic, "queueId", "0"));
        fields.putAll(Map.of("sysFlag", "5", "commitOffset", "0", "subscription", "*"));
        fields.putAll(Map.of("queueOffset", "0", "maxMsgNums", "1"));
        return RawClients.callRemoting(broker.port("rocketmq"), 11, fields, new byte[0]).getBody();
    }

    private void assertSmallMessagesWaitForTheirOwnPool() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        var holder =
                new MemoryBudget.Holder() {
                    @Override
                    public void granted() {}

                    @Override
                    public void stalled(Refusal refusal) {}
                };
        try (Connection amqp = factory.newConnection()) {
            Channel channel = amqp.createChannel();
            channel.confirmSelect();
            List<Future<?>> waiting = new ArrayList<>();
            try (Registration _ =
                    broker.broker().memory().reserveSmall(1L << 40, Runnable::run, holder)) {
                waiting.add(
                        threads.submit(
                                () -> {
                                    channel.basicPublish("", "q", null, new byte[120_000]);
                                    return assertThat(channel.waitForConfirms()).isTrue();
                                }));
                waiting.add(
                        threads.submit(
                                () -> {
                                    RawClients.publishMqtt(broker.port("mqtt"), "old", 120_000);
                                    return true;
                                }));
                waiting.add(
                        threads.submit(() -> assertThat(sendGrpc(120_000, 1)).isEqualTo(Code.OK)));
                Await.until("all wait", () -> http.metric("mortise_memory_transit_waiting") == 3);
                RawClients.publishMqtt(broker.port("mqtt"), "old", 8_000);
            }
            for (Future<?> each : waiting) {
                each.get();
            }
        }
    }

    private void assertPipelinedManagementRequestsAreAnsweredInOrder() throws Exception {
        var requests = new ByteArrayOutputStream();
        byte[] message = RawClients.managementMessage("q", LARGE);
        requests.write(RawClients.head("PUT /api/queues/%2F/q", RawClients.GUEST, 0));
        for (String who : List.of("none", RawClients.GUEST)) {
            requests.write(RawClients.head(RawClients.MANAGEMENT_PUBLISH, who, message.length));
            requests.write(message);
        }
        requests.write(RawClients.head("HEAD /api/queues", RawClients.GUEST, 0));
        requests.write("GET /nothing HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        try (Socket socket = RawClients.connect(broker.port("amqp-management"))) {
            requests.writeTo(socket.getOutputStream());
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .containsSubsequence(
                            "201 Created",
                            "401 Unauthorized",
                            "\"routed\":true",
                            "200 OK",
                            "\r\n\r\nHTTP/1.1 404");
        }
    }

    private String heartbeat(String json) throws Exception {
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return RawClients.callRemoting(broker.port("rocketmq"), 34, Map.of(), body).getRemark();
    }

    private static DescribeGroupsRequestData describe(String group) {
        return new DescribeGroupsRequestData().setGroups(List.of(group));
    }

    /** Returns why the commit was refused, or null. */
    private String commitRocketMq(String group, String topic) throws Exception {
        var fields =
                Map.of("consumerGroup", group, "topic", topic, "queueId", "0", "commitOffset", "0");
        return RawClients.callRemoting(broker.port("rocketmq"), 15, fields, new byte[0])
                .getRemark();
    }

    private List<Callable<?>> publishers(int bytes) {
        return List.of(
                () -> {
                    RawClients.publishMqtt(broker.port("mqtt"), "old", bytes);
                    return bytes;
                },
                () -> {
                    try (var kafka = new Kafka(broker.port("kafka"))) {
                        return assertThat(kafka.produce("old", bytes, new byte[bytes]))
                                .isEqualTo(Errors.NONE);
                    }
                },
                () -> {
                    RawClients.sendRemoting(broker.port("rocketmq"), "old", bytes);
                    return bytes;
                },
                () -> assertThat(sendGrpc(bytes, 1)).isEqualTo(Code.OK),
                () -> {
                    try (Socket socket = RawClients.connect(broker.port("amqp-management"))) {
                        return assertThat(
                                        RawClients.status(
                                                socket,
                                                RawClients.MANAGEMENT_PUBLISH,
                                                RawClients.GUEST,
                                                RawClients.managementMessage("q", bytes)))
                                .isEqualTo(200);
                    }
                },
                () -> {
                    http.publish("old", bytes);
                    return bytes;
                });
    }

    /** Sends as the last of several clients of one connection, each of which logs in first. */
    private Code sendGrpc(int bytes, int clients) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", broker.port("rocketmq-grpc"))
                        .usePlaintext()
                        .build();
        try {
            for (int i = 1; i <= clients; i++) {
                assertThat(
                                stub(channel, i)
                                        .heartbeat(HeartbeatRequest.getDefaultInstance())
                                        .hasStatus())
                        .isTrue();
            }
            var message =
                    Message.newBuilder()
                            .setTopic(Resource.newBuilder().setName("old"))
                            .setBody(ByteString.copyFrom(new byte[bytes]))
                            .setSystemProperties(SystemProperties.newBuilder().setMessageId("id"));
            return stub(channel, clients)
                    .sendMessage(SendMessageRequest.newBuilder().addMessages(message).build())
                    .getStatus()
                    .getCode();
        } finally {
            channel.shutdownNow();
        }
    }

    private static MessagingServiceGrpc.MessagingServiceBlockingStub stub(
            ManagedChannel channel, int client) {
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER),
                "client" + client);
        return MessagingServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private final class SimulatedHeap implements Heap {
        @Override
        public long capacityBytes() {
            return 100 << 20;
        }

        @Override
        public long occupiedBytes() {
            return liveBytes;
        }

        @Override
        public long liveBytes() {
            return liveBytes;
        }

        @Override
        public void collect() {}
    }
}
