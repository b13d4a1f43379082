// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.runtime.CallFailures;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.secrets.SecretMask;
import io.mortise.spi.Registration;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The store of whichever version of its plugin is running. It counts the requests, and remembers
 * why they fail. A stopped plugin is an outage. A started one may have other settings, so its store
 * is read-only until {@link Claims} has verified it. Thread-safe.
 */
public final class MonitoredStore implements ObjectStore {
    /** A failure that has not recurred for this long ends with the success of any operation. */
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * A read or a listing of the claims that takes this long is an outage. Other calls may be
     * large.
     */
    private static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** A series of failed requests, with the reason for the last. */
    record Outage(String reason, long sinceNanos, long lastNanos) {}

    private enum Verb {
        LIST,
        PUT,
        GET,
        DELETE
    }

    /** The store of one run of its plugin. */
    static final class Attachment {
        private final ObjectStore store;
        private final ClassLoader loader;
        private final CallFailures calls;
        private volatile boolean writable;

        private Attachment(ObjectStore store, ClassLoader loader, CallFailures calls) {
            this.store = store;
            this.loader = loader;
            this.calls = calls;
        }

        void setWritable(boolean allowed) {
            writable = allowed;
        }
    }

    private interface Call<T> {
        T run(ObjectStore store) throws IOException;
    }

    /** Carries the exception of a visitor past the store, which is not at fault. */
    private static final class VisitorFailure extends IOException {
        private static final long serialVersionUID = 1L;

        VisitorFailure(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private final Clock clock;
    private final Supplier<String> absence;
    private final Map<Verb, Metrics.Counter> requests = new EnumMap<>(Verb.class);
    private final Metrics.Counter failures;
    private final RecentLatency latency;
    private final AtomicReference<@Nullable Attachment> running = new AtomicReference<>();

    /** Guarded by this. */
    private final Map<Verb, Outage> outages = new EnumMap<>(Verb.class);

    /** The start times of the short calls in progress, oldest first. Guarded by this. */
    private final List<Long> pending = new ArrayList<>();

    MonitoredStore(Clock clock, Metrics metrics, Supplier<String> absence) {
        this.clock = clock;
        this.absence = absence;
        for (Verb verb : Verb.values()) {
            requests.put(
                    verb,
                    metrics.counter(
                            "mortise_remote_requests_total",
                            "Calls of the object store, without their retries and further pages",
                            "operation",
                            verb.name().toLowerCase(Locale.ROOT)));
        }
        this.failures =
                metrics.counter(
                        "mortise_remote_failures_total", "Calls of the object store that failed");
        this.latency = new RecentLatency(clock);
        metrics.gauge(
                "mortise_remote_read_seconds",
                "Recent duration of a read from the object store",
                () -> readNanos() / 1e9);
    }

    /** Sends requests to a plugin's store until the result is closed or another one is attached. */
    public Registration attach(ObjectStore store, ClassLoader loader) {
        return attach(store, loader, new CallFailures());
    }

    /** Like {@link #attach(ObjectStore, ClassLoader)}, and records the outcome of its calls. */
    public Registration attach(ObjectStore store, ClassLoader loader, CallFailures calls) {
        var attached = new Attachment(store, loader, calls);
        running.set(attached);
        return () -> running.compareAndSet(attached, null);
    }

    /** Returns the store that gets the requests, or null if its plugin is not running. */
    @Nullable Attachment attachment() {
        return running.get();
    }

    boolean isWritable() {
        Attachment now = running.get();
        return now != null && now.writable;
    }

    @Override
    public void put(String key, ByteBuffer content) throws IOException {
        monitor(
                Verb.PUT,
                store -> {
                    store.put(key, content);
                    return true;
                });
    }

    @Override
    public byte[] read(String key, long position, int maxLength) throws IOException {
        try (Registration _ = watch()) {
            return monitor(Verb.GET, store -> store.read(key, position, maxLength));
        } catch (NoSuchFileException _) {
            throw new NoSuchFileException(key);
        }
    }

    @Override
    public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        try (Registration _ = prefix.equals(StoreKeys.EPOCHS) ? watch() : null) {
            monitor(
                    Verb.LIST,
                    store -> {
                        store.list(
                                prefix,
                                key -> {
                                    try {
                                        visitor.visit(key);
                                    } catch (IOException e) {
                                        throw new VisitorFailure(e);
                                    }
                                });
                        return true;
                    });
        }
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        monitor(
                Verb.DELETE,
                store -> {
                    store.delete(keys);
                    return true;
                });
    }

    @Override
    public List<String> warnings() {
        try {
            return call(running.get(), ObjectStore::warnings);
        } catch (IOException | RuntimeException unavailable) {
            return List.of();
        }
    }

    private <T> T monitor(Verb verb, Call<T> call) throws IOException {
        Attachment now = running.get();
        if (now != null && !now.writable && (verb == Verb.PUT || verb == Verb.DELETE)) {
            throw new IOException("the store is not claimed");
        }
        long startNanos = clock.nanoTime();
        Objects.requireNonNull(requests.get(verb)).add(1);
        try {
            T result = call(now, call);
            succeeded(verb);
            return result;
        } catch (IOException | RuntimeException | LinkageError e) {
            if (e instanceof VisitorFailure
                    || (verb == Verb.GET && e instanceof NoSuchFileException)) {
                throw e;
            }
            String reason = SecretMask.mask(PlainFailure.text(e)).lines().findFirst().orElse("");
            failed(verb, reason, startNanos);
            throw new StoreUnavailableException(reason, e);
        }
    }

    private <T> T call(@Nullable Attachment now, Call<T> call) throws IOException {
        if (now == null) {
            throw new IOException(absence.get());
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(now.loader);
        try {
            T result = call.run(now.store);
            now.calls.returned();
            return result;
        } catch (RuntimeException | LinkageError bug) {
            now.calls.threw(bug);
            throw bug;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private synchronized Registration watch() {
        Long startNanos = clock.nanoTime();
        pending.add(startNanos);
        return () -> {
            latency.record(startNanos);
            synchronized (this) {
                pending.remove(startNanos);
            }
        };
    }

    /** Returns the duration of the recent reads, or of one in progress that is taking longer. */
    synchronized long readNanos() {
        return Math.max(
                latency.nanos(), pending.isEmpty() ? 0 : clock.nanoTime() - pending.getFirst());
    }

    private synchronized void succeeded(Verb verb) {
        outages.remove(verb);
        outages.values().removeIf(it -> clock.nanoTime() - it.lastNanos > STALE_NANOS);
    }

    private synchronized void failed(Verb verb, String reason, long startNanos) {
        failures.add(1);
        Outage before = outages.get(verb);
        outages.put(
                verb,
                new Outage(
                        reason, before == null ? startNanos : before.sinceNanos, clock.nanoTime()));
    }

    /** Returns the longest outage of an operation, or null if all work. */
    synchronized @Nullable Outage outage() {
        if (outages.isEmpty()
                && !pending.isEmpty()
                && clock.nanoTime() - pending.getFirst() > HANG_NANOS) {
            return new Outage("it does not answer", pending.getFirst(), clock.nanoTime());
        }
        return outages.values().stream()
                .max(Comparator.comparingLong(it -> clock.nanoTime() - it.sinceNanos))
                .orElse(null);
    }

    synchronized void clearOutages() {
        outages.clear();
    }

    /** Does nothing, because the plugin host closes the stores. */
    @Override
    public void close() {}
}
