// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.TopicQueues;
import io.mortise.spi.security.Principal;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Imports a file of RabbitMQ definitions while the plugin starts. */
public final class DefinitionsFile {
    private static final Logger LOG = LoggerFactory.getLogger(DefinitionsFile.class);
    private static final long POLL_MILLIS = 10;

    private DefinitionsFile() {}

    /**
     * Blocks until the definitions are stored.
     *
     * @throws RefusedException if the file cannot be read, or has an invalid definition
     */
    public static void load(ManagementContext inside, Path file) throws InterruptedException {
        byte[] content = read(file);
        awaitQueues(inside);
        EventLoop loop = new DefaultEventLoop((Executor) inside.context().scheduler()::execute);
        try {
            var caller =
                    new Caller(
                            Principal.ofBroker(TenantId.DEFAULT),
                            "definitionsFile",
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            loop,
                            inside.broker().security(),
                            inside.hosts());
            var imported = new ImportedAccess(inside.context().definitions(), inside.access());
            new DefinitionImport(inside)
                    .all(caller, imported.withoutUnchanged(DefinitionImport.parse(content)));
            if (inside.broker().featureLevel() >= ImportedAccess.FEATURE_LEVEL) {
                imported.commit();
            }
        } catch (ApiException invalid) {
            throw refusal(file, String.valueOf(invalid.getMessage()));
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
        LOG.info("Imported the definitions in {}", file);
    }

    private static byte[] read(Path file) {
        if (!file.isAbsolute()) {
            throw refusal(file, "the path must be absolute");
        }
        if (!Files.isRegularFile(file)) {
            throw refusal(file, "there is no such file");
        }
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw refusal(file, "the broker cannot read the file");
        }
    }

    /**
     * Waits until the queues are ready. The kernel interrupts a plugin start that takes too long.
     */
    private static void awaitQueues(ManagementContext inside) throws InterruptedException {
        TopicQueues queues = inside.context().queues().topicQueues();
        while (queues != null && !queues.ready()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static RefusedException refusal(Path file, String cause) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "cannot import plugins.protocol-amqp.definitionsFile (" + file + "): " + cause);
    }
}
