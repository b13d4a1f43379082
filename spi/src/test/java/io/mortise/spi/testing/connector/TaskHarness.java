// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.testing.TestPluginContext;
import io.mortise.spi.testing.ThreadScheduler;
import io.mortise.spi.testing.stubs.TaskContextStub;

import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Simulates the broker for one connector. It provides the task context and calls tasks from a
 * single thread. That thread has a dedicated context class loader, which identifies any threads
 * that the tasks leak.
 */
abstract class TaskHarness implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PATIENCE_WHILE_AWAY = Duration.ofSeconds(3);

    /**
     * The timeout for stopping a task during an outage. It matches the broker's, because some
     * clients take seconds to stop their threads.
     */
    private static final Duration PATIENCE_TO_STOP = Duration.ofSeconds(10);

    private static final long PAUSE_MILLIS = 20;

    private final Connector connector;
    private final String name;
    private final Map<String, String> given;
    private final URLClassLoader loader;
    private final ThreadScheduler scheduler;
    private final TestPluginContext plugin;
    private final ExecutorService thread;
    private final Map<String, Journal> journals = new ConcurrentHashMap<>();
    private final AtomicInteger epochs = new AtomicInteger();
    private volatile boolean away;
    private Duration patience = PATIENCE;

    TaskHarness(Connector connector, String name, Map<String, String> given) {
        this.connector = connector;
        this.name = name;
        this.given = Map.copyOf(given);
        loader = new URLClassLoader(new URL[0], connector.getClass().getClassLoader());
        scheduler = new ThreadScheduler(loader);
        plugin = new TestPluginContext(scheduler);
        thread =
                Executors.newSingleThreadExecutor(
                        work -> {
                            Thread virtual = Thread.ofVirtual().unstarted(work);
                            virtual.setContextClassLoader(loader);
                            return virtual;
                        });
    }

    /** Returns the settings as the connector receives them, with defaults added. */
    final Settings settings() {
        return new Settings(SettingChecks.complete(connector.settings(), given));
    }

    /** Returns the topics of the connector definition. */
    abstract List<String> topics();

    /** Returns the output for the tasks of a processor. */
    Output output() {
        throw new IllegalStateException("only the tasks of a processor have an output");
    }

    /** Creates the context for a new task, with an epoch greater than that of all earlier tasks. */
    final TaskContext context() {
        return new Context(epochs.incrementAndGet());
    }

    /**
     * Sets the timeout for calls to the task and for all other waits. The default is 30 seconds.
     */
    public final void patience(Duration most) {
        patience = most;
    }

    /** A condition whose evaluation may throw an exception. */
    interface Condition {
        boolean holds() throws Exception;
    }

    /**
     * Polls a condition until it is true or the timeout expires.
     *
     * @param otherwise supplies the failure message for a timeout
     */
    final void await(Condition condition, Supplier<String> otherwise) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("timed out after " + patience + ": " + otherwise.get());
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    /**
     * Sets whether the external system is unavailable. While it is, a call may block, and is
     * interrupted after a short timeout, as when an operator stops the connector.
     */
    final void away(boolean holds) {
        away = holds;
    }

    /** Runs the connector's connection test. */
    public final void test() throws Exception {
        call(
                "test",
                () -> {
                    connector.test(context());
                    return true;
                });
    }

    /**
     * Calls the plugin on the task thread, as the broker does.
     *
     * @throws RetriableException if the call timed out while the external system was unavailable
     *     (see {@link #away})
     * @throws AssertionError if the call timed out at any other time and was interrupted
     */
    final <T> T call(String what, Callable<T> work) throws Exception {
        Future<T> answer = thread.submit(work);
        try {
            Duration whileAway = what.equals("stop") ? PATIENCE_TO_STOP : PATIENCE_WHILE_AWAY;
            Duration most = away ? whileAway : patience;
            return answer.get(most.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            answer.cancel(true);
            if (away) {
                throw new RetriableException(
                        what + " timed out during an outage and was interrupted", late);
            }
            throw new AssertionError(what + " did not return within " + patience, late);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw new AssertionError(what + " failed", failed.getCause());
        }
    }

    /** Returns true if the broker would retry after this failure. */
    static boolean retriable(Exception failure) {
        return failure instanceof RetriableException
                || failure instanceof RefusedException refused
                        && refused.refusal().remedy() == Remedy.RETRY_LATER;
    }

    /** Returns the names of the live platform threads that tasks have started. */
    final List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(it -> it.isAlive() && loader.equals(it.getContextClassLoader()))
                .map(Thread::getName)
                .sorted()
                .toList();
    }

    /** Waits until all platform threads started by the tasks have ended. */
    final void awaitNoThreads() throws Exception {
        scheduler.close();
        await(() -> threads().isEmpty(), () -> "closed tasks left threads running: " + threads());
    }

    @Override
    public void close() throws Exception {
        scheduler.close();
        thread.shutdownNow();
        loader.close();
    }

    private final class Context implements TaskContextStub {
        private final long epoch;

        Context(long epoch) {
            this.epoch = epoch;
        }

        @Override
        public PluginContext plugin() {
            return plugin;
        }

        @Override
        public String connector() {
            return name;
        }

        @Override
        public List<String> topics() {
            return TaskHarness.this.topics();
        }

        @Override
        public Settings settings() {
            return TaskHarness.this.settings();
        }

        @Override
        public boolean hasDeadLetterTopic() {
            return given.containsKey("errors.deadletterqueue.topic.name");
        }

        @Override
        public int index() {
            return 0;
        }

        @Override
        public int count() {
            return 1;
        }

        @Override
        public long epoch() {
            return epoch;
        }

        @Override
        public Journal journal(String called) {
            return journals.computeIfAbsent(called, key -> new MemoryJournal());
        }

        @Override
        public Output output() {
            return TaskHarness.this.output();
        }

        @Override
        public void divideAnew() {
            // The harness runs a single task, so there is no work to redistribute.
        }
    }

    private static final class MemoryJournal implements Journal {
        private final List<byte[]> entries = new CopyOnWriteArrayList<>();

        @Override
        public void append(byte[] entry) {
            entries.add(entry.clone());
        }

        @Override
        public void read(Consumer<byte[]> each) {
            entries.forEach(entry -> each.accept(entry.clone()));
        }
    }
}
