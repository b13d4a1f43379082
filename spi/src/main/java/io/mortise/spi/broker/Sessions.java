// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The registry of sessions. */
@ProviderType
public interface Sessions {
    /**
     * Opens or resumes a session. If another connection has the session with the same tenant and
     * client id, that connection first receives {@link Receiver#closed} with {@code TAKEN_OVER}.
     *
     * <p>The callback is called on {@code request.loop()}, once the session state that it confirms
     * is durable. All later calls to the session and its receiver are made on that loop as well.
     */
    void open(SessionRequest request, Receiver receiver, OpenCallback callback);

    /**
     * Opens a session like the overload without {@code gone}. If the client disconnects while the
     * request waits, the request is refused and changes no session.
     *
     * @param gone returns true if the client has disconnected. It may be called from any thread
     */
    void open(
            SessionRequest request, BooleanSupplier gone, Receiver receiver, OpenCallback callback);

    /**
     * Returns false only if no connected session and no queue of the tenant has a filter that
     * matches the address. Returns true when unsure. Disconnected sessions, and readers of whole
     * partitions such as Kafka consumers, do not count. May be called from any thread, and does not
     * block.
     */
    boolean hasSubscribers(TenantId tenant, Address address);

    /**
     * The counts of a shared subscription. They may start again after a restart or failover.
     *
     * @param arrived the messages that the group has received
     * @param finished those that are neither waiting nor with a member
     * @since 1.2
     */
    record GroupProgress(long arrived, long finished) {}

    /**
     * Returns the counts of a shared subscription, which are 0 if it has no group. May be called
     * from any thread, and does not block. The stage may complete on any thread, and fails if the
     * counts cannot be read at present.
     *
     * @since 1.2
     */
    CompletionStage<GroupProgress> groupProgress(TenantId tenant, AddressFilter shared);

    /**
     * The parameters with which a connection opens a session.
     *
     * @param clientId the client id, which must not be empty
     * @param loop the connection's event loop, which must be single-threaded
     * @param cleanStart true to discard the state of an earlier session
     * @param expirySeconds how long the session is kept after the connection ends. With 0 it ends
     *     with the connection, and with 0xFFFFFFFF it never expires
     * @param receiveMaximum the maximum number of unacknowledged deliveries with QoS 1 and 2
     * @param will the message to publish unless the connection ends with {@link
     *     Session.End#NORMAL}, or null. The session takes ownership of its payload
     */
    record SessionRequest(
            Principal principal,
            String host,
            String clientId,
            Executor loop,
            boolean cleanStart,
            long expirySeconds,
            int receiveMaximum,
            @Nullable Will will) {}

    /**
     * A Will Message (MQTT 5.0, section 3.1.2.5).
     *
     * @param delaySeconds the delay between the end of the connection and the publication. The will
     *     is published no later than the end of the session
     */
    record Will(Message message, long delaySeconds) {}

    /** A callback for the result of opening a session. */
    @FunctionalInterface
    interface OpenCallback {
        /**
         * Called once, on the connection's event loop. Exactly one of the arguments is non-null.
         */
        void completed(@Nullable Session session, @Nullable Refusal refusal);
    }
}
