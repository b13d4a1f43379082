// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import javax.tools.ToolProvider;

/** Compiles two versions of a small SPI, and checks which changes count as breaks. */
final class PlantedSpiBreakTest {
    /** Each line has a type, and marks its changes as «before/after». */
    private static final String TYPES =
            """
            record Component(int a«/, int b») { «/public Component(int a) { this(a, 0); }» }
            record Order(«int a, int b/int b, int a») {}
            interface Removed { «void run();/» }
            interface Result { java.util.List<«String/Integer»> get(); }
            interface Checked { void run()«/ throws Exception»; }
            interface Obligation { «/void run();» }
            interface LostBody { «default void run() {}/void run();» }
            interface Supertype «extends java.io.Serializable/» {}
            interface Constant { int LIMIT = «1/2»; }
            «/final» class Final {}
            class Hidden { «public/» Hidden() {} }
            enum Closed { A«/, B» }
            sealed interface Sealed { record A() implements Sealed {} «/record B() implements Sealed {}» }
            enum Reason { A«/, B» }
            interface NewDefault { «/default void run() {}» }
            interface NewBody { «void run();/default void run() {}» }
            record NewMethod(int a) { «/public String toString() { return ""; } public void run() {}» }
            @org.osgi.annotation.versioning.ProviderType interface Provided { «/void run();» }
            """;

    @Test
    void findsEveryBreakAndAcceptsAdditions(@TempDir Path folder) throws Exception {
        Inventory before = compile(folder.resolve("before"), "$1");
        Inventory after = compile(folder.resolve("after"), "$2");

        assertThat(after.breaksSince(before))
                .map(it -> it.subject().replace("io.mortise.spi.", ""))
                .containsExactlyInAnyOrder(
                        "Component components",
                        "Order components",
                        "Removed.run()",
                        "Result.get()",
                        "Checked.run()",
                        "Obligation requires run()",
                        "LostBody requires run()",
                        "Supertype extends java.io.Serializable",
                        "Constant.LIMIT value",
                        "Final",
                        "Hidden()",
                        "Closed constants",
                        "Sealed permits");
    }

    private static Inventory compile(Path folder, String version) throws Exception {
        Files.createDirectory(folder);
        List<String> arguments =
                new ArrayList<>(
                        List.of("-proc:none", "-cp", folder.toString(), "-d", folder.toString()));
        arguments.add(
                Files.writeString(
                                folder.resolve("ProviderType.java"),
                                "package org.osgi.annotation.versioning; public @interface"
                                        + " ProviderType {}")
                        .toString());
        for (String type : TYPES.replaceAll("«(.*?)/(.*?)»", version).lines().toList()) {
            String name = type.replaceFirst(".*?(?:record|interface|class|enum) (\\w+).*", "$1");
            arguments.add(
                    Files.writeString(
                                    folder.resolve(name + ".java"),
                                    "package io.mortise.spi; public " + type)
                            .toString());
        }
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return SpiScanner.scan(folder);
    }
}
