// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Requests of any API, made from Kafka's schemas, so that a new API needs no line here. Most fields
 * get a value that makes sense, by their name, so that a request gets past the first checks; the
 * others get one from the edge of their type. A third of the requests also has bytes changed or
 * cut.
 */
final class MutatedRequests {
    /** The name of the topic, the group and whatever else has one. */
    static final String NAME = "target";

    private static final List<Long> ODD_NUMBERS =
            List.of(
                    0L,
                    1L,
                    -1L,
                    -2L,
                    2L,
                    3L,
                    4L,
                    8L,
                    32L,
                    127L,
                    32_767L,
                    1L << 31,
                    (1L << 31) - 1,
                    Long.MAX_VALUE,
                    Long.MIN_VALUE);
    private static final List<String> ODD_TEXTS =
            List.of(
                    "",
                    " ",
                    "0",
                    "-1",
                    "*",
                    ".",
                    "../..",
                    "a/+/#",
                    "([",
                    "\0",
                    "a:b:c",
                    "\n",
                    "ü€",
                    "__consumer_offsets",
                    "__transaction_state",
                    "x".repeat(250),
                    "x".repeat(32_767));

    /** Fields that shut out others of their request, unless they are null or empty. */
    private static final Pattern ABSENT =
            Pattern.compile(
                    ".*(instance_id|_regex|assignments|deletions|FETCH.*acknowledgement_batches"
                        + "|HEARTBEAT.(topic_partitions|.*_tasks|.*_offsets|.*(repartition|changelog).*_topics|.*copartition_groups))");

    /** Fields whose values only the broker can give. */
    private static final List<String> GIVEN =
            List.of("producer_id", "producer_epoch", "member_id", "member_epoch", "generation_id");

    private static final List<String> MECHANISMS = List.of("PLAIN", "SCRAM-SHA-256", "OAUTHBEARER");

    private final Random random;
    private final Map<String, Object> given = new HashMap<>();
    private String mechanism = "";
    private Uuid topicId = Uuid.ZERO_UUID;

    /** One field in so many of the request that is being made is odd. */
    private int oddOneIn;

    MutatedRequests(Random random) {
        this.random = random;
    }

    /** The id that the topic has now. */
    void topicId(Uuid id) {
        topicId = id;
    }

    /** Later requests go on from what this answer gave: a member, a producer. */
    void answered(ApiKeys api, short version, ByteBuffer body) {
        Struct answer = api.messageType.responseSchemas()[version].read(body);
        for (String field : GIVEN) {
            if (answer.hasField(field) && answer.get("error_code").equals((short) 0)) {
                given.put(kindOfGroup(api.name()) + field, answer.get(field));
            }
        }
    }

    /** Header and body, without the length. Key and version are those given. */
    byte[] next(ApiKeys api, short version) {
        oddOneIn = 2 + random.nextInt(20);
        Struct body = struct(api.messageType.requestSchemas()[version], api.name());
        byte[] frame = frame(api, version, body);
        return random.nextInt(3) == 0 ? damaged(frame) : frame;
    }

    /** A good request of version 0. */
    static byte[] apiVersions() {
        return frame(ApiKeys.API_VERSIONS, (short) 0, new Struct(ApiVersionsRequestData.SCHEMA_0));
    }

    /** A good request of version 1, for the mechanism that the next login is of. */
    byte[] handshake() {
        mechanism = oneOf(MECHANISMS);
        var body = new Struct(SaslHandshakeRequestData.SCHEMA_1).set("mechanism", mechanism);
        return frame(ApiKeys.SASL_HANDSHAKE, (short) 1, body);
    }

    private static byte[] frame(ApiKeys api, short version, Struct body) {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(api.id)
                        .setRequestApiVersion(version)
                        .setClientId("mutant");
        ByteBuffer head =
                MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion(version))
                        .buffer();
        ByteBuffer frame = ByteBuffer.allocate(head.remaining() + body.sizeOf()).put(head);
        body.writeTo(frame);
        return frame.array();
    }

    private byte[] damaged(byte[] frame) {
        int kept = 2 * Short.BYTES;
        if (random.nextInt(4) == 0) {
            return Arrays.copyOf(frame, random.nextInt(kept, frame.length + 20));
        }
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int at = random.nextInt(kept, frame.length);
            int flipped = frame[at] ^ (1 << random.nextInt(8));
            frame[at] = (byte) (random.nextBoolean() ? flipped : random.nextInt());
        }
        return frame;
    }

    /**
     * @param path of the fields around it
     */
    private Struct struct(Schema schema, String path) {
        var struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.type, path + "." + field.def.name));
        }
        return struct;
    }

    private Object value(Type type, String path) {
        boolean odd = random.nextInt(oddOneIn) == 0;
        boolean absent = odd ? random.nextBoolean() : ABSENT.matcher(path).matches();
        if (absent && type.isArray() && !odd && !path.endsWith("_offsets")) {
            return new Object[0];
        }
        if (absent && type.isNullable()) {
            return null;
        }
        Object known = given.get(kindOfGroup(path) + field(path).replace("_or_member_epoch", ""));
        if (!odd && known != null && random.nextInt(8) > 0) {
            return known;
        }
        if (type.isArray()) {
            Object[] elements = new Object[odd ? random.nextInt(4) : 1];
            Arrays.setAll(elements, _ -> value(type.arrayElementType().orElseThrow(), path));
            return elements;
        }
        return switch (type) {
            case Schema schema -> struct(schema, path);
            case TaggedFields tagged -> odd ? tags(tagged, path) : new TreeMap<Integer, Object>();
            default -> scalar(((Type.DocumentedType) type).typeName(), path, odd);
        };
    }

    private Map<Integer, Object> tags(TaggedFields known, String path) {
        Map<Integer, Object> tags = new TreeMap<>();
        known.fields().forEach((tag, it) -> tags.put(tag, value(it.type, path + "." + it.name)));
        tags.put(99, new RawTaggedField(99, bytes(true)));
        return tags;
    }

    private Object scalar(String type, String path, boolean odd) {
        long number = odd ? oneOf(ODD_NUMBERS) : number(path);
        return switch (type.replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> odd;
            case "INT8" -> (byte) number;
            case "INT16" -> (short) number;
            case "UINT16" -> (int) number & 0xFFFF;
            case "INT32" -> (int) number;
            case "INT64" -> number;
            case "FLOAT64" -> odd ? oneOf(List.of(Double.NaN, -1.0, 0.0, 1e300)) : 1e9;
            case "UUID" -> odd ? new Uuid(0, number) : topicId;
            case "STRING" -> odd ? oneOf(ODD_TEXTS) : text(path);
            case "BYTES" ->
                    ByteBuffer.wrap(path.endsWith("auth_bytes") && !odd ? login() : bytes(odd));
            case "RECORDS" -> records(odd);
            default -> throw new IllegalArgumentException(path + " has the type " + type);
        };
    }

    private static long number(String path) {
        return switch (field(path)) {
            case "acks", "replica_id", "current_leader_epoch", "last_fetched_epoch" -> -1;
            case "generation_id_or_member_epoch", "timestamp", "replication_factor" -> -1;
            case "num_partitions", "count", "min_bytes", "max_wait_ms" -> 1;
            case "mechanism", "endpoint_type" -> 1;
            case "resource_type", "resource_type_filter" -> 2;
            case "operation", "permission_type", "resource_pattern_type", "pattern_type_filter" ->
                    3;
            case "iterations" -> 4096;
            default -> path.matches(".*(_ms|_bytes|_records|_size|_limit)") ? 10_000 : 0;
        };
    }

    private String text(String path) {
        if (path.endsWith("configs.name") || path.endsWith("configuration_keys")) {
            return oneOf(List.of("retention.ms", "segment.bytes", "cleanup.policy"));
        }
        return switch (field(path)) {
            case "value" -> "86400000";
            case "key" -> path.startsWith("ALTER_CLIENT_QUOTAS") ? "producer_byte_rate" : NAME;
            case "entity_type" -> "client-id";
            case "protocol_type" -> "consumer";
            case "server_assignor" -> "uniform";
            case "mechanism" -> oneOf(MECHANISMS);
            case "principal", "principal_filter" -> "User:" + NAME;
            case "host", "host_filter" -> "*";
            case "member_id" -> random.nextBoolean() ? "" : NAME;
            case "group_id", "group_ids", "groups", "groups_names" ->
                    NAME + "-" + kindOfGroup(path);
            default -> NAME;
        };
    }

    private static String field(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** A group is of one kind, and APIs of the other kinds refuse it at once. */
    private static String kindOfGroup(String path) {
        return List.of("SHARE", "STREAMS", "CONSUMER").stream()
                .filter(path::contains)
                .findFirst()
                .orElse("classic");
    }

    private byte[] login() {
        String text =
                switch (mechanism) {
                    case "PLAIN" -> "\0" + NAME + "\0password";
                    case "OAUTHBEARER" -> "n,,\1auth=Bearer a.b.c\1\1";
                    default -> "n,,n=" + NAME + ",r=nonce";
                };
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] bytes(boolean odd) {
        byte[] bytes = new byte[odd ? random.nextInt(64) : 32];
        random.nextBytes(bytes);
        return bytes;
    }

    /** With a right checksum, whatever its producer is. */
    private MemoryRecords records(boolean odd) {
        Compression codec = Compression.of(oneOf(List.of("none", "gzip", "lz4", "zstd"))).build();
        var record = new SimpleRecord(odd ? Long.MAX_VALUE : 0, bytes(odd), bytes(odd));
        long producer = (long) given.getOrDefault(kindOfGroup("") + "producer_id", 0L);
        short epoch = (short) given.getOrDefault(kindOfGroup("") + "producer_epoch", (short) 0);
        int sequence = random.nextInt(3);
        return switch (random.nextInt(3)) {
            case 0 -> MemoryRecords.withRecords(codec, record, record);
            case 1 -> MemoryRecords.withIdempotentRecords(codec, producer, epoch, sequence, record);
            default ->
                    MemoryRecords.withTransactionalRecords(
                            codec, producer, epoch, sequence, record);
        };
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
