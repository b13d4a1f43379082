// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.shade.org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.shade.org.apache.pulsar.client.impl.MessageImpl;
import org.apache.pulsar.shade.org.apache.pulsar.common.api.proto.MessageMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Feeds a cursor with entries: "a0" to "a2" are the chunks of message a, and "x" is a whole
 * message.
 */
class PartitionCursorTest {
    private final List<String> losses = new ArrayList<>();
    private PartitionCursor cursor = cursor(null);
    private long publishMillis = 1;

    @Test
    void acknowledgementStopsBeforeTheFirstChunkOfAnUncommittedMessage() {
        assertThat(feed(0, "x", "a0", "y", "b0", "a1", "a2")).containsExactly("x", "y", "a0a1a2");
        cursor.onCommit(id(2));
        assertThat(cursor.nextAcknowledgement()).isEqualTo(id(0));
        cursor.onCommit(id(5));
        assertThat(cursor.nextAcknowledgement()).isEqualTo(id(2));

        cursor = cursor(id(5));
        assertThat(cursor.nextAcknowledgement()).isNull();
        assertThat(feed(3, "b0", "a1", "a2", "b1", "b2")).containsExactly("b0b1b2");
        assertThat(cursor.nextAcknowledgement()).isNull();
        cursor.onCommit(id(7));
        assertThat(cursor.nextAcknowledgement()).isEqualTo(id(7));
        assertThat(losses).isEmpty();
    }

    @Test
    void redeliveredAndResentChunksAreIgnored() {
        assertThat(feed(0, "a0", "x", "a1")).containsExactly("x");
        assertThat(feed(0, "a0", "x", "a1", "a1", "a2", "a1", "a2")).containsExactly("a0a1a2");
        assertThat(losses).isEmpty();
        assertThat(cursor.heldBytes()).isZero();
    }

    @Test
    void missingChunksAreReported() {
        assertThat(feed(0, "a1", "a2", "b0", "b2")).isEmpty();
        assertThat(losses).hasSize(2);
    }

    @Test
    void onlyAnOldAndIdleMessageIsAbandoned() {
        assertThat(feed(0, "a0", "x")).containsExactly("x");
        cursor.discardAbandoned(0);
        publishMillis += Duration.ofMinutes(11).toMillis();
        assertThat(feed(2, "y")).containsExactly("y");
        cursor.onCommit(id(2));
        cursor.discardAbandoned(-1);
        assertThat(cursor.nextAcknowledgement()).isNull();

        cursor.discardAbandoned(0);
        assertThat(cursor.nextAcknowledgement()).isEqualTo(id(2));
        assertThat(losses).isEmpty();
        assertThat(feed(3, "a1", "a2")).isEmpty();
        assertThat(losses).hasSize(1);
    }

    private PartitionCursor cursor(@Nullable MessageId committed) {
        return new PartitionCursor("orders", committed, 1 << 20, (loss, _) -> losses.add(loss));
    }

    private static MessageIdImpl id(int entry) {
        return new MessageIdImpl(1, entry, -1);
    }

    /** Returns the values that the cursor delivers. */
    private List<String> feed(int firstEntry, String... entries) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < entries.length; i++) {
            String entry = entries[i];
            var metadata = new MessageMetadata().setPublishTime(publishMillis);
            if (entry.length() > 1) {
                metadata.setUuid(entry.substring(0, 1))
                        .setChunkId(entry.charAt(1) - '0')
                        .setNumChunksFromMsg(3);
            }
            MessageImpl<byte[]> message =
                    MessageImpl.create(
                            metadata,
                            ByteBuffer.wrap(entry.getBytes(UTF_8)),
                            Schema.BYTES,
                            "orders");
            message.setMessageId(id(firstEntry + i));
            PartitionCursor.Payload payload = cursor.accept(message, 0);
            if (payload != null) {
                values.add(new String(payload.value(), UTF_8));
            }
        }
        return values;
    }
}
