// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admission;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.protocol.TrafficMeter;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Decides whether one admitted client may publish and receive now, and charges its messages to its
 * tenant's rates. Confined to the connection's event loop, except for {@link #endReason}.
 */
final class ClientThrottle {
    /** The bytes that are accepted during a wait: one round of reads, of 16 times 64 KB. */
    private static final int MAX_BYTES_WHILE_WAITING = 1 << 20;

    private static final Refusal OVER_RATE =
            new Refusal(
                    Reason.BUSY,
                    "the tenant has exceeded its quota 'publish.bytes.per.second'; retry later");

    private final ClientQuota quota;
    private final EventExecutor loop;
    private final TrafficMeter meter;
    private final RateWait publishing;
    private final RateWait consuming;
    private volatile @Nullable Refusal endReason;

    ClientThrottle(
            ClientQuota quota,
            TrafficMeter meter,
            EventExecutor loop,
            Runnable resumePublishes,
            Runnable resumeDeliveries) {
        this.quota = quota;
        this.meter = meter;
        this.loop = loop;
        this.publishing = new RateWait(quota.publishing(), loop, resumePublishes);
        this.consuming = new RateWait(quota.consuming(), loop, resumeDeliveries);
    }

    /** Stops all further publishes and deliveries. Returns false if they were stopped already. */
    boolean end(String reason) {
        if (endReason != null) {
            return false;
        }
        endReason = new Refusal(Reason.NOT_AUTHENTICATED, reason);
        publishing.cancel();
        consuming.cancel();
        return true;
    }

    /** Returns why the admission has ended, or null while it lasts. Thread-safe. */
    @Nullable Refusal endReason() {
        return endReason;
    }

    /** Throws if the admission has ended. */
    void requireAdmitted() {
        Refusal ended = endReason;
        if (ended != null) {
            throw ended.asException();
        }
    }

    /** Begins a wait if the tenant is over its rate, so that reconnecting does not end a wait. */
    void awaitPublishDebt() {
        publishing.awaitDebt();
    }

    TrafficMeter meter() {
        return meter;
    }

    boolean isPublishable() {
        return !publishing.isWaiting();
    }

    /**
     * Charges a message and returns true if it may be published. Otherwise releases its payload and
     * passes the refusal to the callback later.
     */
    boolean admit(Message message, @Nullable PublishCallback callback) {
        Refusal refusal =
                publishing.bytesWhileWaiting() < MAX_BYTES_WHILE_WAITING ? endReason : OVER_RATE;
        if (refusal != null) {
            message.payload().release();
            if (callback != null) {
                loop.execute(() -> callback.completed(refusal));
            }
            return false;
        }
        charge(message);
        return true;
    }

    /** Counts a published message and charges it to the tenant's rate. */
    void charge(Message message) {
        meter.published(message.address(), message.payload().readableBytes());
        if (quota.isLimited()) {
            publishing.charge(sizeBytes(message.address(), message.payload(), message.headers()));
        }
    }

    boolean holdsDeliveries() {
        return consuming.isWaiting() || endReason != null;
    }

    /** Returns the bytes to pass to {@link #delivered} if the protocol accepts the delivery. */
    long costOf(Delivery delivery) {
        return quota.isLimited()
                ? sizeBytes(delivery.address(), delivery.payload(), delivery.headers())
                : 0;
    }

    void delivered(long bytes) {
        if (bytes > 0) {
            consuming.charge(bytes);
        }
    }

    private static long sizeBytes(Address address, ByteBuf payload, List<Header> headers) {
        long bytes = (long) address.bytes().length + payload.readableBytes();
        for (int i = 0; i < headers.size(); i++) {
            Header header = headers.get(i);
            bytes += header.name().length() + header.value().length;
        }
        return bytes;
    }
}
