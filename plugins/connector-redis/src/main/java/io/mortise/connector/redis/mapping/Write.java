// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.mapping;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import redis.clients.jedis.Protocol.Command;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Redis commands for one record, or the reason why it is rejected.
 *
 * @param key the key that must have the sink's type or not exist; null if no check is needed
 * @param rejectionReason the reason why the record can never be written, or null if it can be
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
public record Write(
        SinkRecord source,
        byte @Nullable [] key,
        List<Step> steps,
        @Nullable String rejectionReason) {
    /** One command. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Step(Command command, byte[]... arguments) {}

    /** Returns a write that rejects the same record for the given reason. */
    public Write refused(String why) {
        return new Write(source, null, List.of(), why);
    }

    /** Shows the commands, one on each line, with arguments quoted as redis-cli quotes them. */
    public RecordPreview preview() {
        if (rejectionReason != null) {
            return RecordPreview.rejected(rejectionReason);
        }
        if (steps.isEmpty()) {
            return RecordPreview.skipped("it has no fields");
        }
        var commands = new StringJoiner("\n");
        for (Step step : steps) {
            commands.add(
                    step.command()
                            + Stream.of(step.arguments())
                                    .map(Write::quoted)
                                    .collect(Collectors.joining()));
        }
        Step first = steps.getFirst();
        return new RecordPreview(
                source.value() == null ? "delete" : "write",
                new String(first.arguments()[0], UTF_8),
                commands.toString(),
                "");
    }

    private static String quoted(byte[] argument) {
        var text = new StringBuilder(" \"");
        String decoded = new String(argument, UTF_8);
        boolean isText = Arrays.equals(decoded.getBytes(UTF_8), argument);
        for (char c : (isText ? decoded : new String(argument, ISO_8859_1)).toCharArray()) {
            if (c < ' ' || (!isText && c > '~')) {
                text.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            } else {
                text.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return text.append('"').toString();
    }
}
