// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The interfaces that the kernel implements have default methods so that fakes compiled against an
 * earlier release keep working. A kernel class that inherited such a default would compile and give
 * a wrong answer, such as "this node leads every partition".
 */
final class SpiDefaultsTest {
    private static final String PROVIDER_TYPE = "Lorg/osgi/annotation/versioning/ProviderType;";

    /**
     * The defaults that only call other methods of their interface, and so suit every class. Each
     * is named with its number of parameters.
     */
    private static final Set<String> DERIVED =
            Set.of(
                    "Connection.origin/0",
                    "HeldMessages.hold/4",
                    "Partition.append/6",
                    "Queue.addFilter/2",
                    "Queue.removeFilter/2",
                    "Queues.declare/2",
                    "Topic.append/8",
                    "Topic.onCapacity/3");

    @Test
    void kernelClassesOverrideTheDefaultsThatExistForFakes() throws Exception {
        Map<String, List<String>> heirs = new TreeMap<>();
        for (Class<?> type : concreteKernelClasses()) {
            for (Method method : type.getMethods()) {
                Class<?> contract = method.getDeclaringClass();
                String name =
                        contract.getSimpleName()
                                + "."
                                + method.getName()
                                + "/"
                                + method.getParameterCount();
                if (method.isDefault() && isProviderType(contract)) {
                    heirs.computeIfAbsent(name, _ -> new ArrayList<>()).add(type.getName());
                }
            }
        }
        assertThat(heirs).containsOnlyKeys(DERIVED);
    }

    private static List<Class<?>> concreteKernelClasses() throws Exception {
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> kernel = Files.list(SourceTree.ROOT.resolve("kernel"));
                Stream<Path> optional = Files.list(SourceTree.ROOT.resolve("modules"))) {
            for (Path module : Stream.concat(kernel, optional).toList()) {
                for (CompiledClass compiled :
                        CompiledClass.under(module.resolve("target/classes"))) {
                    types.add(
                            Class.forName(
                                    compiled.name(),
                                    false,
                                    SpiDefaultsTest.class.getClassLoader()));
                }
            }
        }
        types.removeIf(type -> Modifier.isAbstract(type.getModifiers()));
        return types;
    }

    /** Reads the class file, because the annotation is not visible to reflection. */
    private static boolean isProviderType(Class<?> type) throws IOException {
        try (InputStream file =
                type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return ClassFile.of()
                    .parse(file.readAllBytes())
                    .findAttribute(Attributes.runtimeInvisibleAnnotations())
                    .stream()
                    .flatMap(attribute -> attribute.annotations().stream())
                    .anyMatch(annotation -> annotation.className().equalsString(PROVIDER_TYPE));
        }
    }
}
