// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.drivers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A jar of {@code mortise connector install}. The broker names such jars in a list {@code
 * NAME.installed} in the plugin's folder. Each line has a SHA-256, two spaces and a relative path.
 */
public record InstalledJar(Path file, String sha256) {
    public static boolean isList(Path file) {
        return file.toString().endsWith(".installed") && Files.isRegularFile(file);
    }

    /** Returns the jars of a list in class path order, without verifying them. */
    public static List<InstalledJar> readList(Path list) throws IOException {
        List<InstalledJar> jars = new ArrayList<>();
        for (String line : Files.readAllLines(list)) {
            String[] fields = line.split(" {2}", 2);
            if (fields.length < 2) {
                throw new IOException(list + " is damaged: run 'mortise connector install' again");
            }
            jars.add(new InstalledJar(list.resolveSibling(fields[1]).normalize(), fields[0]));
        }
        return jars;
    }

    /** Throws an IOException if the jar is missing or has been modified. */
    public void verify() throws IOException {
        copyTo(OutputStream.nullOutputStream());
    }

    /** Like {@link #verify}, for the bytes that are written to {@code target}. */
    public void copyTo(OutputStream target) throws IOException {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
        if (Files.exists(file)) {
            try (InputStream bytes = new DigestInputStream(Files.newInputStream(file), digest)) {
                bytes.transferTo(target);
            }
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(sha256)) {
            throw new IOException(
                    file
                            + " is missing or has been modified: run 'mortise connector install'"
                            + " again");
        }
    }
}
