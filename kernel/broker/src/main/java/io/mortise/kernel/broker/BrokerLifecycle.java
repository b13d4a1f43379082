// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * A node that has logs. The class of each role opens its components in order, and pushes their
 * close actions on a stack, so a failed start and a clean stop use the same shutdown path. One
 * thread at a time opens and closes.
 */
public abstract class BrokerLifecycle implements OpenNode {
    protected final Closings closings = new Closings();

    private volatile @Nullable ActiveServices active;

    public abstract NodeComponents node();

    /** Starts serving clients. If this fails, the caller must close the node. */
    protected final void serve(ActiveRole role) throws IOException, InterruptedException {
        var services = new ActiveServices(node(), role);
        active = services;
        services.start();
    }

    protected final boolean isPassive() {
        return active == null;
    }

    /** Returns a future that completes when every log has been opened or has failed to open. */
    public CompletableFuture<Void> logsOpened() {
        return CompletableFuture.allOf(
                node().topics().all().stream()
                        .map(BrokerTopic::opened)
                        .toArray(CompletableFuture<?>[]::new));
    }

    protected final void requireNoRecovery() throws IOException {
        DiskFileLayer files = node().core().files();
        if (files.exists(DataDirectory.RECOVERING)) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the recovery of "
                            + files.root()
                            + " has not finished; run 'mortise cluster recover --force' again");
        }
    }

    @Override
    public NodeBroker broker() {
        return started(started(active).broker());
    }

    @Override
    public AdminRouter administration() {
        return started(started(active).administration());
    }

    @Override
    public ConsoleAccess console() {
        return started(started(active).console());
    }

    private static <C> C started(@Nullable C component) {
        if (component == null) {
            throw new IllegalStateException("this node is not the active node of its cluster");
        }
        return component;
    }

    @Override
    public boolean isReady() {
        return node().readiness().pendingSteps().isEmpty();
    }

    @Override
    public PluginHost plugins() {
        return node().core().plugins();
    }

    @Override
    public Listeners listeners() {
        return node().core().listeners();
    }

    /**
     * Closes the components in reverse order: the listeners first, the data directory's lock last.
     */
    @Override
    public void close() {
        closings.close();
    }

    public static String version() {
        String version = BrokerLifecycle.class.getPackage().getImplementationVersion();
        return version == null ? "unreleased" : version;
    }
}
