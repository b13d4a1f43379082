// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The folder of a Maven module that has been packaged. */
record BuiltModule(Path folder) {
    /** Returns a loader of its classes and of the jars in the given folder of {@code target}. */
    URLClassLoader loader(String libraries) throws IOException {
        List<URL> urls = new ArrayList<>();
        urls.add(folder.resolve("target/classes").toRealPath().toUri().toURL());
        Path jars = folder.resolve("target").resolve(libraries);
        if (Files.isDirectory(jars)) {
            try (Stream<Path> files = Files.list(jars)) {
                for (Path jar : files.sorted().toList()) {
                    urls.add(jar.toUri().toURL());
                }
            }
        }
        // The cleanup of drivers must see the libraries of its own plugin.
        return new URLClassLoader(
                urls.toArray(URL[]::new), new HidingLoader("io.mortise.drivers."));
    }

    /** Returns the text of the main Java files, including those of nested modules. */
    List<String> sources() throws IOException {
        List<String> sources = new ArrayList<>();
        Path main = folder.resolve("src/main/java");
        if (Files.isDirectory(main)) {
            try (Stream<Path> files = Files.walk(main)) {
                for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
                    sources.add(Files.readString(file));
                }
            }
        }
        for (BuiltModule child : children()) {
            sources.addAll(child.sources());
        }
        return sources;
    }

    /** Returns the folders that may be or contain further modules. */
    List<BuiltModule> children() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isDirectory)
                    .filter(
                            it ->
                                    !Set.of("src", "target", "node_modules")
                                            .contains(it.getFileName().toString()))
                    .map(BuiltModule::new)
                    .toList();
        }
    }
}
