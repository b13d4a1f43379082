package ${package};

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** One line from a client: a verb, a subject and a text, separated by spaces. */
final class Command {
    private final String verb;
    private final String subject;
    private final String text;

    /** Parses a line. Missing parts are empty. */
    Command(String line) {
        String[] parts = line.split(" ", 3);
        this.verb = parts[0];
        this.subject = parts.length > 1 ? parts[1] : "";
        this.text = parts.length > 2 ? parts[2] : "";
    }

    String verb() {
        return verb;
    }

    /** Returns the user name, the address or the filter. */
    String subject() {
        return subject;
    }

    /** Returns the password or the payload. */
    byte[] text() {
        return text.getBytes(UTF_8);
    }

    boolean publishes() {
        return verb.equals("PUB");
    }

    /** Runs the command of a client that has logged in. The session checks its rights. */
    void run(Session session, Consumer<String> answer) {
        switch (verb) {
            case "PUB" -> publish(session, answer);
            case "SUB" -> subscribe(session, answer);
            default -> answer.accept("ERROR expected PUB or SUB");
        }
    }

    /** Publishes at QoS 1, so the answer waits until the message is durable. */
    private void publish(Session session, Consumer<String> answer) {
        byte[] address = subject.getBytes(UTF_8);
        String fault = Address.fault(address);
        if (fault != null) {
            answer.accept("ERROR " + fault);
            return;
        }
        var payload = Unpooled.wrappedBuffer(text());
        var message = new Message(Address.of(address), payload, List.of(), (byte) 1, false, -1);
        session.publish(message, refusal -> answer.accept(result(refusal)));
    }

    /** Subscribes at QoS 0, so the client does not acknowledge its messages. */
    private void subscribe(Session session, Consumer<String> answer) {
        String fault = text.isEmpty() ? AddressFilter.fault(subject) : "expected only a filter";
        if (fault != null) {
            answer.accept("ERROR " + fault);
            return;
        }
        var filter = new AddressFilter(subject);
        session.subscribe(
                List.of(new Subscription(filter, 0, false, false, RetainHandling.SEND, 0)),
                refusals -> answer.accept(result(refusals.getFirst())));
    }

    private static String result(@Nullable Refusal refusal) {
        return refusal == null ? "OK" : "ERROR " + refusal;
    }
}
