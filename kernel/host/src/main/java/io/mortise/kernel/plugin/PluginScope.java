// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.CallFailures;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.PluginConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The kernel resources held by one run of a plugin. They are closed in reverse order when the run
 * ends for any reason. Thread-safe.
 */
public final class PluginScope implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginScope.class);

    private final PluginDescriptor descriptor;
    private final PluginConfig config;
    private final ClassLoader loader;
    private final Deque<Registration> held = new ArrayDeque<>();
    private final CallFailures calls = new CallFailures();
    private boolean closed;

    PluginScope(PluginDescriptor descriptor, PluginConfig config, ClassLoader loader) {
        this.descriptor = descriptor;
        this.config = config;
        this.loader = loader;
    }

    public PluginDescriptor descriptor() {
        return descriptor;
    }

    public PluginConfig config() {
        return config;
    }

    /** Returns the context class loader for every thread that runs the plugin's code. */
    public ClassLoader loader() {
        return loader;
    }

    /** Returns where the kernel records the outcome of its calls into this run. */
    public CallFailures calls() {
        return calls;
    }

    /** Closes {@code registration} when the scope closes, or immediately if it already has. */
    public <R extends Registration> R add(R registration) {
        synchronized (this) {
            if (!closed) {
                held.push(registration);
                return registration;
            }
        }
        registration.close();
        return registration;
    }

    @Override
    public void close() {
        while (true) {
            Registration next;
            synchronized (this) {
                closed = true;
                if (held.isEmpty()) {
                    return;
                }
                next = held.pop();
            }
            try {
                next.close();
            } catch (RuntimeException failed) {
                LOG.error(
                        "Could not release a resource of {}; it may leak",
                        descriptor.title(),
                        failed);
            }
        }
    }
}
