// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admission;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.ShareStrategies;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Unsubscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** The session of an admitted client. Confined to the connection's event loop. */
final class ThrottledSession implements Session {
    private final Session session;
    private final ThrottledReceiver receiver;
    private final ClientThrottle throttle;
    private final Runnable closeChannel;
    private final List<ThrottledReader> readers = new ArrayList<>(0);
    private boolean closed;

    ThrottledSession(
            Session session,
            ThrottledReceiver receiver,
            ClientThrottle throttle,
            Runnable closeChannel) {
        this.session = session;
        this.receiver = receiver;
        this.throttle = throttle;
        this.closeChannel = closeChannel;
    }

    boolean isOpen() {
        return !closed && !receiver.isClosed();
    }

    /** Calls the protocol back if neither the rate nor the broker holds the client up. */
    void notifyIfPublishable() {
        if (isOpen() && session.publishable()) {
            receiver.publishable();
        }
    }

    /** Resumes what the throttle has declined. */
    void resumeHeldDeliveries() {
        if (receiver.takeHeld() && isOpen()) {
            session.resume();
        }
        List.copyOf(readers).forEach(ThrottledReader::resumeIfHeld);
    }

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        if (throttle.admit(message, callback)) {
            session.publish(message, callback);
        }
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        if (throttle.admit(message, callback)) {
            session.publishAuthorized(message, callback);
        }
    }

    /**
     * A client must not see the throttle's refusal. If the message is a retransmission, the client
     * would reuse an identifier that the session still knows, and lose that next message.
     */
    @Override
    public void publishExactlyOnce(int identifier, Message message, PublishCallback callback) {
        if (throttle.admit(message, callback)) {
            session.publishExactlyOnce(identifier, message, callback);
        } else {
            closeChannel.run();
        }
    }

    @Override
    public boolean publishable() {
        return session.publishable() && throttle.isPublishable();
    }

    @Override
    public MessageReader read(Partition partition, long offset, MessageReader.Listener listener) {
        var reader = new ThrottledReader(partition, offset, listener);
        readers.add(reader);
        return reader;
    }

    @Override
    public void close(End end) {
        closed = true;
        List.copyOf(readers).forEach(ThrottledReader::close);
        session.close(end);
    }

    @Override
    public boolean present() {
        return session.present();
    }

    @Override
    public void rebind(Receiver next) {
        receiver.rebind(next);
        session.rebind(receiver);
    }

    @Override
    public void useStrategies(ShareStrategies strategies) {
        session.useStrategies(strategies);
    }

    @Override
    public void neverStoreTwice() {
        session.neverStoreTwice();
    }

    @Override
    public void start() {
        session.start();
    }

    @Override
    public void release(int identifier, ReleaseCallback callback) {
        session.release(identifier, callback);
    }

    @Override
    public void subscribe(List<Subscription> subscriptions, SubscribeCallback callback) {
        session.subscribe(subscriptions, callback);
    }

    @Override
    public void unsubscribe(List<AddressFilter> filters, UnsubscribeCallback callback) {
        session.unsubscribe(filters, callback);
    }

    @Override
    public void withdraw(List<Unsubscription> requests, UnsubscribeCallback callback) {
        session.withdraw(requests, callback);
    }

    @Override
    public DeliveryStage stage(int deliveryId) {
        return session.stage(deliveryId);
    }

    @Override
    public void acknowledge(int deliveryId) {
        session.acknowledge(deliveryId);
    }

    @Override
    public void received(int deliveryId, ReleaseCallback callback) {
        session.received(deliveryId, callback);
    }

    @Override
    public void resume() {
        session.resume();
    }

    @Override
    public void afterDeliveries(Runnable task) {
        session.afterDeliveries(task);
    }

    @Override
    public void updateExpiry(long expirySeconds) {
        session.updateExpiry(expirySeconds);
    }

    private final class ThrottledReader implements MessageReader {
        private final Listener listener;
        private final MessageReader reader;
        private boolean held;

        ThrottledReader(Partition partition, long offset, Listener listener) {
            this.listener = listener;
            this.reader = session.read(partition, offset, this::deliver);
        }

        private boolean deliver(long offset, Delivery delivery) {
            held = throttle.holdsDeliveries();
            if (held) {
                return false;
            }
            long bytes = throttle.costOf(delivery);
            boolean accepted = listener.deliver(offset, delivery);
            throttle.delivered(accepted ? bytes : 0);
            return accepted;
        }

        void resumeIfHeld() {
            if (held) {
                held = false;
                reader.resume();
            }
        }

        @Override
        public void resume() {
            reader.resume();
        }

        @Override
        public void close() {
            held = false;
            if (readers.remove(this)) {
                reader.close();
            }
        }
    }
}
