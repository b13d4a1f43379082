// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static io.mortise.tests.rocketmq.grpc.RawClient.message;
import static io.mortise.tests.rocketmq.grpc.RawClient.named;
import static io.mortise.tests.rocketmq.grpc.RawClient.poll;
import static io.mortise.tests.rocketmq.grpc.RawClient.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryOffsetPolicy;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.UpdateOffsetRequest;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.KafkaRead;

import org.apache.rocketmq.remoting.protocol.subscription.ExponentialRetryPolicy;
import org.apache.rocketmq.remoting.protocol.subscription.GroupRetryPolicyType;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.shaded.com.google.protobuf.ByteString;
import org.apache.rocketmq.shaded.com.google.protobuf.util.Durations;
import org.apache.rocketmq.shaded.com.google.protobuf.util.Timestamps;
import org.apache.rocketmq.shaded.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;

/** Every method of the service, its status codes, and what the usual clients never send. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class MethodsTest {
    private static final int MUTATIONS = Boolean.getBoolean("mortise.deep") ? 100_000 : 2_000;
    private static final Endpoints MAPPED =
            Endpoints.newBuilder()
                    .setScheme(AddressScheme.DOMAIN_NAME)
                    .addAddresses(Address.newBuilder().setHost("mapped.invalid").setPort(17_881))
                    .build();

    private static GrpcBroker bed;
    private static RawClient client;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        bed = GrpcBroker.start(data);
        client = connect();
    }

    @AfterAll
    static void stop() {
        bed.close();
        bed = null;
        client = null;
    }

    private static RawClient connect() {
        return bed.closing(new RawClient(bed.broker.port("rocketmq-grpc")));
    }

    @Test
    void routesNameTheAddressThatTheClientUsed() throws Exception {
        bed.topic("routed", 3, "DELAY");

        List<MessageQueue> route =
                client.stub
                        .queryRoute(
                                QueryRouteRequest.newBuilder()
                                        .setTopic(named("routed"))
                                        .setEndpoints(MAPPED)
                                        .build())
                        .getMessageQueuesList();
        var assigned =
                client.stub.queryAssignment(
                        QueryAssignmentRequest.newBuilder()
                                .setTopic(named("routed"))
                                .setGroup(named("g"))
                                .setEndpoints(MAPPED)
                                .build());

        assertThat(route).extracting(MessageQueue::getId).containsExactly(0, 1, 2);
        assertThat(route.getFirst().getBroker().getEndpoints()).isEqualTo(MAPPED);
        assertThat(route.getFirst().getPermission()).isEqualTo(Permission.READ_WRITE);
        assertThat(route.getFirst().getAcceptMessageTypesList()).containsExactly(MessageType.DELAY);
        assertThat(assigned.getAssignments(0).getMessageQueue())
                .isEqualTo(route.getFirst().toBuilder().setId(-1).build());
        assertThat(
                        client.stub
                                .queryRoute(
                                        QueryRouteRequest.newBuilder()
                                                .setTopic(named("routed"))
                                                .build())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.ILLEGAL_ACCESS_POINT);
    }

    @Test
    void refusesWrongMessagesWithTheirCodes() throws Exception {
        bed.topic("checked", 1, "NORMAL");
        var inAMonth =
                Timestamps.fromMillis(System.currentTimeMillis() + TimeUnit.DAYS.toMillis(30));

        assertThat(sent("checked", it -> it.setMessageGroup("a").setMessageType(MessageType.FIFO)))
                .isEqualTo(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
        assertThat(sent("checked", it -> it.setMessageType(MessageType.TRANSACTION)))
                .isEqualTo(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
        assertThat(sent("any", it -> it.setMessageType(MessageType.FIFO)))
                .isEqualTo(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
        assertThat(sent("any", it -> it.setMessageGroup("g".repeat(64))))
                .isEqualTo(Code.ILLEGAL_MESSAGE_GROUP);
        assertThat(sent("any", it -> it.setDeliveryTimestamp(inAMonth)))
                .isEqualTo(Code.ILLEGAL_DELIVERY_TIME);
        assertThat(sent("any", it -> it.setPriority(3))).isEqualTo(Code.NOT_IMPLEMENTED);
        assertThat(sent("checked", it -> it.setTag("a|b"))).isEqualTo(Code.ILLEGAL_MESSAGE_TAG);
        assertThat(sent("checked", it -> it.addKeys("\n"))).isEqualTo(Code.ILLEGAL_MESSAGE_KEY);
        assertThat(sent("checked", it -> it.setMessageId(""))).isEqualTo(Code.ILLEGAL_MESSAGE_ID);
        assertThat(sent(message("checked", ""))).isEqualTo(Code.MESSAGE_BODY_EMPTY);
        assertThat(sent("no.dots", _ -> {})).isEqualTo(Code.ILLEGAL_TOPIC);
        assertThat(sent(message("checked", "x").putUserProperties("TRAN_MSG", "true")))
                .isEqualTo(Code.ILLEGAL_MESSAGE_PROPERTY_KEY);
        assertThat(sent(message("checked", "x").putUserProperties("p", "v".repeat(20_000))))
                .isEqualTo(Code.MESSAGE_PROPERTIES_TOO_LARGE);
        assertThat(
                        sent(
                                message("checked", "x")
                                        .setBody(ByteString.copyFrom(new byte[(4 << 20) + 1]))))
                .isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        assertThat(sent(message("checked", "x"), message("other", "y")))
                .isEqualTo(Code.MESSAGE_CORRUPTED);
        assertThat(sent()).isEqualTo(Code.MESSAGE_CORRUPTED);
        assertThatThrownBy(() -> client.call("SendMessage", new byte[6 << 20]))
                .hasMessageContaining("RESOURCE_EXHAUSTED");
        assertThat(offset("checked", QueryOffsetPolicy.END, 0)).isZero();
    }

    private static Code sent(String topic, Consumer<SystemProperties.Builder> change) {
        Message.Builder message = message(topic, "x");
        change.accept(message.getSystemPropertiesBuilder());
        return sent(message);
    }

    private static Code sent(Message.Builder... messages) {
        return client.send(messages).getStatus().getCode();
    }

    @Test
    void takesBatchesAndWhatIsCompressed() throws Exception {
        bed.topic("packed", 1, "NORMAL");
        var packed = ByteString.newOutput();
        try (var out = new GZIPOutputStream(packed)) {
            out.write("b".getBytes(UTF_8));
        }
        Message.Builder compressed = message("packed", "b").setBody(packed.toByteString());
        compressed.getSystemPropertiesBuilder().setBodyEncoding(Encoding.GZIP);

        var answer =
                client.stub
                        .withCompression("gzip")
                        .sendMessage(
                                SendMessageRequest.newBuilder()
                                        .addMessages(message("packed", "a"))
                                        .addMessages(compressed)
                                        .build());

        assertThat(answer.getEntriesList())
                .extracting(it -> it.getMessageId() + "@" + it.getOffset())
                .containsExactly("id-a@0", "id-b@1");
        assertThat(KafkaRead.all(bed.address("kafka"), "packed"))
                .extracting(it -> it.value())
                .containsExactly("a", "b");
    }

    @Test
    void aBodyThatDeclaresGzipButIsNotArrivesUnchanged() throws Exception {
        bed.topic("declared", 1, "NORMAL");
        List<ByteString> bodies = List.of(ByteString.copyFromUtf8("plain"), truncated(gzip(1000)));
        for (ByteString body : bodies) {
            assertThat(sent(declaringGzip("declared", body))).isEqualTo(Code.OK);

            Message received = client.receive(poll("g", "declared")).getFirst();
            assertThat(received.getBody()).isEqualTo(body);
            assertThat(received.getSystemProperties().getBodyEncoding()).isEqualTo(Encoding.GZIP);
            assertThat(received.getUserPropertiesMap()).isEmpty();
        }
        assertThat(KafkaRead.all(bed.address("kafka"), "declared").getFirst().value())
                .isEqualTo("plain");
    }

    @Test
    void decompressedBytesCountTowardsTheLimitEvenIfDecompressionFails() throws Exception {
        assertThat(sent(declaringGzip("inflated", gzip(4 << 20)))).isEqualTo(Code.OK);
        assertThat(sent(declaringGzip("inflated", gzip((4 << 20) + 1))))
                .isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        Message.Builder broken = declaringGzip("inflated", truncated(gzip(3 << 20)));
        assertThat(sent(broken, broken)).isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
    }

    private static Message.Builder declaringGzip(String topic, ByteString body) {
        Message.Builder message = message(topic, "x").setBody(body);
        message.getSystemPropertiesBuilder().setBodyEncoding(Encoding.GZIP);
        return message;
    }

    private static ByteString gzip(int zeros) throws Exception {
        var packed = ByteString.newOutput();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(new byte[zeros]);
        }
        return packed.toByteString();
    }

    private static ByteString truncated(ByteString bytes) {
        return bytes.substring(0, bytes.size() - 1);
    }

    @Test
    void refusesWrongPollsAndHandlesWithTheirCodes() throws Exception {
        bed.topic("polled", 1, "NORMAL");
        var broken = FilterExpression.newBuilder().setType(FilterType.SQL).setExpression("a >");

        assertThat(client.code(poll("g", "polled").setLongPollingTimeout(Durations.ZERO)))
                .isEqualTo(Code.MESSAGE_NOT_FOUND);
        assertThat(client.code(poll("g", "absent"))).isEqualTo(Code.TOPIC_NOT_FOUND);
        assertThat(client.code(poll("no group", "polled"))).isEqualTo(Code.ILLEGAL_CONSUMER_GROUP);
        assertThat(client.code(poll("g", "polled").setFilterExpression(broken)))
                .isEqualTo(Code.ILLEGAL_FILTER_EXPRESSION);
        assertThat(client.code(poll("g", "polled").setInvisibleDuration(Durations.fromHours(13))))
                .isEqualTo(Code.ILLEGAL_INVISIBLE_TIME);
        assertThat(
                        client.code(
                                poll("g", "polled")
                                        .setLongPollingTimeout(Durations.fromSeconds(-1))))
                .isEqualTo(Code.ILLEGAL_POLLING_TIME);

        client.send(message("polled", "x"));
        String handle = handle(client.receive(poll("g", "polled")).getFirst());
        assertThat(client.acknowledge("other", "polled", handle).getStatus().getCode())
                .isEqualTo(Code.INVALID_RECEIPT_HANDLE);
        AckMessageResponse mixed = client.acknowledge("g", "polled", "nonsense", handle);
        assertThat(mixed.getStatus().getCode()).isEqualTo(Code.MULTIPLE_RESULTS);
        assertThat(mixed.getEntriesList())
                .extracting(it -> it.getStatus().getCode())
                .containsExactly(Code.INVALID_RECEIPT_HANDLE, Code.OK);
        assertThat(
                        client.stub
                                .endTransaction(
                                        EndTransactionRequest.newBuilder()
                                                .setTopic(named("polled"))
                                                .setTransactionId("x")
                                                .build())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.INVALID_TRANSACTION_ID);
    }

    private static String handle(Message message) {
        return message.getSystemProperties().getReceiptHandle();
    }

    private static List<String> bodies(List<Message> messages) {
        return messages.stream().map(it -> it.getBody().toStringUtf8()).toList();
    }

    private static ReceiveMessageRequest.Builder briefly(String group, String topic) {
        return poll(group, topic).setLongPollingTimeout(Durations.ZERO);
    }

    @Test
    void theFirstHandleStaysGoodOnAnyConnectionWhenTheInvisibleTimeIsChanged() {
        client.send(message("renewed", "x"));
        String first = handle(client.receive(poll("g", "renewed")).getFirst());
        var change =
                ChangeInvisibleDurationRequest.newBuilder()
                        .setGroup(named("g"))
                        .setTopic(named("renewed"))
                        .setReceiptHandle(first)
                        .setInvisibleDuration(Durations.fromMinutes(5));

        assertThat(connect().stub.changeInvisibleDuration(change.build()).getStatus().getCode())
                .isEqualTo(Code.OK);
        assertThat(connect().acknowledge("g", "renewed", first).getStatus().getCode())
                .isEqualTo(Code.OK);

        assertThat(client.stub.changeInvisibleDuration(change.build()).getStatus().getCode())
                .isEqualTo(Code.INVALID_RECEIPT_HANDLE);
    }

    @Test
    void whatAPushConsumerHoldsComesBackWhenItLeavesOrMissedTheAnswer() {
        client.send(message("held", "x"));
        var renewing =
                poll("g", "held").setAutoRenew(true).clearInvisibleDuration().setAttemptId("first");
        RawClient broken = connect();
        RawClient polite = connect();

        assertThat(broken.receive(renewing)).hasSize(1);
        assertThat(client.receive(briefly("g", "held"))).isEmpty();
        assertThat(broken.receive(renewing)).as("the same attempt again").hasSize(1);
        assertThat(broken.receive(briefly("g", "held").setAutoRenew(true).setAttemptId("second")))
                .as("another attempt")
                .isEmpty();
        broken.close();
        assertThat(polite.receive(renewing)).hasSize(1);
        assertThat(
                        polite.stub
                                .notifyClientTermination(
                                        NotifyClientTerminationRequest.getDefaultInstance())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.OK);

        assertThat(
                        client.receive(poll("g", "held"))
                                .getFirst()
                                .getSystemProperties()
                                .getDeliveryAttempt())
                .isEqualTo(4);
    }

    @Test
    @Tag("deep")
    void aPushConsumersLeaseIsRenewedBeyondItsFirstMinute() {
        client.send(message("slow", "x"));
        String handle = handle(connect().receive(poll("g", "slow").setAutoRenew(true)).getFirst());
        for (int i = 0; i < 3; i++) {
            assertThat(client.receive(poll("g", "slow"))).isEmpty(); // each waits for 30 s
        }
        assertThat(client.acknowledge("g", "slow", handle).getStatus().getCode())
                .isEqualTo(Code.OK);
    }

    @Test
    void aRepeatedPollOfAFifoGroupIsNoNewAttempt() throws Exception {
        bed.group("once", true, 0);
        client.send(message("repeated", "x"));
        var request = poll("once", "repeated").setAutoRenew(true).setAttemptId("same");
        for (int i = 0; i < 2; i++) {
            assertThat(bodies(client.receive(request))).containsExactly("x");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepeatedPollOfAFifoGroupGetsTheSameMessages(boolean autoRenew) throws Exception {
        String name = "same-" + autoRenew;
        bed.topic(name, 1, "NORMAL");
        bed.group(name, true, 16);
        client.send(message(name, "first"));
        var request = poll(name, name).setBatchSize(9).setAutoRenew(autoRenew).setAttemptId("same");
        assertThat(bodies(client.receive(request))).containsExactly("first");
        client.send(message(name, "second"));

        List<Message> again = connect().receive(request);

        assertThat(bodies(again)).containsExactly("first");
        assertThat(again.getFirst().getSystemProperties().getDeliveryAttempt()).isOne();
        assertThat(client.acknowledge(name, name, handle(again.getFirst())).getStatus().getCode())
                .isEqualTo(Code.OK);
        assertThat(bodies(client.receive(request))).containsExactly("second");
    }

    @Test
    void aMessageGroupWaitsForItsOwnMessagesOnly() throws Exception {
        bed.topic("accounts", 1, "FIFO");
        bed.group("tellers", false, 16);
        for (String text : List.of("a0", "a1", "a2", "b1")) {
            Message.Builder message = message("accounts", text);
            message.getSystemPropertiesBuilder().setMessageGroup(text.substring(0, 1));
            client.send(message);
        }
        client.acknowledge(
                "tellers",
                "accounts",
                handle(client.receive(poll("tellers", "accounts")).getFirst()));
        bed.group("tellers", true, 16); // and goes on where it was

        List<Message> first = client.receive(poll("tellers", "accounts"));
        assertThat(bodies(first)).containsExactly("a1");
        assertThat(bodies(client.receive(poll("tellers", "accounts").setBatchSize(9))))
                .containsExactly("b1");
        assertThat(client.receive(briefly("tellers", "accounts"))).isEmpty();
        client.acknowledge("tellers", "accounts", handle(first.getFirst()));
        assertThat(bodies(client.receive(poll("tellers", "accounts")))).containsExactly("a2");
    }

    @Test
    void mqadminResetsAndDeletesWhatAGroupHasPopped() throws Exception {
        bed.topic("replayed", 1, "NORMAL");
        bed.group("replaying", false, 16);
        client.send(message("replayed", "x"));
        client.acknowledge(
                "replaying",
                "replayed",
                handle(client.receive(poll("replaying", "replayed")).getFirst()));

        bed.admin().resetOffsetByTimestamp("replayed", "replaying", 0, true);
        client.acknowledge(
                "replaying",
                "replayed",
                handle(client.receive(poll("replaying", "replayed")).getFirst()));
        assertThat(client.receive(briefly("replaying", "replayed"))).isEmpty();

        bed.admin().deleteSubscriptionGroup(bed.address("rocketmq"), "replaying", true);
        assertThat(bodies(client.receive(poll("replaying", "replayed")))).containsExactly("x");
    }

    @Test
    void pullsByOffsetAndKeepsOffsets() throws Exception {
        bed.topic("pulled", 1, "NORMAL");
        client.send(message("pulled", "a"), message("pulled", "b"), message("pulled", "c"));
        var pull =
                PullMessageRequest.newBuilder()
                        .setGroup(named("pullers"))
                        .setMessageQueue(queue("pulled"))
                        .setBatchSize(1)
                        .setLongPollingTimeout(Durations.fromSeconds(30));
        var get =
                GetOffsetRequest.newBuilder()
                        .setGroup(named("pullers"))
                        .setMessageQueue(queue("pulled"))
                        .build();

        assertThat(pulled(client.stub.pullMessage(pull.setOffset(1).build())))
                .containsExactly("OK", "b", "2");
        assertThat(pulled(client.stub.pullMessage(pull.setOffset(9).build())))
                .containsExactly("ILLEGAL_OFFSET");
        var waiting = client.stub.pullMessage(pull.setOffset(3).build());
        client.send(message("pulled", "d"));
        assertThat(pulled(waiting)).containsExactly("OK", "d", "4");

        assertThat(client.stub.getOffset(get).getStatus().getCode())
                .isEqualTo(Code.OFFSET_NOT_FOUND);
        assertThat(
                        client.stub
                                .updateOffset(
                                        UpdateOffsetRequest.newBuilder()
                                                .setGroup(named("pullers"))
                                                .setMessageQueue(queue("pulled"))
                                                .setOffset(2)
                                                .build())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.OK);
        assertThat(client.stub.getOffset(get).getOffset()).isEqualTo(2);
        assertThat(bodies(client.receive(poll("pullers", "pulled"))))
                .as("POP goes on there")
                .containsExactly("c");
        assertThat(offset("pulled", QueryOffsetPolicy.BEGINNING, 0)).isZero();
        assertThat(offset("pulled", QueryOffsetPolicy.END, 0)).isEqualTo(4);
        assertThat(offset("pulled", QueryOffsetPolicy.TIMESTAMP, 1)).isZero();
        assertThat(
                        offset(
                                "pulled",
                                QueryOffsetPolicy.TIMESTAMP,
                                System.currentTimeMillis() + 60_000))
                .isEqualTo(4);
    }

    private static List<String> pulled(Iterator<PullMessageResponse> parts) {
        List<String> all = new ArrayList<>();
        parts.forEachRemaining(
                part ->
                        all.add(
                                part.hasStatus()
                                        ? part.getStatus().getCode().name()
                                        : part.hasMessage()
                                                ? part.getMessage().getBody().toStringUtf8()
                                                : "" + part.getNextOffset()));
        return all;
    }

    private static long offset(String topic, QueryOffsetPolicy policy, long millis) {
        var answer =
                client.stub.queryOffset(
                        QueryOffsetRequest.newBuilder()
                                .setMessageQueue(queue(topic))
                                .setQueryOffsetPolicy(policy)
                                .setTimestamp(Timestamps.fromMillis(millis))
                                .build());
        assertThat(answer.getStatus().getCode()).isEqualTo(Code.OK);
        return answer.getOffset();
    }

    /** As the clients for Python and Go spell it. */
    @ParameterizedTest
    @ValueSource(strings = {"", "//Rocketmq"})
    void aSignatureWithoutAnAccessKeyIsNone(String credential) {
        String header =
                "MQv2-HMAC-SHA1 Credential=%s, SignedHeaders=x-mq-date-time, Signature=%s"
                        .formatted(credential, "0".repeat(40));
        try (var keyless =
                new RawClient(bed.broker.port("rocketmq-grpc"), "authorization", header)) {
            assertThat(keyless.send(message("keyless", "x")).getStatus().getCode())
                    .isEqualTo(Code.OK);
        }
    }

    @Test
    void aConsumerIsListedFromItsHeartbeatUntilItsConnectionEnds() throws Exception {
        RawClient consumer = connect();
        consumer.stub.heartbeat(
                HeartbeatRequest.newBuilder()
                        .setGroup(named("beating"))
                        .setClientType(ClientType.PUSH_CONSUMER)
                        .build());
        var admin = bed.admin();
        assertThat(
                        admin.examineConsumerConnectionInfo("beating", bed.brokerAddress)
                                .getConnectionSet())
                .hasSize(1);

        consumer.close();

        Await.until(
                "it is gone",
                () ->
                        catchThrowable(
                                        () ->
                                                admin.examineConsumerConnectionInfo(
                                                        "beating", bed.brokerAddress))
                                != null);
    }

    /** Opens the stream; {@code answers} gets its commands, and then its failure or "end". */
    private static StreamObserver<TelemetryCommand> telemetry(
            RawClient from, Queue<Object> answers) {
        return MessagingServiceGrpc.newStub(from.stub.getChannel())
                .telemetry(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(TelemetryCommand answer) {
                                answers.add(answer);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                answers.add(failure);
                            }

                            @Override
                            public void onCompleted() {
                                answers.add("end");
                            }
                        });
    }

    @Test
    void aPushConsumerIsToldItsGroupsExponentialWaits() throws Exception {
        var group = new SubscriptionGroupConfig();
        group.setGroupName("doubling");
        group.getGroupRetryPolicy().setType(GroupRetryPolicyType.EXPONENTIAL);
        group.getGroupRetryPolicy()
                .setExponentialRetryPolicy(new ExponentialRetryPolicy(100, 1000, 3));
        bed.admin().createAndUpdateSubscriptionGroupConfig(bed.brokerAddress, group);
        var said = TelemetryCommand.newBuilder();
        said.getSettingsBuilder()
                .setClientType(ClientType.PUSH_CONSUMER)
                .getSubscriptionBuilder()
                .setGroup(named("doubling"));
        var answers = new LinkedBlockingQueue<Object>();

        telemetry(connect(), answers).onNext(said.build());

        var told = ((TelemetryCommand) answers.take()).getSettings().getBackoffPolicy();
        assertThat(told.getCustomizedBackoff().getNextList())
                .extracting(Durations::toMillis)
                .startsWith(100L, 300L, 900L, 1000L)
                .endsWith(1000L);
    }

    @Test
    void aGoodbyeLeavesTheTelemetryStreamToTheClient() throws Exception {
        RawClient leaving = connect();
        var answers = new LinkedBlockingQueue<Object>();
        StreamObserver<TelemetryCommand> commands = telemetry(leaving, answers);
        var settings = TelemetryCommand.newBuilder();
        settings.getSettingsBuilder().setClientType(ClientType.PRODUCER);
        commands.onNext(settings.build());
        assertThat(((TelemetryCommand) answers.take()).hasSettings()).isTrue();

        assertThat(
                        leaving.stub
                                .notifyClientTermination(
                                        NotifyClientTerminationRequest.getDefaultInstance())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.OK);

        commands.onNext(settings.build());
        assertThat(((TelemetryCommand) answers.take()).hasSettings()).isTrue();
        commands.onCompleted();
        assertThat(answers.take()).isEqualTo("end");
    }

    @Test
    void saysWhatItDoesNotHave() {
        var heartbeat =
                HeartbeatRequest.newBuilder()
                        .setGroup(named("g"))
                        .setClientType(ClientType.SIMPLE_CONSUMER);

        assertThat(client.stub.heartbeat(heartbeat.build()).getStatus().getCode())
                .isEqualTo(Code.OK);
        assertThat(
                        MessagingServiceGrpc.newBlockingStub(client.channel)
                                .heartbeat(heartbeat.build())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.CLIENT_ID_REQUIRED);
        assertThat(
                        client.stub
                                .heartbeat(
                                        heartbeat
                                                .setClientType(ClientType.LITE_PUSH_CONSUMER)
                                                .build())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.NOT_IMPLEMENTED);
        assertThat(
                        client.stub
                                .syncLiteSubscription(
                                        SyncLiteSubscriptionRequest.getDefaultInstance())
                                .getStatus()
                                .getCode())
                .isEqualTo(Code.NOT_IMPLEMENTED);
        assertThatThrownBy(() -> client.call("Nothing", new byte[0]))
                .hasMessageContaining("UNIMPLEMENTED");
    }

    @Test
    void answersEveryMutatedRequestWithoutAFaultOfItsOwn() throws Exception {
        bed.topic("mutated", 1, "MIXED");
        Message.Builder message = message("mutated", "x").putUserProperties("a", "b");
        message.getSystemPropertiesBuilder()
                .setTag("t")
                .addKeys("k")
                .setBornTimestamp(Timestamps.fromMillis(1))
                .setDeliveryTimestamp(Timestamps.fromMillis(2));
        List<Map.Entry<String, byte[]>> good =
                List.of(
                        Map.entry(
                                "SendMessage",
                                SendMessageRequest.newBuilder()
                                        .addMessages(message)
                                        .build()
                                        .toByteArray()),
                        Map.entry(
                                "AckMessage",
                                AckMessageRequest.newBuilder()
                                        .setGroup(named("g"))
                                        .setTopic(named("mutated"))
                                        .addEntries(
                                                AckMessageEntry.newBuilder()
                                                        .setReceiptHandle("0 1 2 3"))
                                        .build()
                                        .toByteArray()),
                        Map.entry(
                                "UpdateOffset",
                                UpdateOffsetRequest.newBuilder()
                                        .setGroup(named("g"))
                                        .setMessageQueue(queue("mutated"))
                                        .setOffset(1)
                                        .build()
                                        .toByteArray()),
                        Map.entry(
                                "QueryOffset",
                                QueryOffsetRequest.newBuilder()
                                        .setMessageQueue(queue("mutated"))
                                        .setQueryOffsetPolicy(QueryOffsetPolicy.TIMESTAMP)
                                        .setTimestamp(Timestamps.fromMillis(5))
                                        .build()
                                        .toByteArray()),
                        Map.entry(
                                "RecallMessage",
                                RecallMessageRequest.newBuilder()
                                        .setTopic(named("mutated"))
                                        .setRecallHandle("djEgYSBiIDEgYyAy")
                                        .build()
                                        .toByteArray()));
        var random = new Random(16);
        for (int i = 0; i < MUTATIONS; i++) {
            var request = good.get(i % good.size());
            byte[] bytes = request.getValue().clone();
            int at = random.nextInt(bytes.length);
            // Another letter in a name would only make one more topic or group.
            bytes[at] =
                    (byte)
                            (Character.isLetter(bytes[at])
                                    ? random.nextInt(32)
                                    : random.nextInt(256));
            bytes =
                    random.nextInt(8) == 0
                            ? Arrays.copyOf(bytes, random.nextInt(bytes.length))
                            : bytes;

            Status status =
                    HeartbeatResponse.parseFrom(client.call(request.getKey(), bytes).getFirst())
                            .getStatus();

            assertThat(status.getCode())
                    .as(
                            "%s %s: %s",
                            request.getKey(), HexFormat.of().formatHex(bytes), status.getMessage())
                    .isNotEqualTo(Code.INTERNAL_SERVER_ERROR);
        }
    }

    @Test
    void closesAConnectionThatSpeaksSomethingElse() throws Exception {
        for (String bytes :
                List.of(
                        "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
                        "\026\003\001\000\004junk",
                        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nno frame at all")) {
            try (var socket =
                    new Socket(
                            InetAddress.getLoopbackAddress(), bed.broker.port("rocketmq-grpc"))) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream().write(bytes.getBytes(UTF_8));
                assertThat(socket.getInputStream().readAllBytes().length).isLessThan(1000);
            }
        }
    }
}
