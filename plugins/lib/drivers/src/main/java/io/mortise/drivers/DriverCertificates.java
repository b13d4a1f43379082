// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.drivers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.PemText;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Refuses PEM with a commented-out block before a JDBC driver reads it. The drivers of PostgreSQL
 * and MariaDB still use a block whose BEGIN line is a comment. They open the files themselves, so
 * the block cannot be filtered out. MySQL's driver does not read PEM.
 */
public final class DriverCertificates {
    private DriverCertificates() {}

    /**
     * Checks the PEM that the parameters of a JDBC URL name or contain.
     *
     * @throws RefusedException if the driver would read a commented-out block
     */
    public static void checkUrl(String url) {
        Map<String, String> parameters = new TreeMap<>();
        for (String parameter : url.substring(url.indexOf('?') + 1).split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            parameters.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
        if (url.startsWith("jdbc:postgresql:")) {
            parameters.replaceAll((_, value) -> decode(value));
            checkPostgres(parameters);
        } else if (url.startsWith("jdbc:mariadb:")) {
            checkMariaDb(parameters);
        }
    }

    /** Like {@link #checkUrl}, for the properties of PostgreSQL's driver. */
    public static void checkPostgres(Map<String, String> properties) {
        String ssl = properties.getOrDefault("ssl", "false");
        String defaultMode = ssl.isEmpty() || Boolean.parseBoolean(ssl) ? "verify-full" : "prefer";
        String mode = properties.getOrDefault("sslmode", defaultMode).toLowerCase(Locale.ROOT);
        if (mode.equals("disable")) {
            return;
        }
        if (mode.startsWith("verify")) {
            String defaultFile = System.getProperty("user.home") + "/.postgresql/root.crt";
            check("sslrootcert", properties.getOrDefault("sslrootcert", defaultFile));
        }
        for (String name : List.of("sslcert", "sslkey", "sslfactoryarg")) {
            check(name, properties.getOrDefault(name, ""));
        }
    }

    /** Like {@link #checkUrl}, for the properties of MariaDB's driver, whose names ignore case. */
    public static void checkMariaDb(Map<String, String> properties) {
        properties.forEach(
                (name, value) -> {
                    if (name.equalsIgnoreCase("serverSslCert")) {
                        check(name, value);
                    }
                });
    }

    private static void check(String property, String fileOrText) {
        boolean inline = fileOrText.contains("-BEGIN ");
        String pem = inline ? fileOrText : read(fileOrText.replaceFirst("^file:", ""));
        if (PemText.hasPartlyCommentedBlock(pem)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    property
                            + ": "
                            + (inline ? "the text" : fileOrText)
                            + " has a commented-out PEM block, which the JDBC driver cannot ignore;"
                            + " delete the block");
        }
    }

    private static String read(String name) {
        try {
            Path file = Path.of(name);
            return Files.isRegularFile(file) ? Files.readString(file, ISO_8859_1) : "";
        } catch (IOException | InvalidPathException e) {
            return ""; // The driver reports a file that it needs and cannot read.
        }
    }

    private static String decode(String value) {
        try {
            return URLDecoder.decode(value, UTF_8);
        } catch (IllegalArgumentException e) {
            return value; // The driver reports the malformed URL.
        }
    }
}
