// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.OriginCheck;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.protocol.rocketmq.mapping.StoredMessageEncoder;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Finds a topic's messages by key, unique key or tag. There is no index, so the queues are scanned
 * backwards from the query's end time for as long as a client waits. Confined to the connection's
 * event loop.
 */
final class KeyQuery {
    private static final long TIME_NANOS = TimeUnit.MILLISECONDS.toNanos(2500);
    private static final int STEP_OFFSETS = 4096;
    private static final int MAX_MESSAGES = 64;
    private static final int MAX_BYTES = 8 << 20;

    /** The offsets of a queue that remain to be scanned. */
    private record Range(Partition partition, long from, long to) {}

    private final Request request;
    private final Clock clock;
    private final Topic topic;
    private final OriginCheck origins;
    private final String key;
    private final String property;
    private final int wanted;
    private final long beginMillis;
    private final long endMillis;
    private final long startNanos;
    private final StoredMessageEncoder form;
    private final ArrayDeque<Range> ranges = new ArrayDeque<>();

    /**
     * The offsets from the first message after the end time on. They are scanned last, and can
     * match only if timestamps are out of order.
     */
    private final ArrayDeque<Range> laterRanges = new ArrayDeque<>();

    private final ByteBuf body = Unpooled.buffer();
    private int count;

    KeyQuery(Services services, Request request) {
        Fields fields = request.fields();
        this.request = request;
        this.clock = services.clock();
        this.topic =
                services.catalog().require(request.caller(), Operation.READ, fields.text("topic"));
        this.origins = new OriginCheck(request.caller(), services.names(), topic);
        this.key = fields.text("key");
        String index =
                fields.flag("_UNIQUE_KEY_QUERY", false) ? "U" : fields.text("indexType", "K");
        this.property =
                switch (index) {
                    case "U" -> Properties.UNIQUE_KEY;
                    case "T" -> Properties.TAGS;
                    default -> Properties.KEYS;
                };
        this.wanted = Math.clamp(fields.number("maxNum"), 1, MAX_MESSAGES);
        this.beginMillis = fields.number("beginTimestamp");
        this.endMillis = fields.number("endTimestamp");
        this.startNanos = clock.nanoTime();
        this.form = request.connection().readers().form(topic);
    }

    void begin() {
        List<CompletionStage<?>> bounded = new ArrayList<>();
        for (int i = 0; i < topic.partitionCount(); i++) {
            Partition partition = Catalog.partition(topic, i);
            CompletionStage<Long> end =
                    endMillis == Long.MAX_VALUE
                            ? CompletableFuture.completedFuture(partition.lastStableOffset())
                            : MessageLookup.offsetAt(request, partition, endMillis + 1);
            bounded.add(
                    MessageLookup.offsetAt(request, partition, beginMillis)
                            .thenAcceptBoth(
                                    end,
                                    (from, to) -> addRanges(partition, from, Math.max(from, to))));
        }
        request.after(Remoting.all(bounded), _ -> step());
    }

    private void addRanges(Partition partition, long from, long to) {
        ranges.add(new Range(partition, from, to));
        if (to < partition.lastStableOffset()) {
            laterRanges.add(new Range(partition, to, partition.lastStableOffset()));
        }
    }

    private void step() {
        ArrayDeque<Range> next = ranges.isEmpty() ? laterRanges : ranges;
        if (next.isEmpty()
                || full()
                || request.connection().ending()
                || clock.nanoTime() - startNanos > TIME_NANOS) {
            answer();
            return;
        }
        Range range = next.remove();
        long from = Math.max(range.from(), range.to() - STEP_OFFSETS);
        if (from > range.from()) {
            next.add(new Range(range.partition(), range.from(), from));
        }
        request.after(
                MessageLookup.scan(
                        request,
                        range.partition(),
                        from,
                        range.to(),
                        it -> offer(range.partition(), it)),
                _ -> step());
    }

    private boolean full() {
        return count >= wanted || body.readableBytes() >= MAX_BYTES;
    }

    private void offer(Partition partition, StoredMessage message) {
        if (!full()
                && message.timestampMillis() >= beginMillis
                && message.timestampMillis() <= endMillis
                && matches(MessageMapping.properties(message))
                && origins.refusal(message) == null) {
            form.write(body, partition.index(), message);
            count++;
        }
    }

    private boolean matches(Map<String, String> properties) {
        String value = properties.getOrDefault(property, "");
        return property.equals(Properties.KEYS)
                ? (" " + value + " ").contains(" " + key + " ")
                : value.equals(key);
    }

    /** Explains a result that is empty or incomplete. */
    private @Nullable String remark() {
        if (count >= wanted) {
            return null;
        }
        if (full()) {
            return "the result may be incomplete; it has reached the size limit";
        }
        if (!ranges.isEmpty()) {
            return (count > 0
                            ? "the result may be incomplete"
                            : "no match among the newest messages")
                    + "; the search timed out before it reached the older ones";
        }
        if (!laterRanges.isEmpty()) {
            return "the time range was searched, but the search for messages with timestamps out of"
                    + " order timed out";
        }
        return count > 0 ? null : "can not find message, maybe time range not correct";
    }

    private void answer() {
        request.answer(
                count > 0 ? ResponseCode.SUCCESS : ResponseCode.QUERY_NOT_FOUND,
                remark(),
                body,
                "indexLastUpdateTimestamp",
                clock.wallMillis(),
                "indexLastUpdatePhyoffset",
                0);
    }
}
