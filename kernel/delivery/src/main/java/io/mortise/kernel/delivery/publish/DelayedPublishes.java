// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.Placement;
import io.mortise.kernel.delivery.append.Publish;
import io.mortise.kernel.delivery.append.SequencedListener;
import io.mortise.kernel.delivery.message.MessageHeaders;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessage.Property;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stores publishes as held messages if their own due time or their topic's delay postpones them.
 * The publisher is under backpressure until they are durable. Confined to one event loop.
 */
public final class DelayedPublishes {
    public static final String OWNER = "publishers";

    /**
     * The owner of exactly-once publishes, which are undecided until their session has recorded
     * them.
     */
    public static final String EXACTLY_ONCE_OWNER = "sessions";

    private final HeldMessages held;
    private final LoopTurn turn;

    DelayedPublishes(HeldMessages held, LoopTurn turn) {
        this.held = held;
        this.turn = turn;
    }

    /**
     * Stores a publish as a held message, or refuses it if it is retained.
     *
     * @param headers the encoded headers of the message
     */
    void hold(Placement place, Publish publish, MessageHeaders headers, long nowMillis) {
        PartitionWriter writer = place.writer;
        if (publish.message().retained()) {
            // The table of retained messages refers to offsets in the topic's log.
            var refusal =
                    new Refusal(
                            Reason.UNSUPPORTED,
                            "topic '"
                                    + writer.topic().name()
                                    + "' delays its messages, so it does not accept retained"
                                    + " messages");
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
        SequencedListener session = publish.sequenced();
        if (publish.exactlyOnce() != null && session != null) {
            var undecided =
                    new HeldMessage(
                            key,
                            value,
                            withDueTime(decode(headers), due),
                            true,
                            HeldMessage.UNDECIDED);
            held.hold(EXACTLY_ONCE_OWNER, writer.topic(), writer.index(), undecided)
                    .whenComplete(
                            (id, failed) ->
                                    turn.execute(
                                            () -> {
                                                if (failed == null) {
                                                    session.held(id, due);
                                                    publish.who().resumed();
                                                } else {
                                                    completed(publish, failed);
                                                }
                                            }));
            return;
        }
        held.hold(
                        OWNER,
                        writer.topic(),
                        writer.index(),
                        new HeldMessage(key, value, decode(headers), true, due))
                .whenComplete((_, failed) -> turn.execute(() -> completed(publish, failed)));
    }

    /** Adds the due time for recovery, and removes the header that only a topic's log needs. */
    private static List<Property> withDueTime(List<Property> headers, long dueMillis) {
        headers.removeIf(
                it ->
                        it.name().equals(HeaderNames.EXACTLY_ONCE)
                                || it.name().equals(HeaderNames.DUE));
        headers.add(
                new Property(
                        HeaderNames.DUE,
                        ByteBuffer.allocate(Long.BYTES).putLong(dueMillis).array()));
        return headers;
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
