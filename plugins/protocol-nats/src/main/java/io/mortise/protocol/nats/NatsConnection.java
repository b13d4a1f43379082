// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.mortise.connections.EventLoopConnections;
import io.mortise.connections.FrameAssembler;
import io.mortise.connections.FrameReservation;
import io.mortise.connections.OpenConnection;
import io.mortise.connections.TimeoutWheel;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session;
import io.mortise.spi.protocol.AdmittedClient;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The connection of one client: its login, the flow of its commands, and its end. Publishes and
 * PINGs are pipelined. Every other command waits for the earlier ones, and later ones wait for it.
 * Confined to the connection's event loop.
 */
final class NatsConnection extends OpenConnection
        implements CommandParser.Listener, Answers.Listener, FrameReservation.Reader {
    private static final byte[] OK = "+OK\r\n".getBytes(US_ASCII);
    private static final byte[] PING = "PING\r\n".getBytes(US_ASCII);
    private static final byte[] PONG = "PONG\r\n".getBytes(US_ASCII);

    /** The reason for which reading is paused while commands or their memory have to wait. */
    private static final int WAITING = 1;

    private static final int MAX_UNANSWERED = 16_384;

    /** Bounds the subjects and errors that unanswered commands hold. */
    private static final int MAX_UNANSWERED_LINE_BYTES = 1 << 20;

    private static final int MAX_DELIVERIES_PER_TURN = 16_384;
    private static final int MAX_UNANSWERED_PINGS = 2;

    /** The time that a client has to read its remaining output and the error. */
    private static final int CLOSE_SECONDS = 30;

    private enum State {
        /** No command has arrived yet, or the login is in progress. */
        NEW,
        OPEN,
        /** Input is discarded. A fatal error waits for the answers to earlier commands. */
        FAILING,
        /** The socket has closed, and the publishes that it has left are being stored. */
        DISCONNECTED,
        CLOSED
    }

    private final NatsLoop loop;
    private final NatsServer server;
    private final String clientId;
    private final FrameReservation memory;
    private final FrameAssembler assembler;
    private final CommandParser parser;
    private final Answers answers;
    private final NatsSubscriber subscriber;
    private final NatsPublisher publisher;
    private final CopyCharges copies;

    private State state = State.NEW;
    private ConnectRequest.Options options = ConnectRequest.ABSENT.options();
    private Principal principal = Principal.ANONYMOUS;
    private @Nullable Session session;
    private @Nullable Future<?> writeDeadline;

    /** True during a command for which later ones wait. */
    private boolean busy;

    /**
     * The number of UNSUBs that wait for their backlog. Later commands wait too, unless they
     * overtake.
     */
    private int unsubscribing;

    /** True if the channel has filled up during an UNSUB. The client may be blocked in a write. */
    private boolean overtaking;

    /** True if parsing has stopped for a condition, and no task to continue it is scheduled. */
    private boolean stalled;

    /** The longest control line since all commands were last answered. */
    private int longestLineBytes;

    private int silentIntervals;

    NatsConnection(Connection accepted, NatsLoop loop, NatsServer server) {
        super(accepted, loop);
        this.loop = loop;
        this.server = server;
        this.clientId = server.newClientId();
        this.memory = new FrameReservation(server.broker().memory(), loop.executor(), this);
        this.assembler = new FrameAssembler(memory);
        this.parser = new CommandParser(this, server.settings().maxPayloadBytes());
        this.answers = new Answers(loop.answers(), this);
        this.copies = new CopyCharges(server.broker());
        this.subscriber = new NatsSubscriber(this, loop, server, copies);
        this.publisher = new NatsPublisher(this, loop, server, answers, subscriber);
        loop.add(this);
    }

    ConnectRequest.Options options() {
        return options;
    }

    Principal principal() {
        return principal;
    }

    boolean mayRead(AddressFilter filter) {
        return may(Operation.READ, filter.text());
    }

    boolean mayWrite(Address address) {
        return may(Operation.WRITE, address.toString());
    }

    private boolean may(Operation operation, String name) {
        return server.broker()
                .security()
                .allowed(
                        principal,
                        connection().remote().getAddress().getHostAddress(),
                        operation,
                        ResourceType.TOPIC,
                        name);
    }

    Session session() {
        return requireNonNull(session);
    }

    ConnectedClient.Activity activity() {
        return new ConnectedClient.Activity(
                List.of(),
                0,
                Map.of("library", options.library()),
                session == null ? null : clientId);
    }

    // Reading

    void received(ByteBuf bytes) {
        loop.countReceived(bytes.readableBytes());
        silentIntervals = 0;
        // Most waits end before more bytes arrive, and pausing costs two system calls.
        boolean wasStalled = stalled;
        parse(bytes);
        if (isParsing() && ((wasStalled && stalled) || memory.isWaiting())) {
            pause(WAITING);
        }
    }

    private boolean isParsing() {
        return state != State.FAILING && state != State.CLOSED;
    }

    private void parse(ByteBuf bytes) {
        if (isParsing()) {
            assembler.read(bytes, connection().channel().alloc(), parser);
            stalled = !accepts();
            if (session == null || session.publishable()) {
                memory.releaseCompleted();
            }
        }
    }

    @Override
    public boolean accepts() {
        return switch (state) {
            case NEW -> !busy;
            case OPEN ->
                    !busy
                            && (unsubscribing == 0 || overtaking)
                            && hasRoomFor(answers.pending())
                            && session().publishable();
            case DISCONNECTED -> true;
            case FAILING, CLOSED -> false;
        };
    }

    private boolean hasRoomFor(int unanswered) {
        return unanswered < MAX_UNANSWERED
                && unanswered * longestLineBytes < MAX_UNANSWERED_LINE_BYTES;
    }

    /** Continues with the buffered commands in a new task, because the caller may be the parser. */
    void resumeCommands() {
        if (stalled && accepts()) {
            stalled = false;
            loop.executor().execute(this::continueReading);
        }
    }

    private void continueReading() {
        parse(Unpooled.EMPTY_BUFFER);
        if (isParsing() && (stalled || memory.isWaiting())) {
            pause(WAITING);
        } else {
            unpause(WAITING);
        }
    }

    @Override
    public void memoryGranted() {
        continueReading();
    }

    @Override
    public void frameStalled(Refusal refusal) {
        if (!isPaused()) {
            end(NatsError.of(refusal));
        }
    }

    @Override
    public boolean isLoggedIn() {
        return session != null;
    }

    // Commands

    /** A client that begins with another command than CONNECT logs in without credentials. */
    @Override
    public boolean prepare(Command command) {
        if (state == State.NEW && command.verb() != Command.Verb.CONNECT) {
            logIn(ConnectRequest.ABSENT, () -> {});
            return false;
        }
        return true;
    }

    @Override
    public void run(Command command, ByteBuf in, int index, int bodyBytes) {
        if (state == State.DISCONNECTED && !command.publishes()) {
            return;
        }
        longestLineBytes =
                Math.max(answers.pending() == 0 ? 0 : longestLineBytes, command.length());
        switch (command.verb()) {
            case PUB, HPUB -> publisher.publish(command, in, index, bodyBytes);
            case PING -> answers.thenAwait(this::pong);
            case PONG -> {}
            case SUB -> subscribe(command);
            case UNSUB -> unsubscribe(command);
            case CONNECT -> connect(ConnectRequest.parse(command.remainder()));
        }
    }

    private void pong(Runnable done) {
        subscriber.afterDeliveries(
                () -> {
                    write(PONG);
                    done.run();
                });
    }

    private void subscribe(Command command) {
        String subject = command.text(0);
        String group = command.hasOption() ? command.text(1) : null;
        String sid = command.text(command.lastArgument());
        if (command.isUtf8()) {
            runAlone(done -> subscriber.subscribe(subject, group, sid, done));
        } else {
            fail(NatsError.SUBJECT);
        }
    }

    private void unsubscribe(Command command) {
        String sid = command.text(0);
        long maxMessages = command.hasOption() ? command.number(1) : 0;
        overtaking = (unsubscribing > 0 && overtaking) || !outbox().isWritable();
        unsubscribing++;
        answers.thenAwait(
                done ->
                        subscriber.unsubscribe(
                                sid,
                                maxMessages,
                                () -> {
                                    answer(null);
                                    unsubscribing--;
                                    done.run();
                                }));
    }

    /** Runs a command that passes its error or null to a callback. */
    private void runAlone(Consumer<Consumer<@Nullable NatsError>> command) {
        busy = true;
        answers.thenAwait(
                done ->
                        command.accept(
                                error -> {
                                    answer(error);
                                    busy = false;
                                    done.run();
                                }));
    }

    // Login

    private void connect(@Nullable ConnectRequest request) {
        NatsError unsupported = request == null ? null : request.unsupported();
        if (request == null) {
            fail(NatsError.malformed("CONNECT needs a JSON object"));
        } else if (state != State.NEW) {
            fail(NatsError.malformed("CONNECT must be the first command"));
        } else if (unsupported != null) {
            fail(unsupported);
        } else {
            logIn(request, () -> answer(null));
        }
    }

    private void logIn(ConnectRequest request, Runnable confirm) {
        busy = true;
        options = request.options();
        Credentials credentials = request.credentials(clientId, connection().remote());
        Security.AuthenticationCallback callback =
                (admission, refusal) -> {
                    if (admission == null) {
                        end(NatsError.of(requireNonNull(refusal)));
                    } else if (state == State.NEW) {
                        openSession(admission, confirm);
                    }
                };
        Security security = server.broker().security();
        CertificateLogin certificate = connection().certificateLogin();
        if (certificate == null) {
            security.authenticate(
                    credentials,
                    connection().origin(),
                    () -> !connection().channel().isActive(),
                    loop.executor(),
                    callback);
        } else {
            security.identify(certificate, credentials, loop.executor(), callback);
        }
    }

    private void openSession(Admission admission, Runnable confirm) {
        principal = admission.principal();
        var temporary =
                new AdmittedClient.SessionOptions(clientId, true, 0, MAX_DELIVERIES_PER_TURN, null);
        try {
            connection()
                    .admit(options.name().isEmpty() ? clientId : options.name(), admission)
                    .openSession(
                            temporary,
                            subscriber,
                            (opened, refusal) -> opened(opened, refusal, confirm));
        } catch (RefusedException e) {
            end(NatsError.of(e.refusal()));
        }
    }

    private void opened(@Nullable Session opened, @Nullable Refusal refusal, Runnable confirm) {
        if (opened == null) {
            end(NatsError.of(requireNonNull(refusal)));
        } else if (state == State.NEW) {
            session = opened;
            state = State.OPEN;
            busy = false;
            confirm.run();
            opened.neverStoreTwice();
            opened.start();
            loop.wheel().schedule(this, ticksIn(server.settings().pingIntervalSeconds()));
            resumeCommands();
        }
    }

    // Writing

    @Override
    public void published(Address address, @Nullable Refusal refusal) {
        if (refusal == null) {
            loop.countPublish();
        } else {
            connection().meter().refused(refusal);
        }
        answer(refusal == null ? null : NatsError.ofPublish(address, refusal));
    }

    @Override
    public void answered() {
        if (stalled && hasRoomFor(2 * answers.pending())) {
            resumeCommands();
        }
    }

    /** Answers the oldest unanswered command with an error, or else confirms it. */
    void answer(@Nullable NatsError error) {
        if (error == null) {
            if (options.verbose()) {
                write(OK);
            }
        } else if (error.fatal()) {
            end(error);
        } else {
            write(error.encode());
        }
    }

    void write(byte[] line) {
        if (checkPendingBytes()) {
            outbox().reserve(line.length).writeBytes(line);
        }
    }

    boolean isDelivering() {
        return state != State.DISCONNECTED && state != State.CLOSED;
    }

    /** Disconnects a client with too much unread output. Returns true if more may be written. */
    boolean checkPendingBytes() {
        if (!outbox().isWritable()) {
            if (!connection().channel().isActive()) {
                return false;
            }
            if (connection().channel().bytesBeforeWritable()
                    > server.settings().maxPendingBytes()) {
                endAsSlowConsumer();
            }
        }
        return isDelivering();
    }

    /** Messages wait in their logs while the channel is full, up to the write deadline. */
    void writabilityChanged() {
        cancelWriteDeadline();
        if (!isDelivering()) {
            return;
        }
        if (!outbox().isWritable()) {
            overtaking = true;
            resumeCommands();
            writeDeadline =
                    loop.executor()
                            .schedule(
                                    this::endAsSlowConsumer,
                                    server.settings().writeDeadlineSeconds(),
                                    TimeUnit.SECONDS);
        } else if (session != null) {
            copies.sent();
            session.resume();
        }
    }

    private void cancelWriteDeadline() {
        if (writeDeadline != null) {
            writeDeadline.cancel(false);
            writeDeadline = null;
        }
    }

    void endAsSlowConsumer() {
        if (isDelivering()) {
            loop.countSlowConsumer();
            end(NatsError.SLOW_CONSUMER);
        }
    }

    void settleLater() {
        endTurnLater();
    }

    @Override
    protected void lastWrites() {
        if (isDelivering()) {
            subscriber.settle();
        }
    }

    // Closing

    /** Sends an error after the answers to the earlier commands. */
    @Override
    public void fail(NatsError error) {
        if (error.fatal()) {
            state = isDelivering() ? State.FAILING : State.CLOSED;
        }
        answers.then(() -> answer(error));
    }

    /** Sends an error at once, and closes the socket after it is written. */
    void end(NatsError error) {
        if (!isDelivering()) {
            return;
        }
        state = State.CLOSED;
        closing(error.reason());
        byte[] line = error.encode();
        outbox().reserve(line.length).writeBytes(line);
        outbox().finish();
        unpause(WAITING); // A client that is blocked in a write would never read the error.
        loop.wheel().schedule(this, ticksIn(CLOSE_SECONDS));
        loop.executor().execute(this::release); // The caller may be the parser or a delivery.
    }

    /** Called after the socket has closed. Clients publish and close without awaiting an answer. */
    void closed() {
        closing("the client disconnected");
        try {
            if (state == State.OPEN) {
                state = State.DISCONNECTED;
                parse(Unpooled.EMPTY_BUFFER);
            }
        } finally {
            state = State.CLOSED;
            release();
            outbox().release();
            copies.close();
            loop.remove(this);
        }
    }

    private void release() {
        cancelWriteDeadline();
        assembler.release();
        memory.release();
        if (session != null) {
            session.close(Session.End.NORMAL);
        }
    }

    private int ticksIn(int seconds) {
        return loop.wheel().now() + seconds * EventLoopConnections.TICKS_PER_SECOND;
    }

    @Override
    protected int due(int now) {
        if (state == State.CLOSED) {
            var _ = connection().channel().close();
            return TimeoutWheel.NEVER;
        }
        if (silentIntervals >= MAX_UNANSWERED_PINGS) {
            end(NatsError.STALE);
            return ticksIn(CLOSE_SECONDS);
        }
        if (!isPaused()) { // Otherwise the PONG would not be read.
            silentIntervals++;
            write(PING);
        }
        return ticksIn(server.settings().pingIntervalSeconds());
    }

    @Override
    public String toString() {
        return "NATS client " + clientId + " at " + connection().remote();
    }
}
