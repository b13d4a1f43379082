// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Clients that send exactly the requests that a test names, without retries. */
final class RawClients {
    /** The credentials guest:guest. */
    static final String GUEST = "Basic Z3Vlc3Q6Z3Vlc3Q=";

    static final String MANAGEMENT_PUBLISH = "POST /api/exchanges/%2F/amq.default/publish";

    private RawClients() {}

    static Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        socket.setTcpNoDelay(true);
        return socket;
    }

    static byte[] readFrame(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }

    /** Publishes at QoS 1 with MQTT 3.1.1, and returns when that is acknowledged. */
    static void publishMqtt(int port, String topic, int bytes) throws IOException {
        try (Socket socket = connect(port)) {
            socket.getOutputStream().write("\20\14\0\4MQTT\4\2\0\0\0\0".getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
            socket.getOutputStream().write(mqttPublishHead(topic, 1, bytes));
            writeZeros(socket, bytes);
            assertThat(socket.getInputStream().readNBytes(4)).containsExactly(0x40, 2, 0, 1);
        }
    }

    /** Returns a PUBLISH at QoS 1 up to its payload. */
    static byte[] mqttPublishHead(String topic, int packetId, int bytes) {
        var head = new ByteArrayOutputStream();
        head.write(0x32);
        for (int left = 4 + topic.length() + bytes; left > 0; left >>= 7) {
            head.write((left & 0x7F) | (left > 0x7F ? 0x80 : 0));
        }
        head.writeBytes(new byte[] {0, (byte) topic.length()});
        head.writeBytes(topic.getBytes(UTF_8));
        head.write(packetId >> 8);
        head.write(packetId);
        return head.toByteArray();
    }

    static void writeZeros(Socket socket, int bytes) throws IOException {
        byte[] zeros = new byte[65_536];
        for (int left = bytes; left > 0; left -= zeros.length) {
            socket.getOutputStream().write(zeros, 0, Math.min(left, zeros.length));
        }
    }

    /** Connects to RocketMQ's remoting listener, and logs in with a first request. */
    static Socket connectRemoting(int port) throws IOException {
        Socket socket = connect(port);
        int getClusterInfo = 106;
        socket.getOutputStream()
                .write(RemotingCommand.createRequestCommand(getClusterInfo, null).encode().array());
        readFrame(socket);
        return socket;
    }

    /** Sends one request of RocketMQ's remoting protocol, and returns its response. */
    static RemotingCommand callRemoting(int port, int code, Map<String, String> fields, byte[] body)
            throws Exception {
        RemotingCommand request = RemotingCommand.createRequestCommand(code, null);
        request.setExtFields(new HashMap<>(fields));
        request.setBody(body);
        try (Socket socket = connectRemoting(port)) {
            socket.getOutputStream().write(request.encode().array());
            return RemotingCommand.decode(readFrame(socket));
        }
    }

    /** Sends a message by RocketMQ's remoting protocol. */
    static void sendRemoting(int port, String topic, int bytes) throws Exception {
        RemotingCommand response = callRemoting(port, 10, sendFields(topic), new byte[bytes]);
        assertThat(response.getCode()).as(response.getRemark()).isZero();
    }

    static Map<String, String> sendFields(String topic) {
        return Map.of(
                "producerGroup",
                "p",
                "topic",
                topic,
                "queueId",
                "0",
                "sysFlag",
                "0",
                "bornTimestamp",
                "1",
                "flag",
                "0");
    }

    /** Returns the head of an HTTP request. */
    static byte[] head(String methodAndPath, String authorization, int bodyBytes) {
        return "%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n"
                .formatted(methodAndPath, authorization, bodyBytes)
                .getBytes(UTF_8);
    }

    /** Sends an HTTP request, and reads no more of the response than its status. */
    static int status(Socket socket, String methodAndPath, String authorization, byte[] body)
            throws IOException {
        socket.getOutputStream().write(head(methodAndPath, authorization, body.length));
        socket.getOutputStream().write(body);
        return Integer.parseInt(
                new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }

    /** Encodes JSON that is written with single quotes. */
    static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    /** Returns the body with which RabbitMQ's management API publishes to a queue. */
    static byte[] managementMessage(String queue, int bytes) {
        return json(
                "{'routing_key':'%s','properties':{},'payload_encoding':'string','payload':'%s'}"
                        .formatted(queue, "x".repeat(bytes)));
    }

    /** The HTTP API with the admin token. */
    record Http(HttpClient client, int port, Path data) {
        HttpResponse<String> call(String method, String path, String body) {
            try {
                String token = Files.readString(data.resolve("admin.token")).strip();
                var request =
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .version(HttpClient.Version.HTTP_1_1)
                                .header("Authorization", "Bearer " + token)
                                .method(
                                        method,
                                        HttpRequest.BodyPublishers.ofString(
                                                body.replace('\'', '"')));
                return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        HttpResponse<String> createTopic(String name, int partitions) {
            return call(
                    "POST",
                    "/api/v1/topics",
                    "{'name':'%s','partitions':%d,'configs':{'max.message.bytes':'33000000'}}"
                            .formatted(name, partitions));
        }

        void publish(String topic, int bytes) {
            var response =
                    call(
                            "POST",
                            "/api/v1/messages",
                            "{'topic':'%s','value':'%s'}".formatted(topic, "x".repeat(bytes)));
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }

        boolean hasMemoryAlarm() {
            return call("GET", "/health/ready", "").body().contains("memory-pressure");
        }

        double metric(String name) {
            return call("GET", "/metrics", "")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** One Kafka connection. Each method returns the error of its response. */
    static final class Kafka implements AutoCloseable {
        private final Socket socket;

        Kafka(int port) throws IOException {
            socket = connect(port);
        }

        /** Commits an offset of the first partitions without being a member. */
        Errors commit(String group, String topic, int partitions, String metadata) {
            var offsets =
                    IntStream.range(0, partitions)
                            .mapToObj(
                                    it ->
                                            new OffsetCommitRequestPartition()
                                                    .setPartitionIndex(it)
                                                    .setCommittedOffset(1)
                                                    .setCommittedMetadata(metadata))
                            .toList();
            return call(
                    new OffsetCommitRequestData()
                            .setGroupId(group)
                            .setTopics(
                                    List.of(
                                            new OffsetCommitRequestTopic()
                                                    .setName(topic)
                                                    .setPartitions(offsets))),
                    8);
        }

        Errors join(String group, String member, String topic) {
            return call(
                    new ConsumerGroupHeartbeatRequestData()
                            .setGroupId(group)
                            .setMemberId(member)
                            .setRebalanceTimeoutMs(60_000)
                            .setSubscribedTopicNames(List.of(topic))
                            .setTopicPartitions(List.of()),
                    1);
        }

        Errors joinClassic(String group, int metadataBytes) {
            var request =
                    new JoinGroupRequestData()
                            .setGroupId(group)
                            .setProtocolType("consumer")
                            .setSessionTimeoutMs(10_000)
                            .setRebalanceTimeoutMs(10_000);
            request.protocols()
                    .add(
                            new JoinGroupRequestData.JoinGroupRequestProtocol()
                                    .setName("range")
                                    .setMetadata(new byte[metadataBytes]));
            return call(request, 7);
        }

        Errors initTransactions(String id) {
            return call(
                    new InitProducerIdRequestData()
                            .setTransactionalId(id)
                            .setTransactionTimeoutMs(60_000),
                    4);
        }

        /** Writes the first record of an idempotent producer to partition 0. */
        Errors produce(String topic, long producerId, byte[] value) {
            return call(produceRequest(topic, producerId, value), 11);
        }

        static ProduceRequestData produceRequest(String topic, long producerId, byte[] value) {
            var records =
                    MemoryRecords.withIdempotentRecords(
                            Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(value));
            var request = new ProduceRequestData().setAcks((short) -1);
            request.topicData()
                    .add(
                            new TopicProduceData()
                                    .setName(topic)
                                    .setPartitionData(
                                            List.of(
                                                    new PartitionProduceData()
                                                            .setRecords(records))));
            return request;
        }

        Errors call(ApiMessage message, int version) {
            try {
                send(message, version);
                return receive(ApiKeys.forId(message.apiKey()), version);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Errors receive(ApiKeys api, int version) throws IOException {
            return AbstractResponse.parseResponse(
                            ByteBuffer.wrap(readFrame(socket)), header(api, version))
                    .errorCounts()
                    .keySet()
                    .stream()
                    .filter(it -> it != Errors.NONE)
                    .findFirst()
                    .orElse(Errors.NONE);
        }

        /** Sends a request and leaves its response unread. */
        void send(ApiMessage message, int version) throws IOException {
            write(frame(message, version));
        }

        void write(byte[] frame) throws IOException {
            socket.getOutputStream().write(frame);
        }

        static byte[] frame(ApiMessage message, int version) {
            RequestHeader header = header(ApiKeys.forId(message.apiKey()), version);
            ByteBuffer bytes =
                    RequestUtils.serialize(
                            header.data(), header.headerVersion(), message, (short) version);
            return ByteBuffer.allocate(4 + bytes.remaining())
                    .putInt(bytes.remaining())
                    .put(bytes)
                    .array();
        }

        private static RequestHeader header(ApiKeys api, int version) {
            return new RequestHeader(api, (short) version, "raw", 1);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
