// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.loop.LoopContexts;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.delivery.publish.PublishRules;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.UUID;

/**
 * Publishes the broker's status below {@code $SYS/broker/}. The messages are retained in memory
 * only and are not written to a log. The values cover the whole node, so only the default tenant
 * receives them. Thread-safe.
 */
public final class SysTopics {
    private static final PartitionKey NO_LOG = new PartitionKey(new TopicId(new UUID(0, 0)), 0);

    private final LoopContexts contexts;
    private final Clock clock;
    private final RetainedIndex index = new RetainedIndex();
    private long published;

    SysTopics(LoopContexts contexts, Clock clock) {
        this.contexts = contexts;
        this.clock = clock;
    }

    /**
     * Retains a text and sends it to the subscribers at QoS 0. It is encoded once for all of them.
     *
     * @param topic the address relative to {@code $SYS/broker/}
     */
    public synchronized void publish(String topic, String text) {
        String address = PublishRules.OF_THE_BROKER + topic;
        long now = clock.wallMillis();
        ByteBuf payload = Unpooled.wrappedBuffer(text.getBytes(UTF_8));
        var message = new Message(Address.of(address), payload, List.of(), (byte) 0, true, -1);
        ByteBuf single = SingleMessage.encode(message, now);
        String key = StateLog.key(TenantId.DEFAULT, address);
        index.put(RetainedMessage.of(key, NO_LOG, 0, published++, now, single));
        contexts.deliverUnstored(TenantId.DEFAULT, single);
    }

    /** Returns true if a message is a {@code $SYS} message. */
    static boolean made(RetainedMessage message) {
        return message.partition().equals(NO_LOG);
    }

    /**
     * Returns a view that serves {@code $SYS} addresses from here and all others from {@code
     * stored}.
     */
    RetainedMessages beside(RetainedMessages stored) {
        return new RetainedMessages() {
            @Override
            public RetainedIndex.Page matching(
                    TenantId tenant, AddressFilter filter, @Nullable String from) {
                return ours(tenant, filter.text())
                        ? match(filter, from)
                        : stored.matching(tenant, filter, from);
            }

            @Override
            public void load(
                    List<RetainedMessage> messages,
                    LoopTurn turn,
                    RetainedCache.Callback callback) {
                stored.load(messages, turn, callback);
            }

            @Override
            public @Nullable RetainedMessage at(TenantId tenant, String address) {
                return ours(tenant, address) ? get(address) : stored.at(tenant, address);
            }
        };
    }

    private static boolean ours(TenantId tenant, String text) {
        return text.startsWith("$SYS/") && tenant.equals(TenantId.DEFAULT);
    }

    private synchronized RetainedIndex.Page match(AddressFilter filter, @Nullable String from) {
        return index.match(TenantId.DEFAULT, filter, from, 0);
    }

    private synchronized @Nullable RetainedMessage get(String address) {
        return index.get(StateLog.key(TenantId.DEFAULT, address));
    }
}
