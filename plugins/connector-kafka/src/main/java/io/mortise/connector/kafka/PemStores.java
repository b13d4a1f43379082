// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.spi.security.PemText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Hides commented-out PEM blocks from Kafka's client, which ignores a comment sign before BEGIN.
 */
final class PemStores {
    private PemStores() {}

    /** Filters the trust store and the key store of a client configuration. */
    static void removeCommentedBlocks(Map<String, Object> config) {
        filter(config, "ssl.truststore", List.of("ssl.truststore.certificates"));
        filter(
                config,
                "ssl.keystore",
                List.of("ssl.keystore.certificate.chain", "ssl.keystore.key"));
    }

    /**
     * Filters a store's text, or replaces its file by the filtered text. A text that becomes empty
     * stays set, because the client would otherwise trust the JDK's certificates.
     */
    private static void filter(
            Map<String, Object> config, String store, List<String> textSettings) {
        if (textSettings.stream().anyMatch(config::containsKey)) {
            for (String name : textSettings) {
                config.computeIfPresent(
                        name, (_, pem) -> PemText.withoutCommentedBlocks(pem.toString()));
            }
        } else if (config.get(store + ".type") instanceof String type
                && type.trim().equals("PEM")
                && config.get(store + ".location") instanceof String location) {
            String pem = read(location.trim());
            String filtered = PemText.withoutCommentedBlocks(pem);
            if (!filtered.equals(pem)) {
                config.remove(store + ".location");
                textSettings.forEach(name -> config.put(name, filtered));
            }
        }
    }

    private static String read(String location) {
        try {
            Path file = Path.of(location);
            return Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "";
        } catch (IOException | InvalidPathException e) {
            return ""; // The client reports a file that it cannot read.
        }
    }
}
