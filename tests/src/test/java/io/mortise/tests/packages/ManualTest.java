// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.console.Browser;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Searches the manual of an unpacked archive. A request to any other server fails a step. */
@Tag("system")
class ManualTest {
    private static final String HOME = "mortise-" + Packages.VERSION;

    @Test
    void theConsoleLinksToAManualThatIsSearchedOffline(@TempDir Path folder) throws Exception {
        Command.shell(
                "tar -C \"$1\" -xf \"$2\"",
                folder,
                Packages.folder().resolve(HOME + "-core-linux.tar.gz"));
        Path home = folder.resolve(HOME);
        assertThat(home.resolve("manual/docs/administration/configuration.md")).isNotEmptyFile();
        assertThat(home.resolve("licenses/manual.txt"))
                .content()
                .contains("vitepress", "minisearch");

        try (var broker = new BrokerProcess(home, folder, "").start();
                var browser = new Browser(broker)) {
            browser.step("openManual", Browser.token(broker.command("console")));
            browser.step("findAmongFirstHits", "migrate kafka", "Migrate from Apache Kafka");
            browser.step("findAmongFirstHits", "ssl", "Listeners");
            browser.step("findAmongFirstHits", "forgot password", "Forgot a password");
            browser.step("searchManual", "maxInflight", "Plugin settings");
        }
    }
}
