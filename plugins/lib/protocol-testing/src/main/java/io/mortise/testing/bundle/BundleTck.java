// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.BundleFindings;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Takes a bundle through its life in a broker: it passes {@code plugin verify}, is installed,
 * starts a second time, and leaves no thread or class behind. Warnings of {@code plugin verify} are
 * logged.
 */
public abstract class BundleTck {
    private static final Logger LOG = LoggerFactory.getLogger(BundleTck.class);

    /** Returns the plugin's jar. By default, the system property {@code plugin.bundle} names it. */
    protected Path bundle() {
        return PluginBundle.packagedJar();
    }

    /** Returns the broker's mortise.yaml, with the settings that the plugin needs to start. */
    protected String config() {
        return "{}";
    }

    /**
     * Uses the running plugin, after each start. Must leave no topic or connector that needs it.
     */
    protected void use(EmbeddedBroker broker) throws Exception {}

    @Test
    protected void startsTwiceAndIsUnloaded(@TempDir Path data) throws Exception {
        try (var broker =
                        EmbeddedBroker.builder(data)
                                .plugins("storage-segment")
                                .config(config())
                                .start();
                InputStream bytes = Files.newInputStream(bundle())) {
            PluginHost host = broker.plugins();
            BundleFile received = host.receive(bytes);
            BundleFindings findings = host.review(received);
            findings.warnings().forEach(warning -> LOG.warn("{}", warning));
            assertThat(findings.faults()).as("the faults that plugin verify finds").isEmpty();

            PluginStatus installed = host.install(received);
            assertActive(installed);
            use(broker);
            host.stop(installed.id());
            assertActive(host.start(installed.id()));
            use(broker);
            host.uninstall(installed.id());

            assertThat(host.doctor())
                    .as("the findings of plugin doctor after the plugin was uninstalled")
                    .noneMatch(it -> it.contains("are still in memory"));
        }
    }

    private static void assertActive(PluginStatus status) {
        assertThat(status.state()).as("%s", status).isEqualTo(PluginState.ACTIVE);
    }
}
