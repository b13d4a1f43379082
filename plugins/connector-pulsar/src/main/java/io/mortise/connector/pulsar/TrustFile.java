// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.PemText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Checks the file that {@code tls.trust.certs} names. */
final class TrustFile {
    private TrustFile() {}

    /** The client reads the file itself, and trusts a certificate whose BEGIN line is a comment. */
    static void refuseCommentedBlocks(String name) {
        String pem;
        try {
            Path file = Path.of(name);
            pem = Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "";
        } catch (IOException | InvalidPathException e) {
            return; // The client reports a file that it cannot read.
        }
        if (PemText.hasPartlyCommentedBlock(pem)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "tls.trust.certs: "
                            + name
                            + " has a commented-out PEM block, which the Pulsar client cannot"
                            + " ignore; delete the block");
        }
    }
}
