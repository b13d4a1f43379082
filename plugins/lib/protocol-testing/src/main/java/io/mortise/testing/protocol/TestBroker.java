// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A broker with the plugin under test, which clients reach through a proxy. */
final class TestBroker implements AutoCloseable {
    interface Starter {
        Deployment start(EmbeddedBroker.Builder builder) throws Exception;
    }

    private final ControlledDisk disk = new ControlledDisk();
    private final Path bundle;
    private final String listener;
    private final LoopbackProxy proxy;
    private final Deployment nodes;
    private String pluginId = "";
    private int tenants;

    TestBroker(Path data, Path bundle, String listener, Starter starter) throws Exception {
        this.bundle = bundle;
        this.listener = listener;
        int port = FreePorts.range(3) + 2; // RocketMQ also opens the port two below its own.
        proxy = new LoopbackProxy(port);
        try {
            nodes =
                    starter.start(
                            EmbeddedBroker.builder(data)
                                    .plugins("storage-segment", "auth-builtin")
                                    .config(config(listener, proxy.address().getPort()))
                                    .port(listener, port)
                                    .aroundLogs((_, files) -> disk.around(files)));
        } catch (Exception failed) {
            proxy.close();
            throw failed;
        }
    }

    /** The listener advertises the proxy, so that clients that look up an address also use it. */
    private static String config(String listener, int proxyPort) {
        return """
        security: {anonymous: false}
        topics: {defaults: {partitions: 1}}
        plugins: {auth-builtin: {iterations: 10000}}
        listeners: {%s: {advertised: '127.0.0.1:%d'}}
        """
                .formatted(listener, proxyPort);
    }

    LoopbackProxy proxy() {
        return proxy;
    }

    ControlledDisk disk() {
        return disk;
    }

    Tenant defaultTenant() {
        return new Tenant(nodes.active().administration(), "default");
    }

    Tenant newTenant() {
        var tenant = new Tenant(nodes.active().administration(), "tenant" + ++tenants);
        tenant.create();
        return tenant;
    }

    /** Installs the plugin unless it is installed, and waits until it serves clients. */
    void install() throws IOException {
        if (isListed(nodes.active())) {
            return;
        }
        PluginHost host = nodes.active().plugins();
        try (InputStream bytes = Files.newInputStream(bundle)) {
            PluginStatus status = host.install(host.receive(bytes));
            assertThat(status.state()).as("%s", status).isEqualTo(PluginState.ACTIVE);
            pluginId = status.id();
        }
        Await.until(
                "the plugin to be ready on the listener '" + listener + "'",
                () -> isServing(nodes.active()) && isServing(nodes.serving()));
    }

    void uninstall() {
        nodes.active().plugins().uninstall(pluginId);
        Await.until("the removal of the plugin", () -> !isListed(nodes.serving()));
    }

    /** Returns what keeps the classes of an uninstalled plugin in memory. */
    List<String> classLoaderLeaks() {
        return nodes.serving().plugins().doctor().stream()
                .filter(finding -> finding.contains("are still in memory"))
                .toList();
    }

    private boolean isListed(EmbeddedBroker node) {
        return node.plugins().list().stream().anyMatch(it -> it.id().equals(pluginId));
    }

    private boolean isServing(EmbeddedBroker node) {
        return node.plugins().list().stream()
                        .anyMatch(
                                it -> it.id().equals(pluginId) && it.state() == PluginState.ACTIVE)
                && node.plugins().notReady().isEmpty()
                && node.endpoints().stream().anyMatch(it -> it.listener().equals(listener));
    }

    @Override
    public void close() throws IOException {
        disk.set(ControlledDisk.Mode.WORKING);
        try (proxy) {
            nodes.active().close();
        }
    }
}
