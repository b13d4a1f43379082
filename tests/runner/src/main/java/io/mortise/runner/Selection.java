// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The part of the source tree that one run covers.
 *
 * @param checked the modules that the static checks read
 * @param tests the test classes that run
 */
record Selection(List<BuiltModule> checked, List<TestClass> tests) {
    /** The module that tests the assembled broker, and so depends on every shipped module. */
    static final String BROKER_TESTS = "tests";

    /** Tests of the source tree as a whole, which any change can break. */
    private static final String TREE_TESTS = "io.mortise.tests.architecture";

    /** Plugins that nearly every test of the assembled broker uses without naming them. */
    private static final Set<String> CORE_PLUGINS =
            Set.of(
                    "plugins/storage-segment",
                    "plugins/admin-http",
                    "plugins/lib/connector-testing",
                    "plugins/lib/protocol-testing");

    static Selection all(List<BuiltModule> modules) {
        return new Selection(modules, testsOf(modules, _ -> true));
    }

    /**
     * Selects by module folder ({@code kernel/log}), or by the last segments of the name of a
     * package ({@code tests.kafka}) or class ({@code KillTest}). Only modules that are selected by
     * their folder are checked.
     *
     * @throws IllegalArgumentException if a name selects nothing
     */
    static Selection named(List<BuiltModule> modules, List<String> names) {
        Set<BuiltModule> checked = new LinkedHashSet<>();
        Set<TestClass> tests = new LinkedHashSet<>();
        for (String name : names) {
            List<BuiltModule> inFolder =
                    modules.stream().filter(it -> isBelow(it.name(), name)).toList();
            List<TestClass> found =
                    inFolder.isEmpty()
                            ? testsOf(modules, test -> hasName(test, name))
                            : testsOf(inFolder, _ -> true);
            if (inFolder.isEmpty() && found.isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a module folder, a test package or a test class");
            }
            checked.addAll(inFolder);
            tests.addAll(found);
        }
        return new Selection(List.copyOf(checked), List.copyOf(tests));
    }

    private static boolean hasName(TestClass test, String name) {
        return ("." + test.name()).endsWith("." + name)
                || ("." + test.packageName()).endsWith("." + name);
    }

    /**
     * Selects the modules that contain the changed files, and the tests of the modules that depend
     * on them. Of the tests of the assembled broker, a changed plugin selects those that name it,
     * directly or in a fixture class that they use.
     *
     * @param files paths relative to the root
     */
    static Selection changed(List<BuiltModule> modules, List<String> files) {
        Set<BuiltModule> changed = new LinkedHashSet<>();
        boolean documents = false;
        for (String file : files) {
            if (isDocument(file)) {
                documents = true;
                continue;
            }
            Optional<BuiltModule> owner =
                    modules.stream()
                            .filter(it -> isBelow(file, it.name()))
                            .max(Comparator.comparingInt(it -> it.name().length()));
            if (owner.isEmpty() || file.startsWith("bench/peers/")) {
                // The root pom, a build script, or a script that starts servers.
                return all(modules);
            }
            boolean parentPom = file.equals(owner.get().name() + "/pom.xml");
            modules.stream()
                    .filter(
                            it ->
                                    it.equals(owner.get())
                                            || (parentPom && inherits(it, owner.get())))
                    .forEach(changed::add);
        }
        List<Predicate<TestClass>> reasons = new ArrayList<>();
        changed.forEach(module -> reasons.add(affectedBy(module, modules)));
        if (documents) {
            reasons.add(test -> test.text().contains(".md\""));
        }
        if (!files.isEmpty()) {
            reasons.add(test -> test.packageName().equals(TREE_TESTS));
        }
        return new Selection(
                List.copyOf(changed),
                testsOf(modules, test -> reasons.stream().anyMatch(it -> it.test(test))));
    }

    private static boolean isDocument(String file) {
        return file.startsWith("docs/") || (file.endsWith(".md") && !file.contains("/src/"));
    }

    private static boolean inherits(BuiltModule module, BuiltModule parent) {
        return isBelow(module.name(), parent.name());
    }

    private static Predicate<TestClass> affectedBy(BuiltModule changed, List<BuiltModule> modules) {
        List<BuiltModule> dependants =
                modules.stream().filter(it -> it.equals(changed) || it.dependsOn(changed)).toList();
        Predicate<TestClass> ofBroker = brokerTestsAffectedBy(changed, dependants, modules);
        return test ->
                test.module().name().equals(BROKER_TESTS)
                        ? ofBroker.test(test)
                        : dependants.contains(test.module());
    }

    private static Predicate<TestClass> brokerTestsAffectedBy(
            BuiltModule changed, List<BuiltModule> dependants, List<BuiltModule> modules) {
        String name = changed.name();
        if (Stream.of("bench", "simulation", "tests/runner").anyMatch(name::equals)) {
            return _ -> false;
        }
        if (!name.startsWith("plugins/") || CORE_PLUGINS.contains(name)) {
            return _ -> true;
        }
        // A library such as lib/connections is known by the name of the plugins that embed it.
        boolean library = !hasPluginDescriptor(changed);
        List<String> keywords =
                dependants.stream()
                        .filter(it -> it.equals(changed) || (library && isProtocolOrConnector(it)))
                        .map(Selection::keyword)
                        .toList();
        List<String> fixtures = fixturesThatName(changed, modules);
        boolean hasRoutes = Files.exists(changed.folder().resolve("src/test/routes.yaml"));
        return test -> {
            String text = test.text();
            return keywords.stream().anyMatch(text.toLowerCase(Locale.ROOT)::contains)
                    || fixtures.stream().anyMatch(text::contains)
                    || (hasRoutes && test.packageName().endsWith(".endurance"))
                    || test.name().endsWith(".distribution.BundleTest");
        };
    }

    /** Returns the classes with which broker tests start a plugin without naming it themselves. */
    private static List<String> fixturesThatName(BuiltModule plugin, List<BuiltModule> modules) {
        String id = plugin.folder().getFileName().toString();
        return modules.stream()
                .filter(it -> it.name().equals(BROKER_TESTS))
                .flatMap(it -> it.sources("test").stream().map(file -> new TestClass(it, file)))
                .filter(it -> !it.simpleName().endsWith("Test") && it.text().contains(id))
                .map(TestClass::simpleName)
                .toList();
    }

    private static boolean hasPluginDescriptor(BuiltModule module) {
        return Files.exists(
                module.folder().resolve("src/main/resources/META-INF/mortise/plugin.json"));
    }

    private static boolean isProtocolOrConnector(BuiltModule module) {
        return module.name().matches("plugins/(protocol|connector)-.*");
    }

    /** Returns "mqtt" for protocol-mqtt. Connectors keep their prefix, as some share that word. */
    private static String keyword(BuiltModule plugin) {
        String name = plugin.name().replaceFirst("^plugins/(lib/)?([^/]+).*", "$2");
        return name.replaceFirst("^(protocol|storage|auth|admin|tracing)-", "");
    }

    private static boolean isBelow(String path, String folder) {
        return (path + "/").startsWith(folder.endsWith("/") ? folder : folder + "/");
    }

    private static List<TestClass> testsOf(List<BuiltModule> modules, Predicate<TestClass> filter) {
        return modules.stream().flatMap(it -> it.testClasses().stream()).filter(filter).toList();
    }
}
