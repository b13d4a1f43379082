// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.cluster.ClusterNetwork;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@link SecretSearch} in a network namespace that has only loopback, so that no plugin can
 * send a marked secret to another host, whatever its defaults are.
 */
@Tag("system")
class MarkedSecretsTest {
    @Test
    void noSecretOfAShippedPluginIsShown(@TempDir Path folder) throws Exception {
        TestTools.require("ip", "unshare");
        List<String> command = new ArrayList<>(ClusterNetwork.newNamespace());
        command.addAll(List.of("sh", "-c", "\"$0\" link set lo up && exec \"$@\""));
        command.add(TestTools.program("ip").toString());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        command.add("-Dmortise.version=" + System.getProperty("mortise.version"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(SecretSearch.class.getName(), folder.toString()));
        try (var search =
                new ChildProcess(new ProcessBuilder(command), null, Duration.ofMinutes(9))) {
            System.out.print(search.succeeds());
        }
    }
}
