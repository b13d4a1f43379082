// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka;

import static io.mortise.connections.client.ClientConnection.expect;

import io.mortise.connections.client.Burst;
import io.mortise.connections.client.ClientConnection;
import io.mortise.connections.client.Packet;
import io.mortise.spi.protocol.WarmUpClient.Dialer;
import io.mortise.spi.runtime.Clock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;

/**
 * Generates Kafka traffic with an idempotent producer and a consumer that joins a group, fetches
 * and commits. Requests use the last non-flexible version, because the broker uses the same classes
 * for all versions.
 */
final class KafkaTraffic {
    private static final String TOPIC = "kafka";
    private static final String GROUP = "warm-up";
    private static final int NULL = -1;
    private static final int MEMBER_ID_REQUIRED = 79;

    /** The error codes of a partition or coordinator that is not available yet. */
    private static final Set<Short> NOT_YET =
            Set.of((short) 3, (short) 5, (short) 6, (short) 14, (short) 15, (short) 16);

    private static final int RETRY_MILLIS = 20;
    private static final int TIMEOUT_MILLIS = 120_000;

    /** Offsets in a record batch: the end of the length field, and the record count. */
    private static final int LENGTH_END = 12;

    private static final int RECORD_COUNT = 57;

    private enum Api {
        PRODUCE(0, 7),
        FETCH(1, 11),
        LIST_OFFSETS(2, 3),
        METADATA(3, 8),
        OFFSET_COMMIT(8, 5),
        OFFSET_FETCH(9, 4),
        FIND_COORDINATOR(10, 2),
        JOIN_GROUP(11, 4),
        HEARTBEAT(12, 2),
        LEAVE_GROUP(13, 2),
        SYNC_GROUP(14, 2),
        API_VERSIONS(18, 2),
        INIT_PRODUCER_ID(22, 1);

        private final int key;
        private final int version;

        Api(int key, int version) {
            this.key = key;
            this.version = version;
        }
    }

    // Offsets of the error code in a response.
    private static final int FIRST = 0;
    private static final int AFTER_THROTTLE = 4;
    private static final int PARTITION = 4 + 2 + TOPIC.length() + 4 + 4;

    private final ClientConnection broker;
    private final Clock clock;
    private long producerId;
    private int sequence;
    private int generation;
    private String member = "";
    private long position;

    private KafkaTraffic(ClientConnection broker, Clock clock) {
        this.clock = clock;
        this.broker = broker;
    }

    /** Runs the traffic and returns the number of records that the consumer fetched. */
    static int exchange(Dialer dialer, int messages) throws IOException {
        try (var broker = new ClientConnection(dialer, KafkaProtocol.LISTENER)) {
            return new KafkaTraffic(broker, dialer.clock()).run(messages);
        }
    }

    private int run(int messages) throws IOException {
        succeed(Api.API_VERSIONS, new Packet(), FIRST);
        call(Api.METADATA, new Packet().int32(1).text16(TOPIC).int8(1).int8(0).int8(0));
        Packet noTransactions = new Packet().int16(NULL).int32(60_000);
        producerId = succeed(Api.INIT_PRODUCER_ID, noTransactions, AFTER_THROTTLE).getLong();
        join();
        call(Api.OFFSET_FETCH, new Packet().text16(GROUP).raw(partition()));
        Packet latest = new Packet().int32(NULL).int8(0).raw(partition()).int64(-1);
        ByteBuffer end = succeed(Api.LIST_OFFSETS, latest, AFTER_THROTTLE + PARTITION);
        position = end.getLong(end.position() + Long.BYTES);
        int received = 0;
        for (Burst burst : Burst.of(messages)) {
            produce(burst);
            while (received < sequence) {
                received += fetch();
            }
            if (burst.messages() == 1) {
                succeed(Api.HEARTBEAT, asMember(), AFTER_THROTTLE);
                Packet commit = asMember().raw(partition()).int64(position).text16("");
                succeed(Api.OFFSET_COMMIT, commit, AFTER_THROTTLE + PARTITION);
            }
        }
        succeed(Api.LEAVE_GROUP, new Packet().text16(GROUP).text16(member), AFTER_THROTTLE);
        return received;
    }

    private void join() throws IOException {
        succeed(Api.FIND_COORDINATOR, new Packet().text16(GROUP).int8(0), AFTER_THROTTLE);
        ByteBuffer answer = answered(Api.JOIN_GROUP, joinRequest(), AFTER_THROTTLE);
        expect("JOIN_GROUP's first error", MEMBER_ID_REQUIRED, answer.getShort());
        joined(answer);
        joined(succeed(Api.JOIN_GROUP, joinRequest(), AFTER_THROTTLE));
        Packet assignment = new Packet().int16(0).raw(partition()).int32(NULL);
        Packet sync = asMember().int32(1).text16(member).sized32(assignment);
        succeed(Api.SYNC_GROUP, sync, AFTER_THROTTLE);
    }

    private Packet joinRequest() {
        Packet subscription = new Packet().int16(0).int32(1).text16(TOPIC).int32(NULL);
        Packet request = new Packet().text16(GROUP).int32(300_000).int32(300_000).text16(member);
        return request.text16("consumer").int32(1).text16("range").sized32(subscription);
    }

    private void joined(ByteBuffer answer) {
        generation = answer.getInt();
        Packet.readText16(answer); // protocol
        Packet.readText16(answer); // leader
        member = Packet.readText16(answer);
    }

    private void produce(Burst burst) throws IOException {
        Packet request = new Packet().int16(NULL).int16(-1).int32(TIMEOUT_MILLIS);
        succeed(Api.PRODUCE, request.raw(partition()).sized32(batch(burst)), PARTITION);
        sequence += burst.messages();
    }

    /**
     * Encodes a batch in format v2. Record varints are zigzag-encoded: twice the value, and 1 for
     * null.
     */
    private Packet batch(Burst burst) {
        long now = clock.wallMillis();
        Packet checked = new Packet().int16(0).int32(burst.messages() - 1).int64(now).int64(now);
        checked.int64(producerId).int16(0).int32(sequence).int32(burst.messages());
        for (int i = 0; i < burst.messages(); i++) {
            Packet record = new Packet().int8(0).varint(0).varint(2 * i).varint(1);
            record.varint(2 * burst.payloadBytes()).raw(burst.payload()).varint(0);
            checked.varint(2 * record.size()).raw(record);
        }
        var crc = new CRC32C();
        crc.update(checked.toArray());
        Packet rest = new Packet().int32(NULL).int8(2).int32((int) crc.getValue()).raw(checked);
        return new Packet().int64(0).sized32(rest);
    }

    private int fetch() throws IOException {
        Packet request = new Packet().int32(NULL).int32(500).int32(1).int32(1 << 24).int8(0);
        request.int32(0).int32(NULL); // no fetch session
        request.raw(partition()).int32(NULL).int64(position).int64(NULL).int32(1 << 20);
        request.int32(0).text16(""); // no forgotten topics, no rack
        ByteBuffer answer = succeed(Api.FETCH, request, AFTER_THROTTLE + 2 + 4 + PARTITION);
        // Skip three offsets, the aborted transaction count, the preferred replica and the size of
        // the batches.
        int at = answer.position() + 3 * Long.BYTES + 3 * Integer.BYTES;
        int records = 0;
        while (at < answer.limit()) {
            records += answer.getInt(at + RECORD_COUNT);
            at += LENGTH_END + answer.getInt(at + Long.BYTES);
        }
        position += records;
        return records;
    }

    private Packet asMember() {
        return new Packet().text16(GROUP).int32(generation).text16(member);
    }

    /** Encodes a topic list that contains partition 0 of the topic. */
    private static Packet partition() {
        return new Packet().int32(1).text16(TOPIC).int32(1).int32(0);
    }

    /**
     * Sends a request, checks that it succeeded, and returns the response positioned after the
     * error code.
     */
    private ByteBuffer succeed(Api api, Packet request, int errorAt) throws IOException {
        ByteBuffer answer = answered(api, request, errorAt);
        expect(api + "'s error", 0, answer.getShort());
        return answer;
    }

    /**
     * Sends a request and returns the response positioned at its error code. Retries while the
     * partition or coordinator is unavailable, until the timeout.
     */
    private ByteBuffer answered(Api api, Packet request, int errorAt) throws IOException {
        for (int waited = 0; ; waited += RETRY_MILLIS) {
            ByteBuffer answer = call(api, request).position(errorAt);
            if (!NOT_YET.contains(answer.getShort(errorAt)) || waited > TIMEOUT_MILLIS) {
                return answer;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    private ByteBuffer call(Api api, Packet body) throws IOException {
        Packet request = new Packet().int16(api.key).int16(api.version).int32(0).text16("warm-up");
        broker.send(new Packet().sized32(request.raw(body)));
        return broker.read(broker.read(Integer.BYTES).getInt()).position(Integer.BYTES).slice();
    }
}
