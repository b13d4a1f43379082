// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Packs and unpacks the data directories of releases. */
final class FixtureFiles {
    private static final Set<String> MADE_ANEW = Set.of("cache", "bundle-cache");

    /** The prefix of RocksDB's diagnostic logs, which hold no data but name local paths. */
    private static final String ROCKSDB_DIAGNOSTICS = "logs/rocksdb/db/LOG";

    private FixtureFiles() {}

    /** Returns the names of the fixtures in a folder, from the oldest release on. */
    static List<String> zipsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".zip"))
                    .sorted(Comparator.comparing(ModuleDescriptor.Version::parse))
                    .toList();
        }
    }

    /** Returns the names of a data directory's files, without caches and diagnostics. */
    static List<Path> namesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(directory::relativize)
                    .filter(name -> !MADE_ANEW.contains(name.getName(0).toString()))
                    .filter(name -> !name.toString().startsWith(ROCKSDB_DIAGNOSTICS))
                    .sorted()
                    .toList();
        }
    }

    /** Copies a fixture to the file that a system property names, if it is set. */
    static Path keep(Path zip, String property) throws IOException {
        String keep = System.getProperty(property, "");
        if (!keep.isEmpty()) {
            Files.copy(zip, Path.of(keep));
        }
        return zip;
    }

    /** Copies those files of a data directory whose names are wanted. */
    static void copy(Path from, Predicate<Path> wanted, Path to) throws IOException {
        for (Path name : namesIn(from)) {
            if (wanted.test(name)) {
                Files.createDirectories(to.resolve(name).getParent());
                Files.copy(from.resolve(name), to.resolve(name));
            }
        }
    }

    /** Returns true if a file contains an ASCII text, and false if it does not exist any more. */
    static boolean contains(Path file, String text) {
        try {
            return Files.readString(file, ISO_8859_1).contains(text);
        } catch (NoSuchFileException renamedMeanwhile) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void zip(Path from, Path to) throws IOException {
        try (var out = new ZipOutputStream(Files.newOutputStream(to))) {
            for (Path name : namesIn(from)) {
                out.putNextEntry(new ZipEntry(name.toString()));
                Files.copy(from.resolve(name), out);
                out.closeEntry();
            }
        }
    }

    static void unzip(Path from, Path to) throws IOException {
        try (var zip = new ZipFile(from.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path file = to.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                try (InputStream in = zip.getInputStream(entry)) {
                    Files.copy(in, file);
                }
            }
        }
    }
}
