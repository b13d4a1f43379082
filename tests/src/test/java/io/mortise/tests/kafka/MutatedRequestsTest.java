// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.cluster.SingleNode;
import io.mortise.tests.mqtt.LeakWatch;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/**
 * {@link MutatedRequests} of every API and version that a whole broker advertises. Each is answered
 * with what its schema says or ends its connection; no exception escapes, no buffer is lost, and a
 * producer and a group beside them are served throughout.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("system")
class MutatedRequestsTest {
    private static final long SEED = Seeds.choose(MutatedRequestsTest.class, 20261225);
    private static final int REQUESTS = Boolean.getBoolean("mortise.deep") ? 100_000 : 5_000;
    private static final int BETWEEN_LOOKS = 200;
    private static final int PATIENCE_MILLIS = 60_000;

    /**
     * Longer than the test: a producer's first connection is idle, and either side would end it.
     */
    private static final long IDLE_MILLIS = TimeUnit.HOURS.toMillis(2);

    /** How long a request is waited for that may rightly take longer. */
    private static final int MOMENT_MILLIS = 5;

    /** These may rightly shut others out, so they come last. */
    private static final Set<ApiKeys> ABOUT_RIGHTS =
            EnumSet.of(ApiKeys.CREATE_ACLS, ApiKeys.DELETE_ACLS, ApiKeys.ALTER_CLIENT_QUOTAS);

    private final Random random = new Random(SEED);
    private final MutatedRequests requests = new MutatedRequests(random);
    private final Set<ApiKeys> answered = EnumSet.noneOf(ApiKeys.class);
    private Socket socket = new Socket();
    private int port;
    private int logins;

    @Test
    @SingleNode("It expects one broker or one replica")
    void eachIsAnsweredOrEndsItsConnectionAndHarmsNobodyElse(@TempDir Path data) throws Exception {
        try (var leaks = new LeakWatch();
                var exceptions = new LoggedExceptions();
                var broker = start(data);
                Admin admin = broker.admin()) {
            port = broker.broker().port("kafka");
            List<ApiVersion> all = advertised();
            Map<Boolean, List<ApiVersion>> last =
                    all.stream()
                            .collect(
                                    Collectors.partitioningBy(
                                            it -> ABOUT_RIGHTS.contains(api(it))));
            int eachOften = Math.ceilDiv(REQUESTS, all.size());
            besideOthers(broker, admin, last.get(false), eachOften * last.get(false).size());
            send(last.get(true), eachOften * last.get(true).size());

            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
            assertThat(answered).containsAll(all.stream().map(it -> api(it)).toList());
        } finally {
            socket.close();
        }
    }

    /** With rules: without any, the first user that a request makes would shut everybody out. */
    private static KafkaBroker start(Path data) throws Exception {
        String rules =
                """
                rules:
                  - {principal: "User:ANONYMOUS", resource: all, pattern: "*"}
                  - {principal: "User:ANONYMOUS", resource: cluster, pattern: kafka-cluster}
                """;
        String config =
                """
                plugins:
                  protocol-kafka: {connections.max.idle.ms: %d}
                  auth-builtin: {iterations: 10000}
                """
                        .formatted(IDLE_MILLIS);
        return new KafkaBroker(
                PassiveEntry.start(
                        EmbeddedBroker.builder(data)
                                .plugins("storage-segment", "protocol-kafka", "auth-builtin")
                                .config(config)
                                .users(UsersFile.read("users.yaml", rules))));
    }

    private void besideOthers(KafkaBroker broker, Admin admin, List<ApiVersion> apis, int count)
            throws Exception {
        admin.createTopics(List.of(new NewTopic("others", 1, (short) 1))).all().get();
        try (KafkaProducer<String, String> producer =
                        broker.producer("linger.ms", 0, "connections.max.idle.ms", IDLE_MILLIS);
                KafkaConsumer<String, String> consumer = broker.consumer("group.id", "others")) {
            consumer.subscribe(List.of("others"));
            for (int sent = 0; sent < count; sent += BETWEEN_LOOKS) {
                aimAtTheTopic(admin);
                send(apis, BETWEEN_LOOKS);
                producer.send(new ProducerRecord<>("others", "after " + sent)).get();
                assertThat(KafkaBroker.poll(consumer, 1))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("after " + sent);
            }
            consumer.commitSync();
            assertThat(producer.metrics().entrySet())
                    .filteredOn(it -> it.getKey().name().equals("connection-close-total"))
                    .extracting(it -> it.getValue().metricValue())
                    .containsOnly(0.0);
        }
    }

    /** Requests delete it now and then. */
    private void aimAtTheTopic(Admin admin) throws Exception {
        String name = MutatedRequests.NAME;
        var created = admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).topicId(name);
        if (created.toCompletionStage().handle((id, _) -> id).toCompletableFuture().get() != null) {
            requests.topicId(created.get());
        } else {
            requests.topicId(
                    admin.describeTopics(List.of(name))
                            .topicNameValues()
                            .get(name)
                            .get()
                            .topicId());
        }
    }

    private List<ApiVersion> advertised() throws IOException {
        write(MutatedRequests.apiVersions());
        var versions = new ApiVersionsResponseData();
        read(ApiKeys.API_VERSIONS, (short) 0, versions);
        return new ArrayList<>(versions.apiKeys());
    }

    private void send(List<ApiVersion> apis, int count) throws IOException {
        List<ApiVersion> inOrder = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            inOrder.add(apis.get(random.nextInt(apis.size())));
        }
        // The others are to find the topic.
        inOrder.sort(Comparator.comparing(it -> api(it) == ApiKeys.DELETE_TOPICS));
        for (ApiVersion next : inOrder) {
            int oldest = Math.max(next.minVersion(), api(next).oldestVersion());
            short version = (short) random.nextInt(oldest, next.maxVersion() + 1);
            if (api(next) == ApiKeys.SASL_AUTHENTICATE) {
                beginLogin();
            }
            exchange(api(next), version, requests.next(api(next), version));
        }
    }

    /** From changing loopback addresses: after ten refusals, one address waits for each further. */
    private void beginLogin() throws IOException {
        socket.close();
        connect(InetAddress.ofLiteral("127.0.0." + (1 + logins++ % 250)));
        write(requests.handshake());
        read(ApiKeys.SASL_HANDSHAKE, (short) 1, new SaslHandshakeResponseData());
    }

    private void exchange(ApiKeys api, short version, byte[] frame) throws IOException {
        ApiMessage request = parsed(api, version, frame);
        try {
            write(frame);
            socket.setSoTimeout(mayWait(request) ? MOMENT_MILLIS : PATIENCE_MILLIS);
            if (request instanceof ProduceRequestData produce && produce.acks() == 0) {
                write(MutatedRequests.apiVersions());
                read(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsResponseData());
            } else {
                read(api, version, api.messageType.newResponse());
                answered.add(api);
            }
            if (api == ApiKeys.SASL_HANDSHAKE || api == ApiKeys.SASL_AUTHENTICATE) {
                socket.close(); // what follows would be taken for a part of the login
            }
        } catch (SocketTimeoutException e) {
            assertThat(mayWait(request)).as("no answer to v%d of %s", version, request).isTrue();
            socket.close();
        } catch (EOFException | SocketException e) {
            socket.close();
        }
    }

    /** Null if the bytes are no request. */
    private static ApiMessage parsed(ApiKeys api, short version, byte[] frame) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(frame);
            RequestHeader.parse(bytes);
            ApiMessage request = api.messageType.newRequest();
            request.read(new ByteBufferAccessor(bytes), version);
            return request;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    private static boolean mayWait(ApiMessage request) {
        return switch (request) {
            case FetchRequestData fetch -> fetch.maxWaitMs() > MOMENT_MILLIS;
            case ShareFetchRequestData fetch -> fetch.maxWaitMs() > MOMENT_MILLIS;
            case JoinGroupRequestData _, SyncGroupRequestData _ -> true; // for other members
            case null, default -> false;
        };
    }

    private void connect(InetAddress from) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port, from, 0);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    private void write(byte[] frame) throws IOException {
        if (!socket.isConnected() || socket.isClosed()) {
            connect(InetAddress.getLoopbackAddress());
        }
        ByteBuffer sized = ByteBuffer.allocate(Integer.BYTES + frame.length).putInt(frame.length);
        socket.getOutputStream().write(sized.put(frame).array());
    }

    private void read(ApiKeys api, short version, ApiMessage into) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        var bytes = new ByteBufferAccessor(ByteBuffer.wrap(frame));
        new ResponseHeaderData().read(bytes, api.responseHeaderVersion(version));
        requests.answered(api, version, bytes.buffer().duplicate());
        into.read(bytes, version);
        assertThat(bytes.remaining()).as("bytes behind %s", into).isZero();
    }

    private static ApiKeys api(ApiVersion advertised) {
        return ApiKeys.forId(advertised.apiKey());
    }

    /** Fails at its end if the broker or Netty has logged an exception as a warning or an error. */
    private static final class LoggedExceptions extends Handler implements AutoCloseable {
        private final Logger root = Logger.getLogger("");
        private final Set<String> found = ConcurrentHashMap.newKeySet();

        LoggedExceptions() {
            root.addHandler(this);
        }

        @Override
        public void publish(LogRecord line) {
            Throwable thrown = line.getThrown();
            boolean ours = String.valueOf(line.getLoggerName()).matches("io\\.(mortise|netty).*");
            if (ours && thrown != null && line.getLevel().intValue() >= Level.WARNING.intValue()) {
                found.add(line.getLoggerName() + ": " + thrown);
            }
        }

        @Override
        public void flush() {
            // nothing is held back
        }

        @Override
        public void close() {
            root.removeHandler(this);
            assertThat(found).isEmpty();
        }
    }
}
