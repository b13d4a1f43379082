// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.plugin.TestBundle;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/** What a protocol plugin reaches of the broker. */
class PluginAuthorityTest {
    private static final String USES_ACCESS_CONTROL = "context.accessControl();";

    @TempDir private Path data;
    private HostHarness broker;

    @BeforeEach
    void start() throws IOException {
        broker = new HostHarness(data);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aProtocolIsNotGivenTheAdministration() throws IOException {
        String cast = "((io.mortise.spi.admin.AdminContext) (Object) context).administration();";
        assertThatThrownBy(() -> broker.install(protocol(cast)))
                .hasMessageContaining("ClassCastException");
    }

    @Test
    void usersAndRulesAreForPluginsThatAskForThem() throws IOException {
        assertThatThrownBy(() -> broker.install(protocol(USES_ACCESS_CONTROL)))
                .hasMessageContaining("may not change users and rules")
                .hasMessageContaining("\"capabilities\": [\"access-control\"]");

        String asks = "\"capabilities\": [\"access-control\"], \"licence\"";
        PluginStatus asking =
                broker.upgrade(
                        protocol(USES_ACCESS_CONTROL)
                                .version("2.0.0")
                                .descriptor(text -> text.replace("\"licence\"", asks)));
        assertThat(asking.state()).isEqualTo(PluginState.ACTIVE);
    }

    @Test
    void aPluginThatIsBoundToAnEarlierMinorVersionIsRefused() {
        String wrapper = "io.mortise.spi.security;version=\"[1.0,1.1)\"";

        assertThatThrownBy(() -> broker.install(protocol(USES_ACCESS_CONTROL).imports(wrapper)))
                .hasMessageContaining("install a build of the plugin made for this broker");
    }

    private static TestBundle protocol(String start) {
        return TestBundle.of("toy")
                .provider("toy.Toy")
                .source(
                        "toy.Toy",
                        """
                        package toy;

                        import io.mortise.spi.protocol.*;

                        public final class Toy implements ProtocolProvider {
                            @Override
                            public Protocol start(ProtocolContext context) {
                                %s
                                return new Protocol() {
                                    @Override
                                    public boolean ready() { return true; }
                                    @Override
                                    public void drain(long timeoutNanos) { }
                                    @Override
                                    public void close() { }
                                };
                            }
                        }
                        """
                                .formatted(start));
    }
}
