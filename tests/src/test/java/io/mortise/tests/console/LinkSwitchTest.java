// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks, prunes and deletes links to another broker, by commands and in the console. */
@Tag("system")
class LinkSwitchTest {
    @TempDir private Path folder;

    @Test
    void aLinkEndsOnlyWithConsentToWhatItLeavesBehind() throws Exception {
        try (var source = new BrokerProcess(folder.resolve("source")).start();
                var broker = new BrokerProcess(folder.resolve("copy")).start();
                var browser = new Browser(broker)) {
            for (String topic : List.of("jobs", "paused", "cut")) {
                source.command("topic", "create", topic, "--partitions", "1");
                produce(source, topic, "");
                link(broker, source, topic);
                awaitStatus(broker, topic, "(?s).*" + topic + " +0 +1 +0.*");
            }
            produce(source, "jobs", "-H mortise-delay-ms=86400000");
            source.command("group", "create", "nightly", "--topic", "jobs", "--to", "earliest");

            assertThatThrownBy(() -> broker.command("link", "check", "jobs"))
                    .hasMessageContaining("group 'nightly' reads topic 'jobs'")
                    .hasMessageContaining("findings that stop 'link promote': 2");
            assertThatThrownBy(() -> broker.command("link", "promote", "jobs"))
                    .hasMessageContaining("delayed messages that still wait in the source: 1");
            browser.step("logInByLink", Browser.token(broker.command("console")));
            browser.step("checkLink", "jobs", "nightly");

            String manifest =
                    Files.writeString(folder.resolve("site.yaml"), "prefix: jobs\nconnectors: []\n")
                            .toString();
            assertThat(broker.command("apply", manifest, "--prune"))
                    .contains("connector 'jobs'", "stays because deleting data is not allowed");
            assertThatThrownBy(() -> broker.command("apply", manifest, "--prune", "--delete-data"))
                    .hasMessageContaining("group 'nightly'");
            String preview = broker.command("link", "promote", "jobs", "--dry-run");
            String bounds = preview.substring(preview.indexOf("--confirm ") + 10).strip();
            assertThat(broker.command("link", "promote", "jobs", "--confirm", bounds))
                    .contains("topic 'jobs' is promoted", "group 'nightly'");
            broker.command("apply", manifest, "--prune", "--delete-data");

            link(broker, source, "jobs");
            awaitStatus(broker, "jobs", "(?s).*RUNNING.*has had records here.*");
            browser.step("seeLinkProblem", "jobs");

            broker.command("connector", "pause", "paused");
            produce(source, "paused", "");
            browser.step("deleteLink", "paused", "topic 'paused' lacks 1 offsets");
            source.kill();
            browser.step("deleteLink", "cut", "cannot be compared with its source");
            assertThat(broker.command("connector", "list")).doesNotContain("paused", "cut");
        }
    }

    private static void produce(BrokerProcess broker, String topic, String options)
            throws Exception {
        ChildProcess.run(
                "echo 1 | kcat -P -t %s -b %s %s".formatted(topic, broker.bootstrap(), options));
    }

    private static void link(BrokerProcess broker, BrokerProcess source, String topic)
            throws Exception {
        broker.command(
                "link",
                "create",
                topic,
                "--set=bootstrap.servers=" + source.bootstrap(),
                "--set=source.topics=" + topic);
    }

    private static void awaitStatus(BrokerProcess broker, String link, String pattern) {
        Await.until(pattern, () -> status(broker, link).matches(pattern));
    }

    private static String status(BrokerProcess broker, String link) {
        try {
            return broker.command("link", "status", link);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
