// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Downloads a file and verifies its checksum: {@code java Download.java URL SHA512 FILE}. A minimal
 * machine has neither curl nor wget, and the JDK trusts the same authorities as Maven will.
 */
final class Download {
    private static final int TIMEOUT_MILLIS = 60_000;

    public static void main(String[] arguments) throws Exception {
        String url = arguments[0];
        String expected = arguments[1];
        try {
            byte[] content = read(url);
            String actual =
                    HexFormat.of().formatHex(MessageDigest.getInstance("SHA-512").digest(content));
            if (!actual.equals(expected)) {
                throw new IOException("its SHA-512 is " + actual + " instead of " + expected);
            }
            Files.write(Path.of(arguments[2]), content);
        } catch (IOException e) {
            System.err.println("Cannot download " + url + ": " + e);
            System.exit(1);
        }
    }

    private static byte[] read(String url) throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (var in = connection.getInputStream()) {
            return in.readAllBytes();
        }
    }
}
