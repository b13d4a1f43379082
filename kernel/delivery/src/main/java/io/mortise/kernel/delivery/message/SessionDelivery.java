// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A record combined with the attributes of one delivery. An instance is reused for successive
 * subscribers. Confined to the record's event loop.
 */
final class SessionDelivery implements Delivery {
    private static final int[] NO_IDENTIFIERS = {};

    private final RecordView record;
    private int qos;
    private boolean retained;
    private boolean duplicate;
    private int deliveryId;
    private int[] identifiers = NO_IDENTIFIERS;

    SessionDelivery(RecordView record) {
        this.record = record;
    }

    void set(int deliveredQos, boolean retainFlag, boolean again, int id, int[] subscriptions) {
        qos = deliveredQos;
        retained = retainFlag;
        duplicate = again;
        deliveryId = id;
        identifiers = subscriptions;
    }

    @Override
    public int qos() {
        return qos;
    }

    @Override
    public boolean retained() {
        return retained;
    }

    @Override
    public boolean duplicate() {
        return duplicate;
    }

    @Override
    public int deliveryId() {
        return deliveryId;
    }

    @Override
    public int[] subscriptionIdentifiers() {
        return identifiers;
    }

    // The remaining methods delegate to the record.

    @Override
    public long offset() {
        return record.offset();
    }

    @Override
    public Address address() {
        return record.address();
    }

    @Override
    public ByteBuf payload() {
        return record.payload();
    }

    @Override
    public List<Header> headers() {
        return record.headers();
    }

    @Override
    public @Nullable ByteBuf reserved(char letter) {
        return record.reserved(letter);
    }

    @Override
    public long remainingExpirySeconds() {
        return record.remainingExpirySeconds();
    }

    @Override
    public boolean utf8Payload() {
        return record.utf8Payload();
    }

    @Override
    public long timestampMillis() {
        return record.timestampMillis();
    }

    @Override
    public @Nullable ReferenceCounted attachment(int kind) {
        return record.attachment(kind);
    }

    @Override
    public void attach(int kind, ReferenceCounted encoding) {
        record.attach(kind, encoding);
    }
}
