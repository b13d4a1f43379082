// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.SingleNodeLifecycle;
import io.mortise.kernel.cluster.ratis.LeaderClasses;
import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.ConfigException;
import io.mortise.kernel.listener.InProcessDialer;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.plugin.PluginWarmUp;
import io.mortise.kernel.plugin.WarmUpLoader;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.protocol.WarmUpClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Prepares a passive member's code for an election. An activation that has to load, link and
 * interpret its code takes several times as long as a later one.
 *
 * <p>The member first loads its protocols' classes. When its cluster is ready, it starts a scratch
 * broker on the same class loaders, lets the protocols exchange some messages with it, and deletes
 * it. That broker shares no log, metadata, secret or metric with the member, and has no port.
 *
 * <p>A cancellation interrupts no thread, because a class whose initializer fails stays unusable.
 */
final class WarmUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final String DIRECTORY = "warm-up.tmp";
    private static final int MESSAGES = 100;

    /** Well above the reserve below which the default engine makes publishers wait. */
    private static final long MIN_FREE_BYTES = 256L << 20;

    private static final long POLL_MILLIS = 100;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final String CONFIGURATION =
            """
            logs:
              ringBytes: 1048576
            security:
              anonymous: true
            """;

    private final NodeCore member;
    private final PluginWarmUp plugins;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable InProcessDialer dialer;

    WarmUp(NodeCore member) {
        this.member = member;
        this.plugins = new PluginWarmUp(member.plugins());
    }

    /**
     * Starts in the background.
     *
     * @param withBroker false to load only the classes
     * @param mayBegin returns true once the scratch broker would delay nothing more urgent
     */
    void start(boolean withBroker, BooleanSupplier mayBegin) {
        DedicatedThreads.start("mortise-warm-up", () -> run(withBroker, mayBegin));
    }

    private void run(boolean withBroker, BooleanSupplier mayBegin) {
        try {
            member.files().deleteTree(DIRECTORY);
            plugins.preload(() -> !isCancelled());
            if (withBroker && await(mayBegin) && !member.memory().isFull()) {
                long startNanos = member.environment().clock().nanoTime();
                LeaderClasses.load();
                if (plugins.canLend()) {
                    runScratchBroker();
                }
                long nanos = member.environment().clock().nanoTime() - startNanos;
                LOG.info("The warm-up has ended after {} ms", TimeUnit.NANOSECONDS.toMillis(nanos));
            }
        } catch (IOException
                | InterruptedException
                | ClassNotFoundException
                | ConfigException
                | RuntimeException
                | LinkageError failed) {
            LOG.atLevel(isCancelled() ? Level.DEBUG : Level.WARN)
                    .log(
                            "The warm-up has failed, so a failover to this node takes slightly"
                                    + " longer: {}",
                            PlainFailure.text(failed));
        } finally {
            dialer = null;
            ended.countDown();
        }
    }

    /** Returns false at a cancellation. */
    private boolean await(BooleanSupplier condition) throws InterruptedException {
        while (!isCancelled() && !condition.getAsBoolean()) {
            var _ = cancelled.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        return !isCancelled();
    }

    private void runScratchBroker() throws IOException, InterruptedException, ConfigException {
        if (member.files().usableBytes() < MIN_FREE_BYTES) {
            throw new IOException("the data directory has less than 256 MB of free space");
        }
        BrokerOptions options =
                BrokerOptions.ofScratchBroker(
                        member.files().root().resolve(DIRECTORY),
                        BrokerConfigReader.read("warm-up", CONFIGURATION),
                        member.environment().clock());
        var mark = new WarmUpLoader(WarmUp.class.getClassLoader());
        Thread.currentThread().setContextClassLoader(mark);
        try (var scratch = SingleNodeLifecycle.start(options, host -> plugins.lendTo(host, mark))) {
            try {
                exchangeMessages(scratch);
            } finally {
                scratch.plugins().skipDraining();
            }
        } finally {
            mark.end();
            member.files().deleteTree(DIRECTORY);
        }
    }

    private void exchangeMessages(SingleNodeLifecycle scratch)
            throws IOException, InterruptedException {
        if (!isCancelled() && !scratch.awaitReady(TIMEOUT_NANOS)) {
            throw new IOException("the scratch broker did not become ready");
        }
        try (var connections = new InProcessDialer(scratch.listeners())) {
            dialer = connections;
            for (WarmUpClient client : new PluginWarmUp(scratch.plugins()).clients().values()) {
                if (!isCancelled()) {
                    client.exchangeMessages(connections, MESSAGES);
                }
            }
        }
        List<String> failures = scratch.node().readiness().failedServices();
        if (!failures.isEmpty()) {
            throw new IOException(String.join(", and ", failures));
        }
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    private boolean isCancelled() {
        return cancelled.getCount() == 0;
    }

    /** Skips the remaining steps. Does not wait. */
    void cancel() throws IOException {
        cancelled.countDown();
        InProcessDialer connections = dialer;
        if (connections != null) {
            connections.close();
        }
    }

    /** Cancels, and waits until the member's classes and its directory are no longer used. */
    @Override
    public void close() throws IOException, InterruptedException {
        cancel();
        if (!ended.await(TIMEOUT_NANOS, TimeUnit.NANOSECONDS)) {
            LOG.warn("The warm-up does not end; the node stops regardless");
        }
    }
}
