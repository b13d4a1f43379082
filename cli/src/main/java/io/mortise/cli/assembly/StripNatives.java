// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.assembly;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Removes the native libraries for platforms other than Linux on x86_64 and aarch64 from all jars
 * in a folder, including the jars nested in bundles. The build of the packages runs it as a
 * program.
 */
public final class StripNatives {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|a|dll|dylib|jnilib)");

    /** A library whose name this pattern does not recognize is kept. */
    private static final Pattern OTHER_PLATFORM =
            Pattern.compile(
                    "\\.(a|dll|dylib|jnilib)$|/(aix|freebsd|sunos|win\\d*|android[^/]*)/"
                            + "|/(arm(v\\d)?|i386|x86|loongarch64|mips64|ppc\\w*|riscv64|s390x)/");

    private StripNatives() {}

    /** Strips the folder that is the only argument. */
    public static void main(String[] arguments) throws IOException {
        stripAll(Path.of(arguments[0]));
    }

    /** On any other platform than those two, every library is kept. */
    static void stripAll(Path folder) throws IOException {
        if (!System.getProperty("os.name").equals("Linux")
                || !Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))) {
            return;
        }
        for (Path jar : filesIn(folder)) {
            if (jar.toString().endsWith(".jar")) {
                strip(jar);
            }
        }
    }

    /** Returns true if the jar was changed. Unchanged entries are copied without recompression. */
    private static boolean strip(Path jar) throws IOException {
        boolean changed = false;
        boolean nestedChanged = false;
        // Nested jars are stored uncompressed, as the build stores them.
        try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("noCompression", true))) {
            for (Path entry : filesIn(zip.getPath("/"))) {
                String name = entry.toString().toLowerCase(Locale.ROOT);
                if (NATIVE.matcher(name).matches() && OTHER_PLATFORM.matcher(name).find()) {
                    Files.delete(entry);
                    changed = true;
                } else if (name.endsWith(".jar")) {
                    nestedChanged |= stripNested(entry);
                }
            }
        }
        if (nestedChanged) {
            rewrite(jar);
        }
        return changed || nestedChanged;
    }

    /**
     * The zip file system writes the size of an uncompressed entry after its data, which {@link
     * java.util.zip.ZipInputStream} cannot read. This writes it before the data.
     */
    private static void rewrite(Path jar) throws IOException {
        Path copy = jar.resolveSibling(jar.getFileName() + ".new");
        try (var in = new ZipFile(jar.toFile());
                var out =
                        new ZipOutputStream(
                                new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (ZipEntry entry : in.stream().toList()) {
                out.putNextEntry(new ZipEntry(entry));
                in.getInputStream(entry).transferTo(out);
            }
        }
        Files.move(copy, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static boolean stripNested(Path entry) throws IOException {
        Path copy = Files.createTempFile("nested", ".zip");
        try {
            Files.copy(entry, copy, StandardCopyOption.REPLACE_EXISTING);
            if (!strip(copy)) {
                return false;
            }
            FileTime time = Files.getLastModifiedTime(entry);
            Files.copy(copy, entry, StandardCopyOption.REPLACE_EXISTING);
            Files.setLastModifiedTime(entry, time);
            return true;
        } finally {
            Files.delete(copy);
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
