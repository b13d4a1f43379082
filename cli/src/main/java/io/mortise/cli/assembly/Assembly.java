// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli.assembly;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A broker that has been assembled in a folder of its own.
 *
 * @param plugins the ids of its plugins
 * @param features the names of its optional features
 * @param bytes the size of its files, without a Java run time
 */
public record Assembly(List<String> plugins, List<String> features, long bytes) {
    /** Has the parts that were named, without their requirements, which a release may change. */
    private static final String SELECTION = "assembly.json";

    private static final String RUNTIME = "runtime";

    private static final List<String> COMMON_FILES =
            List.of(
                    "bin",
                    "lib/cli",
                    Installation.FEATURES,
                    "conf/logging.properties",
                    "licenses",
                    "LICENSE",
                    "NOTICE");

    /** The installation's own file is not copied, since it may have been given secrets. */
    private static final String CONFIGURATION =
            """
            # Configuration of a Mortise broker. Without settings, it listens on loopback only.
            # The manual lists all settings in docs/reference/mortise-yaml.md.
            """;

    public Assembly {
        plugins = List.copyOf(plugins);
        features = List.copyOf(features);
    }

    /** Returns the names with which the broker in a folder was assembled. */
    public static List<String> selectionOf(Path folder) throws IOException, AssemblyException {
        Path file = folder.resolve(SELECTION);
        if (!Files.exists(file)) {
            throw new AssemblyException(folder + " was not assembled: it has no " + SELECTION);
        }
        JsonNode names;
        try {
            names = new ObjectMapper().readTree(file.toFile()).path("with");
        } catch (JacksonException invalid) {
            throw new AssemblyException(file + " is not JSON: " + invalid.getOriginalMessage());
        }
        if (!names.isArray()) {
            throw new AssemblyException(file + " lacks the list 'with'");
        }
        return names.valueStream().map(JsonNode::asText).toList();
    }

    /**
     * Assembles a broker.
     *
     * @param home the installation to copy from
     * @param target a folder that is empty or absent
     * @param names plugin ids and feature names
     * @param withRuntime true to copy the installation's Java run time, if it has one
     */
    public static Assembly create(
            Path home, Path target, Collection<String> names, boolean withRuntime)
            throws IOException, AssemblyException {
        var source = new Installation(home);
        SortedSet<String> parts = source.resolve(names);
        if (target.toAbsolutePath().toString().contains(File.pathSeparator)) {
            throw new AssemblyException(
                    "Java cannot run from a folder with '%s' in its path: %s"
                            .formatted(File.pathSeparator, target));
        }
        requireEmpty(target);
        // Listed first, because the target may be inside one of these folders.
        Map<Path, Path> files = new LinkedHashMap<>();
        for (String path : COMMON_FILES) {
            addTree(home, path, files);
        }
        source.kernelJars(parts)
                .forEach(it -> files.put(it, Path.of("lib/kernel").resolve(it.getFileName())));
        source.bundles(parts)
                .forEach(it -> files.put(it, Path.of("plugins").resolve(it.getFileName())));
        Map<Path, Path> runtime = new LinkedHashMap<>();
        if (withRuntime) {
            addTree(home, RUNTIME, runtime);
        }
        boolean existed = Files.exists(target);
        try {
            copy(files, target);
            StripNatives.stripAll(target);
            Files.writeString(target.resolve("conf/mortise.yaml"), CONFIGURATION);
            long bytes =
                    walk(target).stream()
                            .filter(Files::isRegularFile)
                            .mapToLong(it -> it.toFile().length())
                            .sum();
            copy(runtime, target);
            // Written last, so that no interrupted assembly serves as a model.
            new ObjectMapper()
                    .writerWithDefaultPrettyPrinter()
                    .writeValue(
                            target.resolve(SELECTION).toFile(),
                            Map.of("with", new TreeSet<>(names)));
            return new Assembly(
                    parts.stream().filter(it -> !source.isFeature(it)).toList(),
                    parts.stream().filter(source::isFeature).toList(),
                    bytes);
        } catch (IOException failed) {
            undo(target, existed, failed);
            throw failed;
        }
    }

    private static void requireEmpty(Path target) throws IOException, AssemblyException {
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.isDirectory(target)) {
            throw new AssemblyException(target + " is not a folder");
        }
        try (Stream<Path> entries = Files.list(target)) {
            if (entries.findAny().isPresent()) {
                throw new AssemblyException(
                        "%s is not empty, and was not changed. To change a broker, assemble a new one with --like %1$s"
                                .formatted(target));
            }
        }
    }

    /** Adds the files at or below a path, if it exists, with their paths relative to the home. */
    private static void addTree(Path home, String path, Map<Path, Path> files) throws IOException {
        if (Files.exists(home.resolve(path))) {
            walk(home.resolve(path)).stream()
                    .filter(Files::isRegularFile)
                    .forEach(it -> files.put(it, home.relativize(it)));
        }
    }

    private static void copy(Map<Path, Path> files, Path target) throws IOException {
        for (Map.Entry<Path, Path> file : files.entrySet()) {
            Path copy = target.resolve(file.getValue());
            Files.createDirectories(copy.getParent());
            Files.copy(file.getKey(), copy);
            var _ = copy.toFile().setWritable(true); // The installation may be read-only.
        }
    }

    private static void undo(Path target, boolean existed, IOException cause) {
        try {
            for (Path path : Files.exists(target) ? walk(target).reversed() : List.<Path>of()) {
                if (!existed || !path.equals(target)) {
                    Files.delete(path);
                }
            }
        } catch (IOException stays) {
            cause.addSuppressed(stays);
        }
    }

    private static List<Path> walk(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
            return paths.toList();
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }
}
