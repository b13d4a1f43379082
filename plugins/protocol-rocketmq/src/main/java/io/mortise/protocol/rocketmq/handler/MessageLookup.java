// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.RemotingConnection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Finds individual messages and offsets in logs. Call these methods on the connection's event loop,
 * where their stages also complete.
 */
final class MessageLookup {
    private static final int READ_BYTES = 256 << 10;

    private MessageLookup() {}

    /** A message and its location. */
    record Found(
            Topic topic, int partition, long offset, long storeMillis, RocketMessage message) {}

    /**
     * Reads the message at a {@link MessageIds} position, if the caller may read its topic.
     *
     * @param likely the names of the topics to try first
     */
    static CompletionStage<Found> byPosition(
            Services services, Request request, long position, List<String> likely) {
        Caller caller = request.caller();
        String name =
                likely.stream()
                        .filter(it -> holds(services.catalog().find(caller.tenant(), it), position))
                        .findFirst()
                        .orElseGet(() -> onlyTopicOf(services, caller, position));
        Topic topic = services.catalog().require(caller, Operation.READ, name);
        Partition partition = Catalog.partition(topic, MessageIds.partition(topic, position));
        long offset = MessageIds.offset(position, partition.highWatermark());
        List<Found> found = new ArrayList<>();
        var origins = new OriginCheck(caller, services.names(), topic);
        var denial = new AtomicReference<@Nullable Refusal>();
        return scan(
                        request,
                        partition,
                        offset,
                        offset + 1,
                        it -> {
                            denial.set(origins.refusal(it));
                            found.add(
                                    new Found(
                                            topic,
                                            partition.index(),
                                            offset,
                                            it.timestampMillis(),
                                            MessageMapping.message(it)));
                        })
                .thenApply(
                        _ -> {
                            Refusal refusal = denial.get();
                            if (refusal != null) {
                                throw refusal.asException();
                            }
                            if (found.isEmpty()) {
                                throw noMessage(position);
                            }
                            return found.getFirst();
                        });
    }

    private static boolean holds(@Nullable Topic topic, long position) {
        return topic != null && MessageIds.partition(topic, position) >= 0;
    }

    private static String onlyTopicOf(Services services, Caller caller, long position) {
        List<String> names =
                services.catalog().all(caller).entrySet().stream()
                        .filter(it -> holds(it.getValue(), position))
                        .map(Map.Entry::getKey)
                        .toList();
        if (names.size() != 1) {
            throw noMessage(position);
        }
        return names.getFirst();
    }

    private static Rejection noMessage(long position) {
        return new Rejection(
                ResponseCode.SYSTEM_ERROR, "can not find message by the offset, " + position);
    }

    /**
     * Returns the store time of the message at an offset, in milliseconds since the epoch, or 0 if
     * there is no message.
     */
    static CompletionStage<Long> storeMillis(Request request, Partition partition, long offset) {
        var millis = new AtomicLong();
        return scan(request, partition, offset, offset + 1, it -> millis.set(it.timestampMillis()))
                .thenApply(_ -> millis.get());
    }

    /**
     * Returns the first offset stored at or after a time, or the end of the queue if there is none.
     */
    static CompletionStage<Long> offsetAt(Request request, Partition partition, long millis) {
        var found = new CompletableFuture<Long>();
        long end = partition.lastStableOffset();
        partition.offsetForTimestamp(
                Math.max(0, millis),
                request.connection().loop(),
                (offset, _, _, refusal) -> {
                    if (refusal == null) {
                        found.complete(offset < 0 ? end : Math.min(offset, end));
                    } else {
                        found.completeExceptionally(refusal.asException());
                    }
                });
        return found;
    }

    /**
     * Passes the messages from offset {@code from} (inclusive) to {@code to} (exclusive) to the
     * callback. Each message is borrowed.
     */
    static CompletionStage<Void> scan(
            Request request,
            Partition partition,
            long from,
            long to,
            Consumer<StoredMessage> each) {
        var scan =
                new Scan(
                        request.connection(),
                        partition,
                        Math.min(to, partition.lastStableOffset()),
                        each);
        scan.read(Math.max(from, partition.logStartOffset()));
        return scan.done;
    }

    private static final class Scan implements Records.Visitor {
        private final RemotingConnection connection;
        private final Partition partition;
        private final long to;
        private final Consumer<StoredMessage> each;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private @Nullable Registration reading;
        private long from;

        Scan(
                RemotingConnection connection,
                Partition partition,
                long to,
                Consumer<StoredMessage> each) {
            this.connection = connection;
            this.partition = partition;
            this.to = to;
            this.each = each;
        }

        void read(long offset) {
            from = offset;
            if (offset >= to) {
                done.complete(null);
            } else {
                reading = connection.beginRead();
                connection
                        .readers()
                        .of(partition)
                        .reader()
                        .read(offset, to - offset == 1 ? 1 : READ_BYTES, this);
            }
        }

        @Override
        public boolean visit(StoredMessage message) {
            if (message.offset() < to) {
                each.accept(message);
            }
            return message.offset() < to;
        }

        @Override
        public void ended(long nextOffset, @Nullable Refusal refusal) {
            Objects.requireNonNull(reading).close();
            if (refusal != null) {
                done.completeExceptionally(
                        new RefusedException(Reason.STORAGE_FAILED, refusal.message()));
            } else if (nextOffset >= to || nextOffset == from) {
                done.complete(null);
            } else {
                connection.loop().execute(() -> read(nextOffset));
            }
        }
    }
}
