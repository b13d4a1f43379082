// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;

import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * A JUnit extension for a server that is slow to start. All test classes of one JVM share one
 * server of each type, which is closed after the last class. Register it in a static field.
 */
public class SharedServer<S extends AutoCloseable> implements BeforeAllCallback {
    private final Class<S> type;
    private final Callable<S> start;
    private @Nullable S server;

    public SharedServer(Class<S> type, Callable<S> start) {
        this.type = type;
        this.start = start;
    }

    @Override
    public final void beforeAll(ExtensionContext context) throws Exception {
        var store = context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.GLOBAL);
        server = store.get(type, type);
        if (server == null) {
            server = start.call();
            store.put(type, server);
        }
    }

    /** Returns the running server. Available from the class's {@code @BeforeAll} methods on. */
    public final S server() {
        return Objects.requireNonNull(server, "the extension is not registered");
    }
}
