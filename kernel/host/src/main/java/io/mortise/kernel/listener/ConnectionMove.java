// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static java.util.Objects.requireNonNullElse;

import io.mortise.kernel.listener.Handover.Run;
import io.mortise.spi.broker.Session;
import io.mortise.spi.protocol.ConnectionHandover.Exported;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Exports connections from one run of a plugin, and has a run on the same event loops adopt them.
 * Connections are visited in small batches, so that the loops keep serving the others. Used once.
 */
final class ConnectionMove {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMove.class);

    private static final int BATCH_SIZE = 32;
    private static final long MAX_RETRY_MILLIS = 50;

    /** The time within which a connection must be exported after the first attempt. */
    private static final long EXPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The move is abandoned if no connection is finished for this long, as on a blocked loop. */
    private static final long STALL_SECONDS = 30;

    /** The treatment of the connections during a move. */
    enum Mode {
        /** Moves them until the first one fails. */
        UNTIL_FAILURE,
        /** Moves as many as possible. */
        ALL,
        /** Closes them without their wills, because the target cannot continue them. */
        CLOSE
    }

    private final Run source;
    private final Run target;
    private final Mode mode;
    private final AtomicInteger moved = new AtomicInteger();
    private final Set<Channel> closed = ConcurrentHashMap.newKeySet();
    private final Queue<AcceptedConnection> paused = new ConcurrentLinkedQueue<>();
    private final Semaphore finished = new Semaphore(0);

    /** A text, because an exception would keep the classes of its stack trace in memory. */
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    private volatile boolean ended;

    ConnectionMove(Run source, Run target, Mode mode) {
        this.source = source;
        this.target = target;
        this.mode = mode;
    }

    /** Moves the connections. Those that are not exported stay with the source. Blocks. */
    void run(Collection<AcceptedConnection> connections) {
        connections.stream()
                .collect(Collectors.groupingBy(it -> it.channel().eventLoop()))
                .forEach((loop, ofLoop) -> loop.execute(() -> visit(loop, ofLoop.iterator())));
        int remaining = connections.size();
        try {
            while (remaining > 0 && finished.tryAcquire(STALL_SECONDS, TimeUnit.SECONDS)) {
                remaining--;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        ended = true;
        if (remaining > 0) {
            failure.compareAndSet(null, "an event loop did not respond");
        }
    }

    /** Returns the number of connections that the target has adopted. */
    int moved() {
        return moved.get();
    }

    /** Returns the number of connections that this move has closed. */
    int closed() {
        return closed.size();
    }

    /** Returns true if this move has closed a connection. Its channel may linger as active. */
    boolean hasClosed(AcceptedConnection connection) {
        return closed.contains(connection.channel());
    }

    /** Returns the connections that the source has declined to export, and may no longer read. */
    List<AcceptedConnection> paused() {
        return List.copyOf(paused);
    }

    /** Returns the first failure, or null. */
    @Nullable String failure() {
        return failure.get();
    }

    private void visit(EventLoop loop, Iterator<AcceptedConnection> connections) {
        for (int i = 0; i < BATCH_SIZE && connections.hasNext(); i++) {
            if (ended) {
                connections.forEachRemaining(_ -> finished.release());
            } else {
                attempt(connections.next(), loop.ticker().nanoTime() + EXPORT_NANOS, 1);
            }
        }
        if (connections.hasNext()) {
            // A task without a delay would run before the loop reads its sockets.
            loop.schedule(() -> visit(loop, connections), 1, TimeUnit.MILLISECONDS);
        }
    }

    private void attempt(AcceptedConnection connection, long deadlineNanos, long retryMillis) {
        EventLoop loop = connection.channel().eventLoop();
        if (!connection.channel().isActive() || (!ended && move(connection))) {
            finished.release();
        } else if (ended || loop.ticker().nanoTime() - deadlineNanos >= 0) {
            paused.add(connection);
            finished.release();
        } else {
            long nextRetryMillis = Math.min(2 * retryMillis, MAX_RETRY_MILLIS);
            loop.schedule(
                    () -> attempt(connection, deadlineNanos, nextRetryMillis),
                    retryMillis,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Returns false if the source is not ready to export the connection. */
    private boolean move(AcceptedConnection connection) {
        Exported exported = null;
        try {
            exported = source.protocol().export(connection);
            if (exported == null) {
                return false;
            }
            connection.adoptedBy(
                    requireNonNullElse(connection.claim().successor(), connection.claim()));
            if (mode == Mode.CLOSE) {
                close(connection.channel(), exported);
            } else {
                source.listeners().transfer(connection.channel(), target.listeners());
                target.protocol().adopt(connection, exported);
                moved.incrementAndGet();
            }
        } catch (RuntimeException | Error bug) {
            fail(exported == null, bug);
            close(connection.channel(), exported);
        } finally {
            if (exported != null) {
                exported.input().release();
            }
        }
        return true;
    }

    private void fail(boolean inExport, Throwable cause) {
        if (mode == Mode.UNTIL_FAILURE) {
            ended = true;
        }
        String what =
                inExport
                        ? "the running version cannot export a connection (to upgrade without a"
                                + " handover, stop the plugin first)"
                        : "it cannot adopt a connection";
        if (failure.compareAndSet(null, what + ": " + cause)) {
            LOG.error(
                    "Plugin '{}' failed to {} a connection, which is closed",
                    source.listeners().id(),
                    inExport ? "export" : "adopt",
                    cause);
        }
    }

    /** Ends the session first and without its will, since the client has not failed. */
    private void close(Channel channel, @Nullable Exported exported) {
        closed.add(channel);
        if (exported != null) {
            exported.quota().close();
            Session session = exported.session();
            if (session != null) {
                session.close(Session.End.NORMAL);
            }
        }
        ConnectionCloseLog.log(channel, "its plugin failed during an upgrade");
        channel.close();
    }
}
