// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The listeners, consumers and other handles that one run of a plugin has open, so that the kernel
 * can close those that the plugin does not. Thread-safe.
 *
 * <p>Plugins reach shared objects, such as partitions and queues, that do not know their caller.
 * But each run of a bundle has its own class loader, so the class of a callback identifies its
 * owner. A handle without a callback belongs to the calling thread's context class loader. The
 * handles of the kernel and of plugins on its class path have no owner, and are not tracked.
 */
public final class PluginResources {
    /** The owner of handles that belong to no bundle. */
    public static final PluginResources NONE = new PluginResources((ClassLoader) null);

    /** The result of {@link #track} for a handle without an owner. */
    public static final Registration UNTRACKED = () -> {};

    private static final Logger LOG = LoggerFactory.getLogger(PluginResources.class);

    /** A run stays here until its class loader is collected, since its threads may outlive it. */
    private static final List<PluginResources> RUNS = new CopyOnWriteArrayList<>();

    private final WeakReference<@Nullable ClassLoader> loader;
    private final Set<Handle> open = ConcurrentHashMap.newKeySet();

    /** The owner of this run's handles without a callback. */
    private final PluginResources ofThreads;

    /** The handles without a callback that end with this run: its own, and inherited ones. */
    private final List<PluginResources> inheritable = new CopyOnWriteArrayList<>();

    private volatile boolean released;

    private PluginResources(@Nullable ClassLoader loader) {
        this.loader = new WeakReference<>(loader);
        this.ofThreads = new PluginResources(this.loader);
        inheritable.add(ofThreads);
    }

    private PluginResources(WeakReference<@Nullable ClassLoader> loader) {
        this.loader = loader;
        this.ofThreads = this;
    }

    /** Starts tracking for a class loader that only one run uses. */
    public static PluginResources open(ClassLoader loader) {
        var run = new PluginResources(loader);
        RUNS.removeIf(it -> it.loader.refersTo(null) || it.loader.refersTo(loader));
        RUNS.add(run);
        return run;
    }

    /** A callback of the kernel that stands for a plugin's callback, and has the same owner. */
    public interface Wrapper {
        /** Returns the plugin's callback. */
        Object wrapped();
    }

    /** Returns the resources of the run that defined the callback's class. */
    public static PluginResources of(Object callback) {
        Object owned = callback instanceof Wrapper wrapper ? wrapper.wrapped() : callback;
        return find(owned.getClass().getClassLoader());
    }

    /** Returns the resources of the run whose thread or task is calling. */
    public static PluginResources ofCaller() {
        return find(Thread.currentThread().getContextClassLoader()).ofThreads;
    }

    private static PluginResources find(@Nullable ClassLoader loader) {
        if (loader != null) {
            for (PluginResources run : RUNS) {
                if (run.loader.refersTo(loader)) {
                    return run;
                }
            }
        }
        return NONE;
    }

    /**
     * Makes the handles without a callback end with a successor that shares this run's threads. The
     * context class loader cannot tell which of the two runs has opened them, and they reference
     * neither.
     */
    public void passThreadHandlesTo(PluginResources successor) {
        if (!loader.refersTo(null)) {
            inheritable.removeIf(it -> !it.equals(ofThreads) && it.open.isEmpty());
            successor.inheritable.addAll(inheritable);
            inheritable.clear();
        }
    }

    /** Returns a registration that is closed when the run ends, if not before. */
    public Registration own(Registration registration) {
        if (loader.refersTo(null)) {
            return registration;
        }
        Registration tracking = track(Runnable::run, registration);
        return () -> {
            tracking.close();
            registration.close();
        };
    }

    /**
     * Closes a handle when the run ends, or immediately if it has ended.
     *
     * @param loop the executor to which the handle is confined
     * @return a registration that ends the tracking without closing the handle
     */
    public Registration track(Executor loop, Registration resource) {
        if (loader.refersTo(null)) {
            return UNTRACKED;
        }
        var handle = new Handle(loop, resource);
        open.add(handle);
        if (released) {
            handle.release();
        }
        return handle;
    }

    /**
     * Closes all open handles, each on its loop. A handle whose loop has ended, or does not respond
     * within the timeout, is closed on the calling thread.
     */
    public void release(long timeoutNanos) {
        released = true;
        List<Handle> left = List.copyOf(open);
        var done = new CountDownLatch(left.size());
        for (Handle handle : left) {
            Runnable task =
                    () -> {
                        handle.release();
                        done.countDown();
                    };
            try {
                handle.loop.execute(task);
            } catch (RuntimeException ended) {
                task.run();
            }
        }
        try {
            var _ = done.await(timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        left.forEach(Handle::release);
        inheritable.forEach(it -> it.release(timeoutNanos));
    }

    private final class Handle implements Registration {
        private final Executor loop;
        private final Registration resource;

        Handle(Executor loop, Registration resource) {
            this.loop = loop;
            this.resource = resource;
        }

        void release() {
            try {
                if (open.remove(this)) {
                    resource.close();
                }
            } catch (RuntimeException failed) {
                LOG.warn("Cannot release a resource of a stopped plugin; it may leak", failed);
            }
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }
}
