// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/** A plugin that was installed from a file, and is therefore pinned. Since 0.6.0. */
final class KeptPinnedPlugin implements KeptFeature {
    private static final Path JAR = Path.of("src", "test", "plugins", "0.9.0", "my-files.jar");

    private final BrokerProcess broker;
    private final boolean loadable;

    KeptPinnedPlugin(BrokerProcess broker, boolean loadable) {
        this.loadable = loadable;
        this.broker = broker;
    }

    @Override
    public void fill() throws Exception {
        broker.command("plugin", "install", JAR.toAbsolutePath().toString());
    }

    @Override
    public void check() throws Exception {
        if (!loadable) {
            assertPinned("my-files FAILED");
            broker.command("plugin", "upgrade", JAR.toAbsolutePath().toString());
        }
        checkAgain();
    }

    @Override
    public void checkAgain() {
        assertPinned("my-files ACTIVE");
    }

    private void assertPinned(String expected) {
        assertThat(new AdminClient(broker).call("GET", "/plugins").path("plugins"))
                .filteredOn(it -> it.path("pinned").asBoolean())
                .map(it -> it.path("id").asText() + " " + it.path("state").asText())
                .containsExactly(expected);
    }
}
