// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Extracts the jars from a plugin's zip, tar.gz or tgz archive, and ignores all other files. */
final class Archive {
    private static final int BLOCK = 512;
    private static final int NAME = 100;
    private static final int SIZE_AT = 124;
    private static final int SIZE = 12;
    private static final int TYPE_AT = 156;
    private static final int PREFIX_AT = 345;
    private static final int PREFIX = 155;
    private static final int LONGEST_NAME = 65_536;

    private final Path into;
    private int jars;

    private Archive(Path into) {
        this.into = into;
    }

    static boolean isArchive(Path file) {
        String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
        return name.endsWith(".zip") || isTar(name);
    }

    private static boolean isTar(String name) {
        return name.endsWith(".tar.gz") || name.endsWith(".tgz");
    }

    /** Extracts the jars of {@code file} into one flat directory. */
    static void unpack(Path file, Path into) throws IOException {
        Files.createDirectories(into);
        var archive = new Archive(into);
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            if (isTar(file.getFileName().toString().toLowerCase(Locale.ROOT))) {
                archive.untar(new GZIPInputStream(in, BLOCK * BLOCK));
            } else {
                archive.unzip(new ZipInputStream(in));
            }
        }
        if (archive.jars == 0) {
            throw new IOException("the archive contains no jar");
        }
    }

    private void unzip(ZipInputStream in) throws IOException {
        for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
            if (isJar(entry.getName())) {
                Files.copy(in, place(entry.getName()));
            }
        }
    }

    private static boolean isJar(String name) {
        return name.toLowerCase(Locale.ROOT).endsWith(".jar");
    }

    /**
     * Returns the target path of an entry. Only the last part of its name is used, so that an
     * archive cannot write outside the directory.
     */
    private Path place(String name) {
        jars++;
        return into.resolve(
                jars + "-" + name.substring(name.replace('\\', '/').lastIndexOf('/') + 1));
    }

    /** Reads a POSIX.1-1988 (ustar) archive, with the long names of GNU tar and POSIX.1-2001. */
    private void untar(InputStream in) throws IOException {
        String longName = "";
        byte[] header = in.readNBytes(BLOCK);
        while (header.length == BLOCK && header[0] != 0) {
            long size = size(header);
            char type = (char) header[TYPE_AT];
            if (type == 'L' || type == 'x') {
                if (size > LONGEST_NAME) {
                    throw new IOException("an entry name is too long: " + size + " bytes");
                }
                String text = new String(in.readNBytes((int) size), UTF_8);
                longName = type == 'L' ? text.replace("\0", "") : pathOf(text, longName);
            } else {
                String name = longName.isEmpty() ? name(header) : longName;
                longName = type == 'g' ? longName : "";
                if ((type == '0' || type == 0) && isJar(name)) {
                    copy(in, size, place(name));
                } else {
                    in.skipNBytes(size);
                }
            }
            in.skipNBytes((BLOCK - size % BLOCK) % BLOCK);
            header = in.readNBytes(BLOCK);
        }
    }

    private static void copy(InputStream in, long size, Path file) throws IOException {
        try (var out = Files.newOutputStream(file)) {
            byte[] part = new byte[BLOCK * 16];
            for (long left = size; left > 0; ) {
                int read = in.readNBytes(part, 0, (int) Math.min(left, part.length));
                if (read == 0) {
                    throw new IOException("the archive is truncated");
                }
                out.write(part, 0, read);
                left -= read;
            }
        }
    }

    private static String pathOf(String records, String otherwise) {
        for (String record : records.split("\n", -1)) {
            int path = record.indexOf(" path=");
            if (path > 0) {
                return record.substring(path + " path=".length());
            }
        }
        return otherwise;
    }

    private static String name(byte[] header) {
        String prefix = text(header, PREFIX_AT, PREFIX);
        String name = text(header, 0, NAME);
        return prefix.isEmpty() ? name : prefix + "/" + name;
    }

    private static long size(byte[] header) throws IOException {
        try {
            return Long.parseLong(text(header, SIZE_AT, SIZE).strip(), 8);
        } catch (NumberFormatException damaged) {
            throw new IOException("the file is not a tar archive", damaged);
        }
    }

    private static String text(byte[] header, int at, int length) {
        int end = at;
        while (end < at + length && header[end] != 0) {
            end++;
        }
        return new String(header, at, end - at, US_ASCII);
    }
}
