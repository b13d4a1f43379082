// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.tests.distribution.Shipped;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** References and placeholders in the settings of plugins. */
final class PluginSecretsTest {
    private static final String KEY = "$" + "k".repeat(40);

    @TempDir private Path folder;

    private ConfigDirectory withSecret(String value) throws Exception {
        Files.writeString(
                folder.resolve("mortise.yaml"), "plugins: {auth-jwt: {secret: '" + value + "'}}");
        return new ConfigDirectory(folder, Map.of("SIGNING_KEY", KEY));
    }

    private void check(ConfigDirectory conf) throws Exception {
        var _ =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(Shipped.home().resolve("plugins"))
                        .config(conf)
                        .check();
    }

    @Test
    void aReferenceIsResolved() throws Exception {
        Files.writeString(folder.resolve("key"), "\uFEFF" + KEY + "\r\n");
        for (String reference : new String[] {"${env:SIGNING_KEY}", "${file:key}"}) {
            ConfigDirectory conf = withSecret(reference);

            assertThat(conf.config().plugin("auth-jwt").settings()).containsEntry("secret", KEY);
            check(conf);
        }
        assertThatThrownBy(() -> withSecret("${env:UNSET}").config())
                .hasMessageContaining("the environment variable UNSET is not set");
    }

    @Test
    void anyOtherPlaceholderIsRefused() {
        for (String text : new String[] {"${SIGNING_KEY}", "$SIGNING_KEY", "$(SIGNING_KEY)"}) {
            assertThatThrownBy(() -> check(withSecret(text)))
                    .hasMessageContaining(
                            "plugins.auth-jwt.secret: the value looks like a placeholder");
        }
    }
}
