// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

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
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the native libraries for platforms other than Linux on x86_64 and aarch64 from all jars
 * in a folder, including the jars nested in bundles: {@code java StripNatives.java FOLDER}.
 */
public final class StripNatives {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|a|dll|dylib|jnilib)");

    /** A library whose name this pattern does not recognize is kept. */
    private static final Pattern OTHER_PLATFORM =
            Pattern.compile(
                    "\\.(a|dll|dylib|jnilib)$|/(aix|freebsd|sunos|win\\d*|android[^/]*)/"
                            + "|/(arm(v\\d)?|i386|x86|loongarch64|mips64|ppc\\w*|riscv64|s390x)/");

    private StripNatives() {}

    public static void main(String[] arguments) throws IOException {
        for (Path jar : filesIn(Path.of(arguments[0]))) {
            if (jar.toString().endsWith(".jar")) {
                strip(jar);
            }
        }
    }

    /** Returns true if the jar was changed. Unchanged entries are copied without recompression. */
    private static boolean strip(Path jar) throws IOException {
        boolean changed = false;
        // Nested jars are stored uncompressed, as the build stores them.
        try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("noCompression", true))) {
            for (Path entry : filesIn(zip.getPath("/"))) {
                String name = entry.toString().toLowerCase(Locale.ROOT);
                if (NATIVE.matcher(name).matches() && OTHER_PLATFORM.matcher(name).find()) {
                    Files.delete(entry);
                    changed = true;
                } else if (name.endsWith(".jar")) {
                    changed |= stripNested(entry);
                }
            }
        }
        return changed;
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
