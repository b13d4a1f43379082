// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import io.mortise.testing.protocol.Login;
import io.mortise.testing.protocol.ProtocolClient;
import io.mortise.testing.protocol.ProtocolTck;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Runs the protocol kit against the archetype's sample, from which the defective plugins are made.
 */
@Tag("system")
class SampleKitTest extends ProtocolTck {
    byte[] jar() throws IOException {
        return SampleBundle.bytes();
    }

    @Override
    protected Path bundle(Path scratch) throws IOException {
        return Files.write(scratch.resolve("lines.jar"), jar());
    }

    @Override
    protected String listener() {
        return "lines";
    }

    @Override
    protected ProtocolClient connect(InetSocketAddress address, @Nullable Login login)
            throws IOException {
        return new SampleKitClient(address, login);
    }
}
