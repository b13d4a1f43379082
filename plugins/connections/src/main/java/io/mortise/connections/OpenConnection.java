// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * What every protocol's connection has: an outbox, reasons not to read, a login that may run out,
 * and a line in the log that says why it was closed. On its event loop.
 */
public abstract class OpenConnection extends TimeoutWheel.Entry {
    /**
     * Says of every protocol's clients why they were closed; docs/administration/clients.md names
     * it.
     */
    private static final Logger CONNECTIONS = LoggerFactory.getLogger("io.mortise.connections");

    /** Reading waits until the broker takes messages again. */
    public static final int PUBLISHING = 2;

    /** Reading waits until the client reads what it is sent. */
    public static final int WRITING = 4;

    /** Answers that may wait for a client which does not read, beyond what deliveries may. */
    private static final int MAX_EXCESS_BYTES = 256 * 1024;

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final Connection connection;
    private final EventLoopConnections<?> loop;
    private final Outbox outbox;
    private @Nullable Future<?> expiry;
    private int pauses;
    private boolean turnEnds;
    private boolean explained;

    /** Its maker adds it to the loop. */
    @SuppressWarnings("this-escape") // the outbox keeps it for later
    protected OpenConnection(Connection connection, EventLoopConnections<?> loop) {
        this.connection = connection;
        this.loop = loop;
        this.outbox = new Outbox(connection.channel(), this, loop);
    }

    /** The broker's side of it. */
    public final Connection connection() {
        return connection;
    }

    /** What is written to the client. */
    public final Outbox outbox() {
        return outbox;
    }

    /** Ends the connection if it acts for one of {@code principals}. */
    protected abstract void revoke(Set<Principal> principals);

    // Reading

    /** Stops reading for a reason: a bit of the protocol's own, or one of those above. */
    public final void pause(int reason) {
        pauses |= reason;
        connection.channel().config().setAutoRead(false);
    }

    /** Drops a reason not to read; reads on if it was the last. */
    public final void unpause(int reason) {
        if ((pauses & reason) != 0) {
            pauses &= ~reason;
            readOn();
        }
    }

    /** Drops a reason not to read; {@link #readOn} is still to be called. */
    protected final void dropPause(int reason) {
        pauses &= ~reason;
    }

    /** Whether one of these is a reason not to read. */
    public final boolean isPausedFor(int reasons) {
        return (pauses & reasons) != 0;
    }

    /** Whether nothing is read for any reason. */
    protected final boolean isPaused() {
        return pauses != 0;
    }

    /** A reason not to read is gone. */
    protected void readOn() {
        if (pauses == 0) {
            connection.channel().config().setAutoRead(true);
        }
    }

    /** A run of reads ended: stops reading from a client that does not read itself. */
    public void checkPressure() {
        if (outbox.excessBytes() > MAX_EXCESS_BYTES) {
            pause(WRITING);
        }
    }

    // Writing

    /** Has everything flushed behind what this turn of the event loop still does. */
    protected final void endTurnLater() {
        if (!turnEnds) {
            turnEnds = true;
            loop.endTurnOf(this);
        }
    }

    /** The turn ends: the last that is written in it. */
    protected void lastWrites() {}

    final void endTurn() {
        lastWrites();
        turnEnds = false; // flushing may make room for more
        outbox.flush();
    }

    // The login

    /**
     * The login holds for as long as this says.
     *
     * @param expired run when it has ended
     */
    protected final void admit(Admission admission, Runnable expired) {
        forgetExpiry();
        if (admission.runsOut()) {
            expiry =
                    loop.executor()
                            .schedule(expired, admission.lifeMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Whether the login ends by itself, unless it is renewed. */
    public final boolean runsOut() {
        return expiry != null;
    }

    /** The connection is gone, or has another login. */
    protected final void forgetExpiry() {
        if (expiry != null) {
            expiry.cancel(false);
            expiry = null;
        }
    }

    // The end

    /** Tells the log why it ends; of several reasons the first counts. */
    public final void closing(String why) {
        if (!explained && CONNECTIONS.isDebugEnabled()) {
            CONNECTIONS.debug("{} closed: {}", this, printable(why));
        }
        explained = true;
    }

    /** A client's text without control characters: no forged lines in the log. */
    protected static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }
}
