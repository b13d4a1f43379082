// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.SinkReader.ReadRefusedException;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The virtual thread of one connector task, with the plugin's class loader as its context class
 * loader. It runs the task's {@link Work} repeatedly: immediately if the work returns, and with
 * exponential backoff while the external system is unavailable. It ends on a fatal error or when it
 * is stopped.
 */
public final class TaskThread {
    private static final Logger LOG = LoggerFactory.getLogger(TaskThread.class);

    /** A plugin call that takes at least this long is reported in the status. */
    private static final long SLOW_SECONDS = 10;

    private static final int LONGEST_ERROR = 1_000;

    private final String name;
    private final PluginContext plugin;
    private final RetryPolicy rules;
    private final Redaction redaction;
    private final Semaphore wake = new Semaphore(0);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Object calling = new Object();

    /** The thread that is in a plugin call, or null. Guarded by {@link #calling}. */
    private @Nullable Thread caller;

    /** The start time of the current plugin call. Guarded by {@link #calling}. */
    private long calledNanos;

    /** Guarded by {@link #calling}. */
    private boolean aborted;

    private volatile boolean stopping;
    private volatile boolean polling;
    private volatile State state = State.RETRYING;
    private volatile int attempts;
    private volatile String lastError = "";
    private volatile String lacking = "";
    private volatile List<String> warnings = List.of();

    /** Why the task has failed, or null. One field, so that the state is never seen without it. */
    private volatile @Nullable String failure;

    /** The number of consecutive failures. */
    private int failures;

    /** The monotonic time at which the external system became unavailable, or null. */
    private @Nullable Long awayNanos;

    /**
     * The work of a task. It runs only on the task's thread, and must call the plugin through
     * {@link #call}.
     */
    interface Work extends AutoCloseable {
        /**
         * Connects the plugin's task and works until {@link #stopping} is true or its assignment
         * changes, in which case it is called again. Calls {@link #running} once connected, and
         * {@link #succeeded} after each successful exchange with the external system.
         *
         * @throws Exception if the plugin's task fails. A {@link RetriableException} is retried as
         *     long as the {@link RetryPolicy} allow, and a retriable {@link RefusedException} from
         *     the broker is retried indefinitely.
         */
        void run() throws Exception;

        /** Disconnects the plugin's task. Called after every {@link #run}, even if it failed. */
        void disconnect();

        @Override
        void close();
    }

    /**
     * Creates the plugin's task on the task's thread. Failures are retried like {@link Work#run}.
     */
    interface Opening {
        Work open() throws Exception;
    }

    /**
     * Creates a thread that is not started yet.
     *
     * @param name identifies the connector and task in log messages
     * @param redaction removes secrets from the task's error messages
     */
    TaskThread(String name, PluginContext plugin, RetryPolicy rules, Redaction redaction) {
        this.name = name;
        this.plugin = plugin;
        this.rules = rules;
        this.redaction = redaction;
    }

    /** Starts the thread and returns immediately. Called once. */
    void start(Opening opening) {
        plugin.scheduler().execute(() -> run(opening));
    }

    /** Asks the task to stop. */
    void stop() {
        stopping = true;
        wake.release();
    }

    /** Returns true if the task was asked to stop. */
    public boolean stopping() {
        return stopping;
    }

    /** Returns a future that completes when the task has ended and is closed. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /**
     * Interrupts a plugin call that hangs, which closes a socket on which the virtual thread
     * blocks. The thread is never interrupted outside such a call, because that would also close
     * log files.
     */
    void interrupt() {
        synchronized (calling) {
            if (caller != null) {
                caller.interrupt();
            }
        }
    }

    /** Stops the task at once: interrupts its plugin call, and fails all later ones. */
    void abort() {
        stop();
        synchronized (calling) {
            aborted = true;
            interrupt();
        }
    }

    /** Calls the plugin in a way that allows {@link #interrupt} to interrupt it. */
    public <T extends @Nullable Object> T call(Callable<T> plugin) throws Exception {
        synchronized (calling) {
            if (aborted) {
                throw new InterruptedException("the task has been aborted");
            }
            caller = Thread.currentThread();
            calledNanos = this.plugin.clock().nanoTime();
        }
        try {
            return plugin.call();
        } finally {
            synchronized (calling) {
                caller = null;
                boolean was = Thread.interrupted();
                LOG.trace("{}: interrupted: {}", name, was);
            }
        }
    }

    /**
     * Like {@link #call}, but the task stays running however long it takes. A source of Kafka
     * Connect may block until it has records.
     */
    public <T> T poll(Callable<T> source) throws Exception {
        polling = true;
        try {
            return call(source);
        } finally {
            polling = false;
        }
    }

    /**
     * Like {@link #call}, but repeats the step with backoff while the broker refuses it for the
     * time being. The plugin's task stays connected meanwhile.
     */
    <T> T callUntilAccepted(Callable<T> step) throws Exception {
        while (true) {
            try {
                T result = call(step);
                running();
                return result;
            } catch (RefusedException e) {
                if (stopping || e.refusal().remedy() != Remedy.RETRY_LATER) {
                    throw e;
                }
                retry(e.refusal().message());
                pause();
                countAttempt();
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes the field.
    private void countAttempt() {
        attempts++;
    }

    /** Wakes the thread from {@link #await}. Thread-safe. */
    void wake() {
        wake.release();
    }

    /** Discards pending {@link #wake} signals before the caller checks for new work. */
    void drainWakes() {
        wake.drainPermits();
    }

    /** Waits up to {@code millis} until the thread is woken or asked to stop. */
    public void await(long millis) {
        if (stopping) {
            return;
        }
        try {
            boolean woken = wake.tryAcquire(millis, TimeUnit.MILLISECONDS);
            LOG.trace("{} woken: {}", name, woken);
        } catch (InterruptedException e) {
            stopping = true;
        }
    }

    /** Marks the task as connected and running. */
    public void running() {
        state = State.RUNNING;
    }

    /** Marks the task as waiting, because it has nothing to read yet. */
    void waiting() {
        state = State.RETRYING;
    }

    /**
     * Reports a missing resource in the status without failing the task.
     *
     * @param what a user-readable description, or empty if nothing is missing
     */
    void lacks(String what) {
        lacking = what;
    }

    /** Replaces the warnings of a source's task. */
    public void warn(List<String> current) {
        warnings = List.copyOf(current);
    }

    /** Returns the warnings of a source's task, without secrets. */
    List<String> warnings() {
        return warnings.stream().map(it -> readable(redaction.apply(it))).toList();
    }

    /** Resets the error and retry state after a successful exchange with the external system. */
    public void succeeded() {
        attempts = 0;
        lastError = "";
        failures = 0;
        awayNanos = null;
    }

    /**
     * Returns the state. A connected task is not shown as running while a call is overdue, or
     * before its first success after a failure.
     */
    public State state() {
        State current = failure == null ? state : State.FAILED;
        boolean stalled = !lastError.isEmpty() || waitingSeconds() >= SLOW_SECONDS;
        return current == State.RUNNING && stalled && !polling ? State.RETRYING : current;
    }

    /** Returns the number of attempts since the last success. */
    int attempts() {
        return attempts;
    }

    /**
     * Returns the latest error since the last success. Without one, returns a description of a slow
     * call or a missing resource, or an empty string.
     */
    String lastError() {
        String error = Objects.requireNonNullElse(failure, lastError);
        if (!error.isEmpty()) {
            return error;
        }
        long seconds = waitingSeconds();
        return seconds < SLOW_SECONDS
                ? lacking
                : "the external system has not answered for " + seconds + " s";
    }

    private long waitingSeconds() {
        synchronized (calling) {
            return caller == null
                    ? 0
                    : TimeUnit.NANOSECONDS.toSeconds(plugin.clock().nanoTime() - calledNanos);
        }
    }

    private void run(Opening opening) {
        try (Life life = new Life(opening)) {
            while (!stopping && attempt(life)) {
                LOG.debug("{} is restarting", name);
            }
        } catch (RuntimeException | Error e) { // Otherwise the status would stay RUNNING.
            LOG.error(
                    "{} stopped because its plugin threw an exception.", name, redaction.apply(e));
            fail(e.toString());
        } finally {
            ended.complete(null);
        }
    }

    /** Holds the task's work, which is opened by the first attempt that succeeds in doing so. */
    private final class Life implements AutoCloseable {
        private final Opening opening;
        private @Nullable Work work;

        Life(Opening opening) {
            this.opening = opening;
        }

        void run() throws Exception {
            Work open = work;
            if (open == null) {
                open = opening.open();
                work = open;
            }
            try {
                open.run();
            } catch (RetriableException e) {
                // Publish the error first: disconnecting from a hung system may block.
                lastError = readable(redaction.apply(String.valueOf(e.getMessage())));
                throw e;
            } finally {
                open.disconnect();
            }
        }

        @Override
        public void close() {
            if (work != null) {
                work.close();
            }
        }
    }

    /** Runs one attempt and returns true if another should follow. */
    private boolean attempt(Life life) {
        countAttempt();
        try {
            life.run();
            return true;
        } catch (ReadRefusedException e) {
            retry(String.valueOf(e.getMessage()));
        } catch (RetriableException e) {
            String error = String.valueOf(e.getMessage());
            if (overdue()) {
                fail(
                        error
                                + " (given up after "
                                + rules.timeoutMillis()
                                + " ms, the errors.retry.timeout; restart the connector when the"
                                + " external system is available)");
                return false;
            }
            retry(error);
        } catch (RefusedException e) {
            if (e.refusal().remedy() != Remedy.RETRY_LATER) {
                fail(e.refusal().message());
                return false;
            }
            retry(e.refusal().message());
        } catch (Exception | LinkageError e) {
            if (stopping) {
                LOG.info("{} was interrupted: {}", name, redaction.apply(e.toString()));
            } else {
                LOG.error(
                        "{} stopped because its task threw an exception.",
                        name,
                        redaction.apply(e));
                fail(e.toString());
            }
            return false;
        }
        pause();
        return true;
    }

    /**
     * Returns true if the external system has been unavailable for longer than the retry timeout.
     */
    private boolean overdue() {
        long now = plugin.clock().nanoTime();
        Long since = awayNanos;
        if (since == null) {
            since = now;
            awayNanos = since;
        }
        long away = TimeUnit.NANOSECONDS.toMillis(now - since);
        return rules.timeoutMillis() >= 0 && away >= rules.timeoutMillis();
    }

    private void pause() {
        failures++;
        wake.drainPermits(); // Discard wake-ups caused by new records.
        await(rules.pauseMillis(failures, plugin.random().nextDouble()));
    }

    private void retry(String error) {
        lastError = readable(redaction.apply(error));
        state = State.RETRYING;
        LOG.warn("{}: consecutive failure {}, retrying: {}", name, failures + 1, lastError);
    }

    /** Reduces an error to one line of limited length, because libraries quote raw responses. */
    public static String readable(String error) {
        String line = error.replaceAll("\\s+", " ").replaceAll("\\p{Cc}", "?");
        return line.length() <= LONGEST_ERROR ? line : line.substring(0, LONGEST_ERROR) + "...";
    }

    private void fail(String error) {
        failure = redaction.apply(error);
        LOG.error("{} is FAILED: {}", name, failure);
    }
}
