package ${package};

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;

/** Forwards the messages and events of a session to its {@link LineConnection}. */
final class LineReceiver implements Receiver {
    private final LineConnection client;

    LineReceiver(LineConnection client) {
        this.client = client;
    }

    /** Declines while the client is slow to read. The connection resumes the session later. */
    @Override
    public boolean deliver(Delivery delivery) {
        if (!client.outbox().isWritable()) {
            return false;
        }
        client.write("MSG " + delivery.address() + " " + delivery.payload().toString(UTF_8));
        return true;
    }

    @Override
    public void flush() {
        // The outbox is flushed at the end of each turn of the event loop.
    }

    @Override
    public void release(int deliveryId) {
        // Only subscriptions with QoS 2 need this.
    }

    @Override
    public void publishable() {
        client.unpause(LineConnection.PUBLISHING);
    }

    @Override
    public void closed(Refusal reason) {
        client.end(reason.toString());
    }
}
