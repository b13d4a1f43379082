// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A top-level class in the test sources of a module. */
record TestClass(BuiltModule module, Path source) {
    /** Matches the use of a fixture that starts several nodes or a Raft group. */
    private static final Pattern CLUSTER_FIXTURE =
            Pattern.compile(
                    "new (ClusterProcesses|EmbeddedCluster|LocalKubernetes|ProcessorFaults|TestMember"
                        + "|RatisGroupLog|RatisMetadataLog)\\("
                        + "|ClusterProcesses\\.inNetwork|PassiveEntry\\.startInCluster"
                        + "|@ExtendWith\\(PassiveEntry");

    /** Returns the fully qualified name. */
    String name() {
        String file = module.folder().resolve("src/test/java").relativize(source).toString();
        return file.substring(0, file.length() - ".java".length()).replace('/', '.');
    }

    String simpleName() {
        return name().substring(name().lastIndexOf('.') + 1);
    }

    String packageName() {
        return name().substring(0, name().lastIndexOf('.'));
    }

    /** Returns true if the class itself has a JUnit tag. Inherited tags are not seen. */
    boolean declaresTag(String tag) {
        return text().lines()
                .takeWhile(line -> !line.matches("(\\w+ )*class .*"))
                .anyMatch(line -> line.startsWith("@Tag(\"" + tag + "\")"));
    }

    boolean startsCluster() {
        return declaresTag("cluster") || CLUSTER_FIXTURE.matcher(text()).find();
    }

    String text() {
        try {
            return Files.readString(source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
