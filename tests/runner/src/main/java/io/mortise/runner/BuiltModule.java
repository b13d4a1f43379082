// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A Maven module after a build with the profile {@code test-run}.
 *
 * @param root the root of the source tree
 * @param name the module's folder relative to the root, such as {@code kernel/log}
 * @param properties the module's Maven properties, including the inherited ones
 */
record BuiltModule(Path root, String name, Map<String, String> properties) {
    private static final String ROOT_PROPERTY = "mortise.root";

    /** Returns all modules below {@code root}, in the order of their declaration. */
    static List<BuiltModule> all(Path root) {
        List<BuiltModule> modules = new ArrayList<>();
        collect(root, root, Map.of(), modules);
        return modules;
    }

    private static void collect(
            Path root, Path folder, Map<String, String> inherited, List<BuiltModule> modules) {
        Pom pom = Pom.read(folder);
        Map<String, String> properties = new HashMap<>(inherited);
        properties.putAll(pom.properties());
        if (!folder.equals(root)) {
            modules.add(new BuiltModule(root, root.relativize(folder).toString(), properties));
        }
        pom.modules().forEach(child -> collect(root, folder.resolve(child), properties, modules));
    }

    Path folder() {
        return root.resolve(name);
    }

    /** Returns the blank-separated words of a property. A blank in the root's path is kept. */
    List<String> words(String property) {
        String placeholder = "\0";
        Map<String, String> all = new HashMap<>(properties);
        all.put(ROOT_PROPERTY, placeholder);
        return Stream.of(Pom.resolve("${" + property + "}", all).split("\\s+"))
                .filter(word -> !word.isEmpty())
                .map(word -> word.replace(placeholder, root.toString()))
                .toList();
    }

    /** Returns the file in which Maven has listed the dependencies of all scopes. */
    Path classPathFile() {
        return folder().resolve("target/test-class-path");
    }

    List<Path> dependencies() {
        try {
            return Stream.of(Files.readString(classPathFile()).strip().split(File.pathSeparator))
                    .filter(entry -> !entry.isEmpty())
                    .map(Path::of)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("Module " + name + " has not been built", e);
        }
    }

    /** Returns true if {@code other} is a direct or transitive dependency of any scope. */
    boolean dependsOn(BuiltModule other) {
        Path output = other.folder().resolve("target");
        return dependencies().stream().anyMatch(entry -> entry.startsWith(output));
    }

    /** Returns the module's own classes and test classes, followed by its dependencies. */
    List<Path> classPath() {
        List<Path> entries = new ArrayList<>();
        entries.add(folder().resolve("target/test-classes"));
        entries.add(folder().resolve("target/classes"));
        entries.addAll(dependencies());
        return entries;
    }

    /** Returns the Java files of the source set {@code main} or {@code test}, sorted. */
    List<Path> sources(String sourceSet) {
        Path sources = folder().resolve("src/" + sourceSet + "/java");
        if (!Files.isDirectory(sources)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.toString().endsWith(".java")).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<TestClass> testClasses() {
        return sources("test").stream()
                .filter(file -> file.toString().matches(".*Test(s|Case)?\\.java"))
                .map(file -> new TestClass(this, file))
                .toList();
    }
}
