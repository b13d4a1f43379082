// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * A broker gets its first user and rules, by the command line, while clients without any use it.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
class UserCommandsTest {
    private static final String READ = "mosquitto_sub -t 'factory/#' -C 1 -W 10";

    @Test
    void theFirstUserIsExplainedAndLocksNobodyOut(@TempDir Path directory) throws Exception {
        TestTools.require("mosquitto_sub");
        try (BrokerProcess broker = new BrokerProcess(directory).start()) {
            assertThatThrownBy(() -> broker.command("user", "put", "press"))
                    .hasMessageContaining("no password given")
                    .hasMessageNotContaining("Exception");
            String said = broker.command("user", "put", "press", "--generate");
            assertThat(said).contains("This is the first user", "acl add --user press");
            String secret = said.replaceAll("(?s).*secret: (\\S{43}) .*", "$1");

            // What it says keeps clients without a password in.
            assertThat(said).contains("mortise acl add --user ANONYMOUS --resource all '*'");
            broker.command("acl", "add", "--user", "ANONYMOUS", "--resource", "all", "*");
            broker.command("acl", "add", "--user", "press", "factory");
            Tool.run(
                    broker,
                    "mosquitto_pub -u press -P " + secret + " -r -q 1 -t factory/7/temp -m 20");
            assertThat(Tool.run(broker, READ)).containsExactly("20");
            assertThat(broker.command("user", "put", "ann", "--generate"))
                    .doesNotContain("first user");
        }
    }
}
