package ${package};

import io.mortise.connections.OpenConnection;
import io.mortise.connections.TimeoutWheel;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.CharsetUtil;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/** The connection of one client. All of its methods run on the connection's event loop. */
final class LineConnection extends OpenConnection {
    /** The reason for which reading is paused until the broker has authenticated the client. */
    private static final int LOGIN = 1;

    private final LineLoop loop;
    private final Broker broker;
    private @Nullable Principal principal;
    private @Nullable Publisher publisher;
    private boolean ended;

    LineConnection(Connection accepted, LineLoop loop, Broker broker) {
        super(accepted, loop);
        this.loop = loop;
        this.broker = broker;
        loop.add(this);
    }

    /**
     * Authenticates the client without credentials. This succeeds only if mortise.yaml allows
     * anonymous clients, and the login then lasts as long as the connection.
     */
    void login() {
        pause(LOGIN);
        String client = connection().channel().id().asShortText();
        var nobody = new Credentials(null, null, client, "line", connection().remote());
        broker.security().authenticate(nobody, loop.executor(), this::admitted);
    }

    private void admitted(@Nullable Admission admission, @Nullable Refusal refusal) {
        if (admission == null || ended) {
            end(String.valueOf(refusal));
            return;
        }
        principal = admission.principal();
        admit(admission, () -> end("the credential has expired"));
        String host = connection().remote().getAddress().getHostAddress();
        try {
            publisher =
                    broker.messages()
                            .publisher(
                                    admission.principal(),
                                    host,
                                    loop.executor(),
                                    () -> unpause(PUBLISHING));
        } catch (RefusedException e) { // The broker is shutting down.
            end(e.getMessage());
            return;
        }
        connection().established();
        unpause(LOGIN);
    }

    /**
     * Parses a received line and publishes it as a message.
     *
     * @param line the line without its terminator; borrowed, so it is valid only during the call
     */
    void publish(ByteBuf line) {
        if (publisher == null) {
            return; // The connection has ended.
        }
        int blank = line.indexOf(line.readerIndex(), line.writerIndex(), (byte) ' ');
        byte[] address =
                ByteBufUtil.getBytes(
                        line, line.readerIndex(), Math.max(0, blank - line.readerIndex()));
        String fault =
                blank < 0 ? "expected an address, a space and a text" : Address.fault(address);
        if (fault == null && !ByteBufUtil.isText(line, CharsetUtil.UTF_8)) {
            fault = "the line is not valid UTF-8";
        }
        if (fault != null) {
            answer(new Refusal(Reason.INVALID_REQUEST, fault));
            return;
        }
        ByteBuf text = line.retainedSlice(blank + 1, line.writerIndex() - blank - 1);
        publisher.publish(
                new Message(Address.of(address), text, List.of(), (byte) 1, false, -1),
                this::answer);
    }

    @Override
    public void checkPressure() {
        if (publisher != null && !publisher.publishable()) {
            pause(PUBLISHING);
        }
        super.checkPressure();
    }

    private void answer(@Nullable Refusal refusal) {
        if (!ended) {
            write(refusal == null ? "OK" : "ERROR " + refusal);
        }
    }

    private void write(String line) {
        ByteBufUtil.writeUtf8(outbox().reserve(ByteBufUtil.utf8MaxBytes(line) + 1), line + "\n");
    }

    /** Sends the reason to the client as an error, and closes the socket after it is written. */
    void end(String why) {
        if (!ended) {
            closing(why);
            write("ERROR " + why);
            ended = true;
            outbox().finish();
        }
    }

    /** Releases the resources of the connection. Called after the socket has closed. */
    void closed() {
        closing("the client disconnected");
        ended = true;
        if (publisher != null) {
            publisher.close();
            publisher = null;
        }
        forgetExpiry();
        outbox().release();
        loop.remove(this);
    }

    @Override
    protected void revoke(Set<Principal> principals) {
        if (principal != null && principals.contains(principal)) {
            end("user '" + principal.name() + "' was removed or its password was changed");
        }
    }

    /** Returns no deadline, because this protocol has no idle timeout. */
    @Override
    protected int due(int now) {
        return TimeoutWheel.NEVER;
    }

    @Override
    public String toString() {
        return "line client at " + connection().remote();
    }
}
