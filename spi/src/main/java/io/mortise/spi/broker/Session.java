// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * A session that is attached to a connection. All methods must be called on the session's event
 * loop. Callbacks run on that loop, never before the method returns. An operation that a callback
 * confirms is durable if the session or the message requires durability.
 *
 * <p>Publishes are refused at the tenant's quota of stored bytes, as those of a {@link Publisher}
 * are. Deletions of retained messages and wills are exempt.
 */
@ProviderType
public interface Session {
    /** Returns true if an earlier session was resumed. */
    boolean present();

    /**
     * Sets the strategies of shared subscriptions. Call it before {@link #start}, with the same
     * value for all sessions: a group follows the member that joined last, and {@link
     * ShareStrategy#HASH_CLIENT_ID} makes publishing sessions store their client id in each record.
     * Without this call, {@link ShareStrategies#DEFAULT} applies.
     */
    void useStrategies(ShareStrategies strategies);

    /**
     * Makes a publish of QoS 1 fail if its outcome is unknown after a failure, for a protocol that
     * never repeats a message. The message may have been stored then. Without this call, a broker
     * node sends it to the next active node, which may store it again. The session's shared
     * subscriptions likewise drop a message that a member may have received before a failure, and
     * those with the same share name deliver a message once if several of their filters match. Call
     * it before the first publish or subscription.
     */
    void neverStoreTwice();

    /**
     * Starts delivery. Deliveries that were still in flight are repeated first, through {@link
     * Receiver#deliver} with the duplicate flag and through {@link Receiver#release}. The backlog
     * follows, and then new messages. Call this once, after the connection has been confirmed to
     * the client.
     */
    void start();

    /**
     * Publishes a message. The messages of one session to one partition keep the order of the
     * calls.
     *
     * @param message the message. The session always takes ownership of its payload, even if it
     *     refuses the message
     * @param callback called when the offset is assigned (QoS 0) or when the message is durable
     *     (QoS 1 and 2). May be null at QoS 0
     */
    void publish(Message message, @Nullable PublishCallback callback);

    /**
     * Publishes a message like {@link #publish}, but without checking the access rules for topics.
     * This is for a protocol that exposes resources other than topics and has already checked the
     * rules for those. Never use it for an address that a client chose.
     */
    void publishAuthorized(Message message, PublishCallback callback);

    /**
     * Publishes a message exactly once (QoS 2). If the identifier is already known and has not been
     * released, the message is not published again.
     *
     * @param identifier the packet identifier, from 1 to 65535
     * @param message the message. The session takes ownership of its payload
     */
    void publishExactlyOnce(int identifier, Message message, PublishCallback callback);

    /**
     * Releases an identifier that was passed to {@link #publishExactlyOnce}.
     *
     * @param callback called once the release is durable. Its argument {@code known} is true if the
     *     session had the identifier
     */
    void release(int identifier, ReleaseCallback callback);

    /**
     * Returns true if the session can accept more publishes, and false to signal backpressure. The
     * connection should then stop reading until {@link Receiver#publishable} is called. Messages
     * that the connection has already read are still accepted.
     */
    boolean publishable();

    /**
     * Adds or replaces subscriptions and reports the result of each, in order. Retained messages
     * are then sent as the subscriptions request.
     */
    void subscribe(List<Subscription> subscriptions, SubscribeCallback callback);

    /** Removes subscriptions and reports for each filter whether it was subscribed. */
    void unsubscribe(List<AddressFilter> filters, UnsubscribeCallback callback);

    /**
     * Like {@link #unsubscribe}, but a filter that was requested both with and without a replay
     * stays subscribed until both requests are withdrawn.
     */
    void withdraw(List<Unsubscription> requests, UnsubscribeCallback callback);

    /**
     * Returns the stage of a delivery, so that a protocol can refuse the wrong kind of
     * acknowledgement.
     */
    DeliveryStage stage(int deliveryId);

    /**
     * Completes a delivery, after the client has acknowledged it (QoS 1) or completed it (QoS 2).
     * An unknown identifier is ignored.
     */
    void acknowledge(int deliveryId);

    /**
     * Records that the client has received a QoS 2 delivery (PUBREC), so that it is never delivered
     * again.
     *
     * @param callback called once the receipt is durable. Its argument {@code known} is false if
     *     the identifier is not in flight
     */
    void received(int deliveryId, ReleaseCallback callback);

    /** Resumes delivery after {@link Receiver#deliver} returned false. */
    void resume();

    /**
     * Runs a task once the receiver has accepted the messages that were durable on this node at the
     * time of the call, including a backlog. Shared subscriptions and retained messages are not
     * awaited, nor the end of a burst that was appended to a {@link Partition} directly. The task
     * does not run if the session closes first.
     */
    void afterDeliveries(Runnable task);

    /**
     * Opens a reader that starts at {@code offset}, or at the log start offset if that is higher,
     * and follows new messages. The caller must check that the client is authorized to read, and
     * must close the reader before it closes the session.
     */
    MessageReader read(Partition partition, long offset, MessageReader.Listener listener);

    /**
     * Replaces the session's receiver when a new version of a plugin adopts the connection. Call
     * {@link #resume} afterwards, since the old receiver may have declined a delivery.
     *
     * @throws RefusedException with {@code UNSUPPORTED} if this session cannot change its receiver
     */
    void rebind(Receiver receiver);

    /** Replaces the session expiry interval that was given when the session was opened. */
    void updateExpiry(long expirySeconds);

    /**
     * Detaches the connection from the session. No messages are delivered afterwards. Has no effect
     * after {@link Receiver#closed} was called.
     */
    void close(End end);

    /** The acknowledgement that the session expects next for a delivery in flight. */
    enum DeliveryStage {
        /** The identifier is not in flight, or the session does not report stages. */
        UNKNOWN,
        /** A QoS 1 delivery waits for {@link Session#acknowledge}. */
        AWAITS_ACKNOWLEDGEMENT,
        /** A QoS 2 delivery waits for {@link Session#received}. */
        AWAITS_RECEIPT,
        /** A QoS 2 delivery was received, and waits for {@link Session#acknowledge}. */
        AWAITS_COMPLETION
    }

    /** The way in which a connection ended. */
    enum End {
        /** The client disconnected normally. Its will is discarded. */
        NORMAL,
        /** The client disconnected normally and requested that its will be published. */
        WITH_WILL,
        /** The connection ended in any other way. The will is published. */
        ABNORMAL
    }

    /** A callback for the result of a publish. */
    @FunctionalInterface
    interface PublishCallback extends io.mortise.spi.broker.PublishCallback {}

    /** A callback that is called when a step of the QoS 2 handshake is durable or was refused. */
    @FunctionalInterface
    interface ReleaseCallback {
        void completed(boolean known, @Nullable Refusal refusal);
    }

    /** A callback for the result of a subscribe request. */
    @FunctionalInterface
    interface SubscribeCallback {
        /**
         * Called with the result of each subscription.
         *
         * @param refusals one element per requested subscription, which is null if the subscription
         *     was granted
         */
        void completed(List<@Nullable Refusal> refusals);
    }

    /** A callback for the result of an unsubscribe request. */
    @FunctionalInterface
    interface UnsubscribeCallback {
        /**
         * Called with the result of the request.
         *
         * @param existed one element per filter, which is true if the subscription existed
         */
        void completed(List<Boolean> existed, @Nullable Refusal refusal);
    }
}
