// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.Deque;

/** The close actions of started components, which run in reverse order. Not thread-safe. */
public final class Closings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Closings.class);

    public interface Closer<C> {
        void close(C component) throws Exception;
    }

    private final Deque<AutoCloseable> actions = new ArrayDeque<>();

    /** Registers the close action of a component, and returns the component. */
    public <C> C add(C component, Closer<C> closer) {
        push(() -> closer.close(component));
        return component;
    }

    public void push(AutoCloseable action) {
        actions.push(action);
    }

    @Override
    public void close() {
        while (!actions.isEmpty()) {
            try {
                actions.pop().close();
            } catch (Exception failed) {
                LOG.error("Failed to close a broker component; continuing the shutdown", failed);
            }
        }
    }
}
