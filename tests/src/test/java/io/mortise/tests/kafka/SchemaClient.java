// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Sends any request of any version, filled in after Kafka's schema of it: each list has one item,
 * and a field has the value that is given for its name, or else 0, false or "x".
 */
public final class SchemaClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final String clientId;

    public SchemaClient(int port, String clientId) throws IOException {
        this.socket = new Socket("127.0.0.1", port);
        this.in = new DataInputStream(socket.getInputStream());
        this.clientId = clientId;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    /** By PLAIN, as a user of {@link SecuredBroker}. */
    public SchemaClient logIn(String user) throws IOException {
        call(ApiKeys.SASL_HANDSHAKE, 1, Map.of("mechanism", "PLAIN"));
        assertThat(authenticate("\0" + user + "\0" + user + "-secret").get("error_code"))
                .isEqualTo((short) 0);
        return this;
    }

    Struct authenticate(String message) throws IOException {
        return call(ApiKeys.SASL_AUTHENTICATE, 2, Map.of("auth_bytes", UTF_8.encode(message)));
    }

    /**
     * @param values by the fields' names; {@link Optional#empty} stands for null
     */
    public Struct call(ApiKeys api, int version, Map<String, Object> values) throws IOException {
        send(api, version, values);
        return receive(api, version);
    }

    void send(ApiKeys api, int version, Map<String, Object> values) throws IOException {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(api.id)
                        .setRequestApiVersion((short) version)
                        .setClientId(clientId);
        ByteBuffer head =
                MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion((short) version))
                        .buffer();
        Struct body = fill(api.messageType.requestSchemas()[version], values);
        ByteBuffer frame = ByteBuffer.allocate(head.remaining() + body.sizeOf()).put(head);
        body.writeTo(frame);
        sendFrame(frame.array());
    }

    void sendFrame(byte[] frame) throws IOException {
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(4 + frame.length)
                                .putInt(frame.length)
                                .put(frame)
                                .array());
    }

    byte[] receiveFrame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    Struct receive(ApiKeys api, int version) throws IOException {
        ByteBuffer frame = ByteBuffer.wrap(receiveFrame());
        frame.position(Integer.BYTES + api.responseHeaderVersion((short) version));
        return api.messageType.responseSchemas()[version].read(frame);
    }

    /** Whether bytes have come that are not read yet. */
    boolean hasAnswer() throws IOException {
        return in.available() > 0;
    }

    /** Whether the broker ends the connection without another byte; waits for either. */
    boolean ended() throws IOException {
        return in.read() < 0;
    }

    private static Struct fill(Schema schema, Map<String, Object> values) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.name, field.def.type, values));
        }
        return struct;
    }

    private static @Nullable Object value(String name, Type type, Map<String, Object> values) {
        Object given = values.get(name);
        if (Optional.empty().equals(given) && type.isNullable()) {
            return null;
        } else if (type.isArray()) {
            return given instanceof List<?> list
                    ? list.toArray()
                    : new Object[] {value(name, type.arrayElementType().orElseThrow(), values)};
        } else if (type instanceof Schema schema) {
            return fill(schema, values);
        } else if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        Number number = given instanceof Number it ? it : 0;
        return switch (type.toString().replaceAll("COMPACT_|NULLABLE_", "")) {
            case "INT8" -> number.byteValue();
            case "INT16" -> number.shortValue();
            case "INT32", "UINT16" -> number.intValue();
            case "INT64" -> number.longValue();
            case "FLOAT64" -> number.doubleValue();
            case "BOOLEAN" -> given instanceof Boolean it && it;
            case "STRING" -> given instanceof String it ? it : "x";
            case "UUID" -> given instanceof Uuid it ? it : Uuid.ZERO_UUID;
            case "BYTES" -> given instanceof ByteBuffer it ? it : ByteBuffer.allocate(0);
            case "RECORDS" ->
                    MemoryRecords.withRecords(
                            Compression.NONE, new SimpleRecord(new byte[number.intValue()]));
            default -> throw new IllegalArgumentException(name + " is a " + type);
        };
    }

    /** The values of the fields whose names end so, at any depth. */
    public static List<Object> find(@Nullable Object value, String suffix) {
        List<Object> found = new ArrayList<>();
        if (value instanceof Object[] items) {
            Stream.of(items).forEach(item -> found.addAll(find(item, suffix)));
        } else if (value instanceof Struct struct) {
            for (BoundField field : struct.schema().fields()) {
                found.addAll(
                        field.def.name.endsWith(suffix)
                                ? Collections.singletonList(struct.get(field))
                                : find(struct.get(field), suffix));
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
