// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** A small source tree that looks as if Maven had built it. */
final class SampleTree {
    private final Path root;
    private final List<String> modules = new ArrayList<>();

    SampleTree(Path root) {
        this.root = root;
    }

    /** Adds a module whose class path has the given modules and the libraries of this JVM. */
    void module(String name, String... dependencies) throws IOException {
        modules.add("<module>" + name + "</module>");
        write(
                "pom.xml",
                """
                <project>
                    <modules>%s</modules>
                    <properties>
                        <mortise.version>9.1</mortise.version>
                        <mortise.test.heap>64m</mortise.test.heap>
                        <mortise.test.jvm>-Xmx${mortise.test.heap} -Dtree=${mortise.root}</mortise.test.jvm>
                    </properties>
                </project>
                """
                        .formatted(String.join("", modules)));
        write(name + "/pom.xml", "<project/>");
        write(TestCosts.FILE, "");
        write(
                name + "/target/test-class-path",
                Stream.concat(
                                Stream.of(dependencies)
                                        .map(it -> root + "/" + it + "/target/a.jar"),
                                Stream.of(System.getProperty("java.class.path")))
                        .collect(Collectors.joining(File.pathSeparator)));
    }

    Path write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, text);
    }

    /** Writes the source of a test class, given by its qualified name. */
    Path test(String module, String name, String text) throws IOException {
        return write(module + "/src/test/java/" + name.replace('.', '/') + ".java", text);
    }

    /** Writes and compiles a test class of the package {@code sample}. */
    void compiledTest(String module, String name, String members) throws IOException {
        compiledTest(module, "", name, members);
    }

    void compiledTest(String module, String annotations, String name, String members)
            throws IOException {
        Path source =
                test(
                        module,
                        "sample." + name,
                        "package sample; import org.junit.jupiter.api.*; %n%s%nclass %s { %s }"
                                .formatted(annotations, name, members));
        String classes = root.resolve(module + "/target/test-classes").toString();
        int status =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes, source.toString());
        assertThat(status).isZero();
    }

    List<BuiltModule> modules() {
        return BuiltModule.all(root);
    }
}
