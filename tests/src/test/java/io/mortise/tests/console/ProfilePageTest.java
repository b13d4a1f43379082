// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PacedProducer;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests the console's flame graph. {@link NodesPageTest} records a passive node. */
@Timeout(300)
@Tag("system")
class ProfilePageTest {
    @Test
    void recordsAndShowsAFlameGraph(@TempDir Path folder) throws Exception {
        try (var broker = new BrokerProcess(folder).start();
                var browser = new Browser(broker)) {
            broker.command("topic", "create", "t");
            browser.step("logInByLink", Browser.token(broker.command("console")));
            try (var _ = new PacedProducer(broker.bootstrap(), Map.of(), "t", 4_000, 10)) {
                browser.step("recordProfile", "(single)");
            }
            browser.step("captureProfile");
            browser.step("zoomAndSearch");

            Path files = broker.data().resolve("profile.tmp");
            browser.step("startLongProfile");
            Await.until("the recording", () -> Files.exists(files));
            browser.step("leaveProfile");
            Await.until("its end", () -> !Files.exists(files));
        }
    }
}
