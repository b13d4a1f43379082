// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.SecretResolver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
            List<Path> files =
                    entries.filter(
                                    it ->
                                            FILE_NAME
                                                    .matcher(String.valueOf(it.getFileName()))
                                                    .matches())
                            .sorted()
                            .toList();
            if (files.isEmpty()) {
                throw CommandFailure.misused(path + " has no .yaml, .yml or .json file");
            }
            return files;
        } catch (IOException failed) {
            throw CommandFailure.unreadable(path, failed);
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
                            yield text(Path.of(source).resolveSibling(name));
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
