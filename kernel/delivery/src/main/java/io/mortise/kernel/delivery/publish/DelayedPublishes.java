// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.Placement;
import io.mortise.kernel.delivery.append.Publish;
import io.mortise.kernel.delivery.append.PublishingClient;
import io.mortise.kernel.delivery.append.SequencedListener;
import io.mortise.kernel.delivery.message.MessageHeaders;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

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

    /** The owner of the messages of plugins' transactions, which are undecided until the commit. */
    public static final String TRANSACTION_OWNER = "transactions";

    private static final long RETRY_NANOS = 10_000_000;

    private final HeldMessages held;
    private final DeliveryServices services;
    private final RetainedSink retained;
    private final LoopTurn turn;

    DelayedPublishes(
            HeldMessages held, DeliveryServices services, RetainedSink retained, LoopTurn turn) {
        this.services = services;
        this.retained = retained;
        this.held = held;
        this.turn = turn;
    }

    /**
     * Stores a publish as a held message.
     *
     * @param headers the encoded headers of the message
     */
    void hold(Placement place, Publish publish, MessageHeaders headers, long nowMillis) {
        PartitionWriter writer = place.writer;
        Refusal refusal = publish.message().retained() ? admitRetained(place, publish) : null;
        if (refusal != null) {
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
        List<Property> decoded = decode(headers.bytes(), headers.count());
        SequencedListener session = publish.sequenced();
        if (publish.exactlyOnce() != null && session != null) {
            HeldMessage undecided = undecided(key, value, decoded, due);
            new Write(
                            publish,
                            value.length,
                            () ->
                                    held.hold(
                                            EXACTLY_ONCE_OWNER,
                                            writer.topic(),
                                            writer.index(),
                                            undecided),
                            id -> {
                                session.held(id, due);
                                publish.who().resumed();
                            })
                    .attempt();
            return;
        }
        var message = new HeldMessage(key, value, decoded, true, due);
        new Write(
                        publish,
                        value.length,
                        () -> store(publish.who(), writer, message),
                        _ -> completed(publish, null))
                .attempt();
    }

    private CompletionStage<Long> store(
            PublishingClient who, PartitionWriter to, HeldMessage message) {
        // AMQP publishes its dead letters as the broker.
        boolean exempt = who.isDelayAdmitted() || who.principal().isBroker();
        return exempt && held instanceof ExemptHolding holding
                ? holding.holdExempt(OWNER, to.topic(), to.index(), message)
                : held.hold(OWNER, to.topic(), to.index(), message);
    }

    private @Nullable Refusal admitRetained(Placement place, Publish publish) {
        return retained.admit(
                place.writer.topic().tenant(),
                place.address,
                publish.message(),
                publish.who().isExemptFromQuotas());
    }

    /**
     * The write of one message. While the store is busy, it counts against the memory for frames,
     * and the client's later requests wait behind it.
     */
    private final class Write {
        private final Publish publish;
        private final int bytes;
        private final Supplier<CompletionStage<Long>> store;
        private final LongConsumer onHeld;

        /** Null unless the message has had to wait. */
        private @Nullable Registration charge;

        Write(
                Publish publish,
                int bytes,
                Supplier<CompletionStage<Long>> store,
                LongConsumer onHeld) {
            this.publish = publish;
            this.bytes = bytes;
            this.store = store;
            this.onHeld = onHeld;
        }

        void attempt() {
            CompletableFuture<Long> result = store.get().toCompletableFuture();
            if (result.isCompletedExceptionally()
                    && TopicRoutes.refusal(result.exceptionNow()).reason() == Reason.BUSY) {
                retryLater();
                return;
            }
            var _ =
                    result.whenComplete(
                            (id, failed) ->
                                    turn.execute(
                                            failed == null
                                                    ? () -> onHeld.accept(id)
                                                    : () -> completed(publish, failed)));
            if (charge != null) {
                charge.close();
                publish.who().sequence().release();
            }
        }

        private void retryLater() {
            if (charge == null) {
                charge = services.memory().charge(bytes);
                publish.who().sequence().hold();
            }
            Registration charged = charge;
            services.scheduler()
                    .schedule(
                            () -> {
                                if (!turn.execute(this::attempt)) {
                                    charged.close();
                                }
                            },
                            RETRY_NANOS);
        }
    }

    /** Adds the due time for recovery, and removes the header that only a topic's log needs. */
    static HeldMessage undecided(
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<Property> headers,
            long dueMillis) {
        headers.removeIf(
                it ->
                        it.name().equals(HeaderNames.EXACTLY_ONCE)
                                || it.name().equals(HeaderNames.DUE));
        headers.add(
                new Property(
                        HeaderNames.DUE,
                        ByteBuffer.allocate(Long.BYTES).putLong(dueMillis).array()));
        return new HeldMessage(key, value, headers, true, HeldMessage.UNDECIDED);
    }

    /** Releases an undecided publish at its stored due time, unless it was released before. */
    public static CompletionStage<Boolean> releaseAtDueTime(
            HeldMessages held, String owner, long id) {
        return held.read(owner, id)
                .thenCompose(
                        found ->
                                held.release(
                                        owner, id, found == null ? 0 : dueMillis(found.message())));
    }

    private static long dueMillis(HeldMessage message) {
        for (Property header : message.headers()) {
            byte[] value = header.value();
            if (header.name().equals(HeaderNames.DUE) && value != null) {
                return ByteBuffer.wrap(value).getLong();
            }
        }
        return 0;
    }

    private static void completed(Publish publish, @Nullable Throwable failed) {
        PublishCallback callback = publish.callback();
        if (callback != null) {
            callback.completed(failed == null ? null : TopicRoutes.refusal(failed));
        }
        publish.who().resumed();
    }

    static List<Property> decode(ByteBuf bytes, int count) {
        var cursor = new HeaderCursor();
        cursor.reset(bytes, bytes.readerIndex(), bytes.writerIndex(), count);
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
