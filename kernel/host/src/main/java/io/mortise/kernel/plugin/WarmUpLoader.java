// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A context class loader that marks the threads of a scratch broker. It defines no classes. The
 * kernel passes the context class loader on to its threads, but no thread-local value.
 */
public final class WarmUpLoader extends ClassLoader {
    private final AtomicBoolean ended;

    /** Creates the loader of the kernel's threads. */
    public WarmUpLoader(ClassLoader parent) {
        this(parent, new AtomicBoolean());
    }

    private WarmUpLoader(ClassLoader parent, AtomicBoolean ended) {
        super("warm-up", parent);
        this.ended = ended;
    }

    /** Returns true if the current thread belongs to a scratch broker. */
    public static boolean marksCurrentThread() {
        return Thread.currentThread().getContextClassLoader() instanceof WarmUpLoader loader
                && !loader.ended.get();
    }

    /** Returns the loader of a plugin's threads. */
    WarmUpLoader over(ClassLoader plugin) {
        return new WarmUpLoader(plugin, ended);
    }

    /** Removes the mark, since a library's shared thread may have inherited the loader. */
    public void end() {
        ended.set(true);
    }
}
