// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.architecture;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The text files of this repository, without what builds and brokers leave in it. */
final class SourceTree {
    static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final Set<String> NOT_OURS =
            Set.of("target", "node_modules", ".git", ".idea", ".vscode", "data", "run");

    private SourceTree() {}

    /** Returns the files and folders that git does not track, which a fresh clone would lack. */
    static List<Path> untracked() throws IOException, InterruptedException {
        if (!Files.exists(ROOT.resolve(".git"))) {
            return List.of();
        }
        Process git =
                new ProcessBuilder("git", "ls-files", "-z", "--others", "--directory")
                        .directory(ROOT.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (git.waitFor() != 0) {
            return List.of(); // For example, the repository belongs to another user.
        }
        return Stream.of(output.split("\0"))
                .filter(it -> !it.isEmpty())
                .map(ROOT::resolve)
                .toList();
    }

    /** Text by path, relative to the root, of all files whose names end so. */
    static Map<String, String> read(Set<String> suffixes) throws IOException {
        Map<String, String> found = new TreeMap<>();
        Files.walkFileTree(
                ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes any) {
                        return NOT_OURS.contains(ROOT.relativize(folder).getFileName().toString())
                                        || folder.equals(ROOT.resolve("conf"))
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes any)
                            throws IOException {
                        String name = file.getFileName().toString();
                        if (suffixes.stream().anyMatch(name::endsWith)) {
                            found.put(ROOT.relativize(file).toString(), Files.readString(file));
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return found;
    }
}
