// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.SecretResolver;
import io.mortise.secrets.FileExposure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads manifests, and the secrets to which they refer, on the machine of the command line. */
final class ManifestFiles {
    private static final Pattern FILE_NAME = Pattern.compile("(?i)[^.].*\\.(ya?ml|json)");

    /** UTF-8 and UTF-16 need at most three bytes for each {@code char}. */
    private static final long MAX_BYTES = 3L * Manifest.MAX_LENGTH;

    private ManifestFiles() {}

    /** Parses files and the files in directories, and reports the problems of all of them. */
    static Manifest read(List<Path> paths) {
        List<Manifest> manifests = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Path file : paths.stream().flatMap(it -> expand(it).stream()).distinct().toList()) {
            try {
                manifests.add(Manifest.parse(file.toString(), text(file)));
            } catch (InvalidManifestException | CommandFailure invalid) {
                problems.add(String.valueOf(invalid.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw CommandFailure.misused("nothing was changed:\n" + String.join("\n", problems));
        }
        return Manifest.merge(manifests);
    }

    private static List<Path> expand(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        try (Stream<Path> entries = Files.list(path)) {
            List<Path> files = entries.filter(ManifestFiles::hasManifestName).sorted().toList();
            if (files.isEmpty()) {
                throw CommandFailure.misused(path + " has no .yaml, .yml or .json file");
            }
            return files;
        } catch (IOException failed) {
            throw CommandFailure.unreadable(path, failed);
        }
    }

    private static boolean hasManifestName(Path file) {
        return FILE_NAME.matcher(String.valueOf(file.getFileName())).matches();
    }

    /**
     * Refuses to prune what is declared in subdirectories, which {@link #read} skips.
     *
     * @param manifest the manifest that was read from the paths
     */
    static void checkSubdirectories(List<Path> paths, Manifest manifest) {
        Set<Path> seen = new HashSet<>();
        paths.forEach(path -> expand(path).forEach(it -> seen.add(realPath(it))));
        List<Path> skipped = new ArrayList<>();
        paths.stream().filter(Files::isDirectory).forEach(it -> addUnseenFiles(it, seen, skipped));
        List<String> problems =
                skipped.stream()
                        .filter(it -> mayPrune(manifest, it))
                        .map(
                                it ->
                                        it
                                                + ": subdirectories are not read, so pruning could"
                                                + " delete what this file declares. Add its"
                                                + " directory to the command, or name only files")
                        .toList();
        if (!problems.isEmpty()) {
            throw CommandFailure.misused("nothing was changed:\n" + String.join("\n", problems));
        }
    }

    /** Follows links. Skips hidden entries, such as {@code .git}. */
    private static void addUnseenFiles(Path directory, Set<Path> seen, List<Path> files) {
        if (!seen.add(realPath(directory))) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                if (Files.isDirectory(entry)) {
                    if (!String.valueOf(entry.getFileName()).startsWith(".")) {
                        addUnseenFiles(entry, seen, files);
                    }
                } else if (hasManifestName(entry) && seen.add(realPath(entry))) {
                    files.add(entry);
                }
            }
        } catch (IOException failed) {
            throw CommandFailure.unreadable(directory, failed);
        }
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException unresolvable) {
            return path; // A pipe such as /dev/stdin, or a broken link.
        }
    }

    private static boolean mayPrune(Manifest manifest, Path file) {
        try {
            return manifest.mayPrune(file.toString(), text(file));
        } catch (CommandFailure unreadable) {
            return true;
        }
    }

    private static String text(Path file) {
        if (file.toFile().length() > MAX_BYTES) {
            throw CommandFailure.misused(file + " has more than " + MAX_BYTES + " bytes");
        }
        return FileText.read(file);
    }

    /** Resolves {@code ${env:NAME}}, and {@code ${file:PATH}} relative to the manifest. */
    static SecretResolver secrets(Map<String, String> environment) {
        return (source, scheme, name) ->
                switch (scheme) {
                    case "env" -> {
                        String value = environment.get(name);
                        if (value == null) {
                            throw new IOException(
                                    "the environment variable " + name + " is not set");
                        }
                        yield value;
                    }
                    case "file" -> {
                        try {
                            Path file = Path.of(source).resolveSibling(name);
                            FileExposure.requirePrivate(file);
                            yield text(file);
                        } catch (CommandFailure | InvalidPathException unreadable) {
                            throw new IOException(unreadable.getMessage(), unreadable);
                        }
                    }
                    default ->
                            throw new IOException(
                                    "a reference must be ${env:NAME} or ${file:PATH}");
                };
    }
}
