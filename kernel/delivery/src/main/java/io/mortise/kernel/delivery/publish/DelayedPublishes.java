// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.Placement;
import io.mortise.kernel.delivery.append.Publish;
import io.mortise.kernel.delivery.message.MessageHeaders;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessage.Property;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.PublishCallback;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stores publishes as held messages if their own due time or their topic's delay postpones them.
 * The publisher is under backpressure until they are durable. Confined to one event loop.
 */
public final class DelayedPublishes {
    public static final String OWNER = "publishers";

    private final HeldMessages held;
    private final LoopTurn turn;

    DelayedPublishes(HeldMessages held, LoopTurn turn) {
        this.held = held;
        this.turn = turn;
    }

    /**
     * Stores a publish as a held message, or refuses it if it is retained or exactly-once.
     *
     * @param headers the encoded headers of the message
     */
    void hold(Placement place, Publish publish, MessageHeaders headers, long nowMillis) {
        PartitionWriter writer = place.writer;
        if (publish.exactlyOnce() != null || publish.message().retained()) {
            // Crash recovery finds both kinds of message by their offset in the topic's log.
            var refusal =
                    new Refusal(
                            Reason.UNSUPPORTED,
                            "topic '"
                                    + writer.topic().name()
                                    + "' delays its messages, so it accepts neither retained"
                                    + " messages nor QoS 2 messages from a persistent session");
            turn.execute(() -> publish.refuse(refusal));
            return;
        }
        byte[] key =
                place.keyLength < 0
                        ? null
                        : Arrays.copyOfRange(
                                place.address.bytes(),
                                place.keyFrom,
                                place.keyFrom + place.keyLength);
        byte[] value = ByteBufUtil.getBytes(publish.message().payload());
        publish.message().payload().release();
        long due = headers.dueMillis() > 0 ? headers.dueMillis() : nowMillis + writer.delayMillis();
        publish.who().stalled();
        held.hold(
                        OWNER,
                        writer.topic(),
                        writer.index(),
                        new HeldMessage(key, value, decode(headers), true, due))
                .whenComplete((_, failed) -> turn.execute(() -> completed(publish, failed)));
    }

    private static void completed(Publish publish, @Nullable Throwable failed) {
        PublishCallback callback = publish.callback();
        if (callback != null) {
            callback.completed(failed == null ? null : TopicRoutes.refusal(failed));
        }
        publish.who().resumed();
    }

    private static List<Property> decode(MessageHeaders headers) {
        ByteBuf bytes = headers.bytes();
        var cursor = new HeaderCursor();
        cursor.reset(bytes, bytes.readerIndex(), bytes.writerIndex(), headers.count());
        List<Property> all = new ArrayList<>();
        while (cursor.next()) {
            all.add(
                    new Property(
                            bytes.toString(cursor.nameIndex(), cursor.nameLength(), UTF_8),
                            ByteBufUtil.getBytes(
                                    bytes, cursor.valueIndex(), cursor.valueLength())));
        }
        return all;
    }
}
