// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.mortise.drivers.Drivers;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs work on a bounded number of connections, within a time limit. Thread-safe.
 *
 * <p>The timeouts of a driver apply to each address and each read, so they do not limit a whole
 * lookup. The work therefore runs as a separate task, which the caller abandons at its deadline.
 * The task keeps its permit until it ends, so a database that hangs gets no further connections.
 */
final class ConnectionPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionPool.class);

    /** Firewalls drop idle connections silently, and a query on one would time out. */
    private static final long MAX_IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Work that may be repeated on another connection. */
    interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    private record Idle(Connection connection, long sinceNanos) {}

    private final Endpoint endpoint;
    private final Drivers.Lease driver;
    private final int maxConnections;
    private final Duration timeout;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Semaphore permits;
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    /** The most recently used connection is first. */
    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

    private volatile boolean closed;

    /** Creates an empty pool, which takes ownership of the driver's lease. */
    ConnectionPool(
            Endpoint endpoint,
            Drivers.Lease driver,
            int maxConnections,
            Duration timeout,
            PluginContext context) {
        this.endpoint = endpoint;
        this.driver = driver;
        this.maxConnections = maxConnections;
        this.timeout = timeout;
        this.scheduler = context.scheduler();
        this.clock = context.clock();
        this.permits = new Semaphore(maxConnections, true);
    }

    Duration timeout() {
        return timeout;
    }

    /**
     * Runs the work and returns its result.
     *
     * @throws SQLException if the work has failed. The message may contain data
     * @throws IOException if there is no connection or no answer in time. The message can be logged
     */
    <T> T run(Work<T> work) throws SQLException, IOException {
        long deadlineNanos = clock.nanoTime() + timeout.toNanos();
        var result = new CompletableFuture<T>();
        try {
            checkOpen();
            if (!permits.tryAcquire(timeout.toNanos(), NANOSECONDS)) {
                throw new TimeoutException();
            }
            start(work, result);
            return result.get(deadlineNanos - clock.nanoTime(), NANOSECONDS);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case SQLException cause -> throw cause;
                case IOException cause -> throw cause;
                case null, default -> throw new IOException(describe(e.getCause()));
            }
        } catch (TimeoutException _) {
            throw new IOException("no answer within " + timeout.toSeconds() + " s");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the lookup was interrupted");
        } finally {
            result.cancel(false);
        }
    }

    /** Omits the message of an unexpected exception, because it may quote a row. */
    private static String describe(@Nullable Throwable failure) {
        return "the driver failed" + (failure == null ? "" : " with " + failure.getClass());
    }

    /** Starts the task, which releases the caller's permit. */
    private <T> void start(Work<T> work, CompletableFuture<T> result) {
        try {
            scheduler.execute(
                    () -> {
                        try {
                            result.complete(runOnAnyConnection(work, result));
                        } catch (SQLException | IOException | RuntimeException e) {
                            result.completeExceptionally(e);
                        } finally {
                            permits.release();
                        }
                    });
        } catch (RuntimeException e) {
            permits.release();
            result.completeExceptionally(e);
        }
    }

    /** Tries an idle connection first. The server may have closed it, as it does in a restart. */
    private <T> T runOnAnyConnection(Work<T> work, CompletableFuture<T> result)
            throws SQLException, IOException {
        discardIdle(MAX_IDLE_NANOS);
        Idle reused = idle.pollFirst();
        if (reused != null) {
            try {
                return runOn(reused.connection(), work);
            } catch (SQLException e) {
                if (!isBroken(reused.connection(), e) || result.isDone()) {
                    throw e;
                }
            }
        }
        return runOn(connect(), work);
    }

    private <T> T runOn(Connection connection, Work<T> work) throws SQLException {
        boolean reusable = false;
        try {
            T value = work.run(connection);
            reusable = true;
            return value;
        } catch (SQLException e) {
            reusable = !isBroken(connection, e);
            throw e;
        } finally {
            if (reusable) {
                idle.addFirst(new Idle(connection, clock.nanoTime()));
            } else {
                discard(connection);
                discardIdle(0); // they probably lead to the same failed server
            }
        }
    }

    /** SQLSTATE class 08 is a connection error, and 57P is a shutdown of PostgreSQL. */
    private static boolean isBroken(Connection connection, SQLException failure)
            throws SQLException {
        String state = String.valueOf(failure.getSQLState());
        return state.startsWith("08") || state.startsWith("57P") || connection.isClosed();
    }

    private Connection connect() throws IOException {
        checkOpen();
        Connection connection;
        try {
            connection = endpoint.connect(driver.driver(), timeout);
        } catch (SQLException | RuntimeException e) {
            String message = endpoint.redact(String.valueOf(e.getMessage()));
            throw new IOException("cannot connect: " + message.lines().findFirst().orElse(""));
        }
        open.add(connection);
        if (closed) {
            discard(connection);
        }
        checkOpen();
        return connection;
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the plugin has stopped");
        }
    }

    private void discardIdle(long minIdleNanos) {
        long now = clock.nanoTime();
        for (Idle each : List.copyOf(idle)) {
            if (now - each.sinceNanos() >= minIdleNanos && idle.remove(each)) {
                discard(each.connection());
            }
        }
    }

    private void discard(Connection connection) {
        open.remove(connection);
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.debug("Cannot close a connection", e);
        }
    }

    /** Aborts running queries, and waits for connection attempts, which cannot be aborted. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (driver) {
            discardIdle(0);
            open.forEach(ConnectionPool::abort);
            if (permits.tryAcquire(maxConnections, timeout.toSeconds() + 2, TimeUnit.SECONDS)) {
                permits.release(maxConnections);
            }
            open.forEach(this::discard);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void abort(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            LOG.debug("Cannot abort a connection", e);
        }
    }
}
