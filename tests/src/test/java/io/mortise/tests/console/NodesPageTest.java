// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Tests the roles and alarms that the console and the command line show as nodes fail. */
@Timeout(600)
class NodesPageTest {
    @Test
    void theRolesAndAlarmsFollowTheCluster(@TempDir Path folder) throws Exception {
        try (var cluster =
                new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 3000").start()) {
            int active = cluster.awaitInSync();
            int killed = (active + 1) % 3;
            BrokerProcess survivor = cluster.node((active + 2) % 3);
            cluster.await("a ready passive node", survivor::ready);
            try (var browser = new Browser(survivor)) {
                browser.step("logInByLink", Browser.token(survivor.command("console")));
                browser.step("aClusterInSync", active);
            }
            try (var browser = new Browser(cluster.node(active))) {
                browser.step("logInByLink", Browser.token(cluster.node(active).command("console")));
                browser.step("aClusterInSync", active);

                cluster.kill(killed);

                browser.step("aNodeIsDown", killed);
            }

            cluster.kill(active);

            cluster.await("the alarm", () -> status(survivor).contains("[no-leader]"));
            assertThat(status(survivor)).contains("ready     no", "[member-down]");
        }
    }

    private static String status(BrokerProcess node) {
        try {
            return node.command("status");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
