// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Where a protocol tells of its messages, so that they get spans in the trace that their header
 * {@code traceparent} names. Ask {@link #active} first: all else makes objects. Messages are
 * borrowed and never changed. Any thread; nothing blocks.
 */
@ProviderType
public interface Tracing {
    /** Of a broker that knows no tracing. */
    Tracing NONE = () -> false;

    /** Whether a tracing plugin runs. One volatile read. */
    boolean active();

    /**
     * A message is about to be published.
     *
     * @return what to publish it with instead of {@code callback}, which it tells; that itself if
     *     the message is not traced
     */
    default PublishCallback publishing(Peer peer, Message message, PublishCallback callback) {
        return callback;
    }

    /**
     * One record batch of a client is about to be appended.
     *
     * @param batch between reader and writer index, checked
     * @return to be told once how that went; null if none of its records is traced
     */
    default @Nullable Appending appending(Peer peer, String topic, int partition, ByteBuf batch) {
        return null;
    }

    /**
     * A message was written for a client.
     *
     * @param queue that it came from; null if it came by a subscription
     * @param again the client may have had it before
     */
    default void delivered(
            Peer peer, StoredMessage message, @Nullable String queue, boolean again) {}

    /**
     * Whole batches go to a client. Their parts in files are not read, and get no spans.
     *
     * @param from the offset that the client asked for: it passes over earlier records
     */
    default void fetched(
            Peer peer, String topic, int partition, FetchedBatches batches, long from) {}

    /**
     * The client that publishes or receives.
     *
     * @param protocol in lower case, as {@code mqtt}
     * @param clientId as the client calls itself; may be empty
     * @param host its address
     */
    record Peer(String protocol, TenantId tenant, String clientId, String host) {}

    /** A batch with traced records on its way into the log. */
    @ProviderType
    interface Appending {
        /**
         * It is as durable as was asked, or is refused.
         *
         * @param baseOffset of its first record; -1 if refused
         * @param refusal null if it went well
         */
        void completed(long baseOffset, @Nullable Refusal refusal);
    }
}
