// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.PluginEngine;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.storage.SelfTrimming;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The storage engines that run on this node. An engine that stores data on disk has one instance
 * per directory, and any other engine has a single instance. Each instance has its own writer.
 * Thread-safe; opening an engine blocks.
 */
public final class HostedEngines {
    private static final Logger LOG = LoggerFactory.getLogger(HostedEngines.class);

    /** Returns the refusal for requests that need an engine which is not running. */
    public static Refusal absent(String engine) {
        return new Refusal(
                Reason.STORAGE_UNAVAILABLE, "Storage engine " + engine + " is not running");
    }

    private record Key(String engine, int directory) {}

    private record Offer(StorageEngineProvider provider, StorageContexts contexts) {}

    private final PartitionContext context;
    private final Metrics metrics;
    private final Consumer<EngineWriter> threads;
    private final Function<String, SelfTrimming.TrimListener> trimmed;
    private final Map<String, Offer> offers = new ConcurrentHashMap<>();
    private final Map<Key, HostedEngine> open = new ConcurrentHashMap<>();

    /** Held while instances are added or removed. */
    private final ReentrantLock changing = new ReentrantLock();

    /**
     * Creates an empty registry.
     *
     * @param trimmed returns the listener for the named engine, which is notified when that deletes
     *     records on its own
     */
    public HostedEngines(
            PartitionContext context,
            Metrics metrics,
            Consumer<EngineWriter> threads,
            Function<String, SelfTrimming.TrimListener> trimmed) {
        this.context = context;
        this.metrics = metrics;
        this.threads = threads;
        this.trimmed = trimmed;
    }

    /**
     * Opens an engine in the data directory. {@link #openIn} opens it in the other directories.
     *
     * @throws IllegalStateException if an engine with the same name is already running
     */
    public HostedEngine register(StorageEngineProvider provider, StorageContexts contexts)
            throws IOException {
        var offer = new Offer(provider, contexts);
        changing.lock();
        try {
            if (primary(provider.name()) != null) {
                throw new IllegalStateException(
                        "Storage engine " + provider.name() + " is already running");
            }
            HostedEngine hosted = open(offer, context.directories().primary());
            offers.put(provider.name(), offer);
            return hosted;
        } finally {
            changing.unlock();
        }
    }

    /**
     * Opens each disk-based engine that is not open in the directory, and returns the new
     * instances.
     */
    public List<HostedEngine> openIn(LogDirectory directory) throws IOException {
        List<HostedEngine> came = new ArrayList<>();
        changing.lock();
        try {
            for (Offer offer : offers.values()) {
                String name = offer.provider().name();
                HostedEngine primary = primary(name);
                if (primary != null
                        && primary.onDisk()
                        && !open.containsKey(new Key(name, directory.number()))) {
                    came.add(open(offer, directory));
                }
            }
        } finally {
            changing.unlock();
        }
        return came;
    }

    private HostedEngine open(Offer offer, LogDirectory directory) throws IOException {
        String name = offer.provider().name();
        StorageEngine engine = offer.provider().open(offer.contexts().over(directory));
        try {
            SelfTrimming trimming = PluginEngine.ability(engine, SelfTrimming.class);
            if (trimming != null) {
                trimming.onTrim(trimmed.apply(name));
            }
            var writer = new EngineWriter(name, engine, directory, context, metrics);
            Set<LogId> found =
                    context.directories().onlyPrimary() ? Set.of() : Set.copyOf(engine.logs());
            var hosted = new HostedEngine(name, directory, engine, writer, found);
            open.put(new Key(name, directory.number()), hosted);
            threads.accept(writer);
            return hosted;
        } catch (IOException | RuntimeException failed) {
            close(name, engine);
            throw failed;
        }
    }

    /**
     * Unregisters an engine and returns its instances, which keep running until they are passed to
     * {@link #closeInstance}.
     */
    public List<HostedEngine> withdraw(String engine) {
        changing.lock();
        try {
            offers.remove(engine);
            List<HostedEngine> leaving = of(engine);
            leaving.forEach(it -> open.remove(new Key(engine, it.directory().number()), it));
            return leaving;
        } finally {
            changing.unlock();
        }
    }

    /**
     * Stops the writer and closes the engine of an instance that has no open logs.
     *
     * @return the exception that the engine has thrown, which is also logged, or null
     */
    public static @Nullable Exception closeInstance(HostedEngine hosted) {
        hosted.writer().stop();
        return close(hosted.name(), hosted.engine());
    }

    private static @Nullable Exception close(String name, StorageEngine engine) {
        try {
            engine.close();
            return null;
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Storage engine {} failed to close cleanly; it may have to recover its data"
                            + " when it is next opened",
                    name,
                    e);
            return e;
        }
    }

    /** Returns the engine's instance in the data directory, or null if it is not running. */
    public @Nullable HostedEngine primary(String engine) {
        return open.get(new Key(engine, 0));
    }

    /**
     * Returns the engine's instance in the directory with the given id, or null if there is none.
     */
    public @Nullable HostedEngine find(String engine, String directoryId) {
        LogDirectory directory = context.directories().find(directoryId);
        return directory == null ? null : open.get(new Key(engine, directory.number()));
    }

    /** Returns all instances of an engine, starting with the one in the data directory. */
    List<HostedEngine> of(String engine) {
        return open.values().stream()
                .filter(it -> it.name().equals(engine))
                .sorted(Comparator.comparingInt(it -> it.directory().number()))
                .toList();
    }

    /** Returns the instances of all engines in a directory. */
    public List<HostedEngine> inDirectory(LogDirectory directory) {
        return open.values().stream()
                .filter(it -> Objects.equals(it.directory(), directory))
                .toList();
    }

    public Collection<HostedEngine> all() {
        return open.values();
    }

    /** Returns the instances in the data directory, one for each engine. */
    public Collection<HostedEngine> primaries() {
        return inDirectory(context.directories().primary());
    }
}
