// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.SingleMessage;
import io.mortise.kernel.delivery.publish.PublishRules;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * Publishes the broker's status below {@code $SYS/broker/}. The messages are retained in memory
 * only and are not written to a log. The values cover the whole node, so only the default tenant
 * receives them. The states of bridges are retained here too, for each tenant. Thread-safe.
 */
public final class SysTopics {
    private static final PartitionKey NO_LOG = new PartitionKey(new TopicId(new UUID(0, 0)), 0);

    private static final int MAX_BRIDGE_STATES = 10_000;
    private static final int MAX_BRIDGE_STATE_BYTES = 1024;

    private final BiConsumer<TenantId, ByteBuf> subscribers;
    private final Map<TenantId, Integer> bridgeStates = new HashMap<>();
    private final Clock clock;
    private final RetainedIndex index = new RetainedIndex();
    private long published;

    SysTopics(BiConsumer<TenantId, ByteBuf> subscribers, Clock clock) {
        this.subscribers = subscribers;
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
        subscribers.accept(TenantId.DEFAULT, single);
    }

    /** Sets the retained state of a bridge, or clears it if the payload is empty or is refused. */
    synchronized @Nullable Refusal retainBridgeState(TenantId tenant, Message state) {
        String key = StateLog.key(tenant, state.address().toString());
        if (index.get(key) != null) {
            index.remove(key);
            bridgeStates.computeIfPresent(tenant, (_, count) -> count == 1 ? null : count - 1);
        }
        if (!state.payload().isReadable()) {
            return null;
        }
        long now = clock.wallMillis();
        var message =
                new Message(
                        state.address(),
                        state.payload(),
                        state.headers(),
                        (byte) 0,
                        true,
                        state.expirySeconds());
        ByteBuf single = SingleMessage.encode(message, now);
        if (single.readableBytes() > MAX_BRIDGE_STATE_BYTES
                || bridgeStates.getOrDefault(tenant, 0) >= MAX_BRIDGE_STATES) {
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    "a tenant may have %d states of bridges, of %d bytes each"
                            .formatted(MAX_BRIDGE_STATES, MAX_BRIDGE_STATE_BYTES));
        }
        bridgeStates.merge(tenant, 1, Integer::sum);
        index.put(RetainedMessage.of(key, NO_LOG, 0, published++, now, single));
        return null;
    }

    /** Removes the states of all bridges of a tenant other than the default one. */
    synchronized void removeBridgeStates(TenantId tenant) {
        String from = null;
        do {
            RetainedIndex.Page page = index.all(tenant, from, 0);
            page.messages().forEach(state -> index.remove(state.key));
            from = page.next();
        } while (from != null);
        bridgeStates.remove(tenant);
    }

    /** Returns true if a message is a {@code $SYS} message. */
    static boolean made(RetainedMessage message) {
        return message.partition().equals(NO_LOG);
    }

    synchronized RetainedIndex.Page match(
            TenantId tenant, AddressFilter filter, @Nullable String from) {
        return index.match(tenant, filter, from, 0);
    }

    synchronized @Nullable RetainedMessage get(TenantId tenant, String address) {
        return index.get(StateLog.key(tenant, address));
    }
}
