// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Repeats one Produce request (acks=all) with a batch for each partition of a topic, so that the
 * client costs almost nothing. It counts records. A run ends at its deadline or after {@code
 * --requests} on each connection, and fails if a batch is refused.
 */
public final class PreparedProduce implements TimedLoad {
    /** It names topics, and its response has a header of four bytes. */
    private static final short VERSION = 7;

    private static final int REQUESTS_IN_FLIGHT = 4;
    private static final int TIMEOUT_MILLIS = 120_000;

    private final List<Socket> connections = new ArrayList<>();
    private final byte[] request;
    private final int batchRecords;
    private final int maxRequests;

    private PreparedProduce(Options options) throws IOException {
        batchRecords = options.number("batch-records", 1);
        maxRequests = options.number("requests", Integer.MAX_VALUE);
        request =
                encode(options.text("topic"), options.number("partitions"), options.number("size"));
        String[] ports = options.text("ports").split(",", -1);
        for (int i = 0; i < options.number("connections"); i++) {
            var connection =
                    new Socket(
                            InetAddress.getLoopbackAddress(),
                            Integer.parseInt(ports[i % ports.length]));
            connection.setSoTimeout(TIMEOUT_MILLIS);
            connections.add(connection);
        }
    }

    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        TimedLoad.report(options, new PreparedProduce(options));
    }

    private byte[] encode(String topic, int partitions, int valueBytes) {
        var records = new SimpleRecord[batchRecords];
        Arrays.fill(records, new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]));
        var batch = MemoryRecords.withRecords(Compression.NONE, records);
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MILLIS);
        List<PartitionProduceData> batches =
                IntStream.range(0, partitions)
                        .mapToObj(it -> new PartitionProduceData().setIndex(it).setRecords(batch))
                        .toList();
        data.topicData().add(new TopicProduceData().setName(topic).setPartitionData(batches));
        ByteBuffer body =
                new ProduceRequest(data, VERSION)
                        .serializeWithHeader(
                                new RequestHeader(ApiKeys.PRODUCE, VERSION, "prepared", 0));
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }

    @Override
    public long run(long endNanos) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            long batches = 0;
            for (Future<Long> each :
                    threads.invokeAll(
                            connections.stream()
                                    .<Callable<Long>>map(it -> () -> produce(it, endNanos))
                                    .toList())) {
                batches += each.get();
            }
            return batches * batchRecords;
        }
    }

    /** Returns the number of acknowledged batches, once every request is answered. */
    private long produce(Socket connection, long endNanos) throws IOException {
        var responses = new DataInputStream(connection.getInputStream());
        long batches = 0;
        int sent = 0;
        int answered = 0;
        while (true) {
            boolean maySend = sent < maxRequests && endNanos - System.nanoTime() > 0;
            if (maySend && sent - answered < REQUESTS_IN_FLIGHT) {
                connection.getOutputStream().write(request);
                sent++;
            } else if (answered < sent) {
                batches += acknowledged(ByteBuffer.wrap(responses.readNBytes(responses.readInt())));
                answered++;
            } else {
                return batches;
            }
        }
    }

    private static int acknowledged(ByteBuffer response) throws IOException {
        var body =
                new ProduceResponseData(
                        new ByteBufferAccessor(response.position(Integer.BYTES)), VERSION);
        var partitions = body.responses().iterator().next().partitionResponses();
        for (var partition : partitions) {
            if (partition.errorCode() != Errors.NONE.code()) {
                throw new IOException(
                        "partition "
                                + partition.index()
                                + ": "
                                + Errors.forCode(partition.errorCode()));
            }
        }
        return partitions.size();
    }
}
