// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The connectors of each real server lose nothing when the broker is killed and the server is away.
 * The regular expression {@code mortise.servers} selects servers.
 */
@Tag("deep")
@Tag("no-rerun")
class ConnectorCrashesTest {
    /**
     * Omits what is no server, and what {@link KameletExamplesTest} and {@link ComparedRoutesTest}
     * cover.
     */
    static Stream<Server> servers() throws IOException {
        List<Server> compared = Route.compared().stream().map(Route::server).toList();
        return EnumSet.complementOf(
                        EnumSet.of(Server.NONE, Server.FILES, Server.ARTEMIS, Server.SFTP))
                .stream()
                .filter(it -> !compared.contains(it))
                .filter(it -> it.name().matches(System.getProperty("mortise.servers", ".*")));
    }

    @ParameterizedTest
    @MethodSource("servers")
    void nothingIsLost(Server server, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        CrashRun.assertNothingIsLost(server, directory);
    }
}
