// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Sends prepared requests at a fixed rate over plain sockets, which leaves the processors to the
 * brokers.
 */
public final class PacedLoad implements AutoCloseable {
    private static final int CONNECTIONS = 32;
    private static final int PARTITIONS = 48;
    private static final short PRODUCE_VERSION = 7;

    private final List<SocketChannel> sockets = new ArrayList<>();
    private final ByteBuffer responses = ByteBuffer.allocateDirect(1 << 16);
    private final IntFunction<ByteBuffer> requests;
    private int sent;

    private PacedLoad(int port, IntFunction<ByteBuffer> requests) throws IOException {
        this.requests = requests;
        for (int i = 0; i < CONNECTIONS; i++) {
            sockets.add(SocketChannel.open(new InetSocketAddress(ClusterProcesses.HOST, port)));
            sockets.getLast()
                    .setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .configureBlocking(false);
        }
    }

    /**
     * Each batch has one record. The batches go to the partitions 0 to 47 in turn.
     *
     * @param batches the number of batches in a request, which divides 48
     */
    static PacedLoad kafka(int port, String clientId, String topic, int valueBytes, int batches)
            throws IOException {
        return kafka(port, clientId, topic, List.of(new byte[valueBytes]), batches);
    }

    /** Like the other method, but each batch has a record for each of the values. */
    public static PacedLoad kafka(
            int port, String clientId, String topic, List<byte[]> values, int batches)
            throws IOException {
        List<ByteBuffer> frames =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> batch(partition, values))
                        .gather(Gatherers.windowFixed(batches))
                        .map(it -> produceRequest(clientId, topic, it))
                        .toList();
        return new PacedLoad(port, number -> frames.get(number % frames.size()).duplicate());
    }

    private static PartitionProduceData batch(int partition, List<byte[]> values) {
        long now = System.currentTimeMillis();
        SimpleRecord[] records =
                values.stream().map(it -> new SimpleRecord(now, it)).toArray(SimpleRecord[]::new);
        return new PartitionProduceData()
                .setIndex(partition)
                .setRecords(MemoryRecords.withRecords(Compression.NONE, records));
    }

    private static ByteBuffer produceRequest(
            String clientId, String topic, List<PartitionProduceData> batches) {

        var data = new ProduceRequestData().setAcks((short) -1);
        data.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(batches));
        var header = new RequestHeader(ApiKeys.PRODUCE, PRODUCE_VERSION, clientId, 0);
        ByteBuffer body = new ProduceRequest(data, PRODUCE_VERSION).serializeWithHeader(header);
        return ByteBuffer.allocateDirect(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .flip();
    }

    /**
     * Each connection publishes packets of 1 KB at QoS 1 to an address of its own, in MQTT 3.1.1.
     */
    static PacedLoad mqtt(int port, String topic) throws IOException {
        return new PacedLoad(
                port,
                number -> {
                    if (number < CONNECTIONS) {
                        return ByteBuffer.wrap(
                                HexFormat.of().parseHex("100c00044d515454040200000000"));
                    }
                    byte[] address = (topic + "/" + number % CONNECTIONS).getBytes(UTF_8);
                    return ByteBuffer.allocate(3 + 1_024)
                            .put(HexFormat.of().parseHex("328008"))
                            .putShort((short) address.length)
                            .put(address)
                            .putShort((short) (1 + number / CONNECTIONS % 60_000))
                            .clear();
                });
    }

    public void run(int perSecond, int seconds) throws IOException {
        long start = System.nanoTime();
        long end = start + TimeUnit.SECONDS.toNanos(seconds);
        for (long i = 0; System.nanoTime() < end; i++) {
            while (System.nanoTime() < start + TimeUnit.SECONDS.toNanos(i) / perSecond) {
                LockSupport.parkNanos(500_000);
            }
            SocketChannel socket = sockets.get(sent % CONNECTIONS);
            for (ByteBuffer request = requests.apply(sent++); request.hasRemaining(); ) {
                if (socket.read(responses.clear()) < 0) {
                    throw new EOFException("the broker has closed a connection");
                }
                if (socket.write(request) == 0) {
                    LockSupport.parkNanos(500_000);
                }
            }
        }
    }

    /** Returns the number of requests so far. */
    public int sent() {
        return sent;
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel socket : sockets) {
            socket.close();
        }
    }
}
