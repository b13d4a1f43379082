// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.io.UncheckedIOException;

/**
 * A {@link TaskMessage} or its answer on a {@link NodeStream}.
 *
 * @param assignment the number of the {@link Assignment}; 0 in an answer
 */
record TaskFrame(long assignment, ByteBuf json, ByteBuf data) implements Request {
    private static final ObjectMapper JSON =
            new ObjectMapper(
                    JsonFactory.builder()
                            // The keys of a processor's state are many, and may be long.
                            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                            .streamReadConstraints(
                                    StreamReadConstraints.builder()
                                            .maxNameLength(Integer.MAX_VALUE)
                                            .build())
                            .build());

    static {
        JSON.disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .registerSubtypes(TaskMessage.class.getPermittedSubclasses());
    }

    static TaskFrame of(long assignment, TaskMessage message) {
        return of(assignment, message, Unpooled.EMPTY_BUFFER);
    }

    static TaskFrame of(long assignment, Object value, ByteBuf data) {
        try {
            return new TaskFrame(
                    assignment, Unpooled.wrappedBuffer(JSON.writeValueAsBytes(value)), data);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TaskFrame answer(Object value) {
        return of(0, value, Unpooled.EMPTY_BUFFER);
    }

    static TaskFrame read(ByteBuf in) {
        return new TaskFrame(in.readLong(), Wire.getSlice(in), in.slice());
    }

    <T> T value(Class<T> type) {
        try {
            return JSON.readValue(json.toString(UTF_8), type);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Op op() {
        return Op.TASK;
    }

    @Override
    public int sizeHint() {
        return json.readableBytes() + data.readableBytes();
    }

    @Override
    public void write(ByteBuf out) {
        Wire.putRest(Wire.putSlice(out.writeLong(assignment), json), data);
    }
}
