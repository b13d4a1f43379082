// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Receives a protocol's reports of published and delivered messages, and creates spans for them in
 * the trace that their {@code traceparent} header identifies.
 *
 * <p>Check {@link #active} first, because all other methods allocate objects. Messages are borrowed
 * and never modified. Methods may be called from any thread, and none of them blocks.
 */
@ProviderType
public interface Tracing {
    /** An instance that is never active, for a broker without tracing. */
    Tracing NONE = new NoTracing();

    /** Returns true if a tracing plugin is running. This costs one volatile read. */
    boolean active();

    /**
     * Reports that a message is about to be published.
     *
     * @return the callback to publish the message with. It wraps {@code callback}, or is {@code
     *     callback} itself if the message is not traced
     */
    PublishCallback publishing(Peer peer, Message message, PublishCallback callback);

    /**
     * Reports that one record batch from a client is about to be appended.
     *
     * @param batch the validated batch, between the reader and writer index
     * @return a callback to be called once with the result of the append, or null if none of the
     *     records is traced
     */
    @Nullable Appending appending(Peer peer, String topic, int partition, ByteBuf batch);

    /**
     * Reports that a message was written to a client.
     *
     * @param queue the queue that the message came from, or null if it came from a subscription
     * @param again true if the client may have received the message before
     */
    void delivered(Peer peer, StoredMessage message, @Nullable String queue, boolean again);

    /**
     * Reports that complete batches are being sent to a client. Parts that are in files are not
     * read, so their records get no spans.
     *
     * @param from the offset that the client requested. The client skips earlier records
     */
    void fetched(Peer peer, String topic, int partition, FetchedBatches batches, long from);

    /**
     * The client that publishes or receives a message.
     *
     * @param protocol the protocol name in lower case, such as {@code mqtt}
     * @param clientId the id that the client gave for itself; may be empty
     * @param host the client's address
     */
    record Peer(String protocol, TenantId tenant, String clientId, String host) {}

    /** An append in progress whose batch contains traced records. */
    @ProviderType
    interface Appending {
        /**
         * Reports that the batch has reached the requested durability or was refused.
         *
         * @param baseOffset the offset of the first record, or -1 if the batch was refused
         * @param refusal the reason for the failure, or null on success
         */
        void completed(long baseOffset, @Nullable Refusal refusal);
    }
}
