// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import org.junit.platform.launcher.Launcher;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Divides a {@link Selection} into jobs. The division does not depend on timing, so a class shares
 * its JVM with the same classes in every run.
 */
final class JobPlanner {
    /** Limits the duration of one job, so that all processors have work until the end. */
    private static final int MAX_BROKER_TESTS_PER_JVM = 15;

    private static final int MIN_MODULES_FOR_OPTIMIZING_COMPILER = 20;

    private static final Set<String> MODULES_WITH_LONG_MODEL_TESTS =
            Set.of("simulation", "plugins/storage-segment");

    private static final String JAVA = System.getProperty("java.home") + "/bin/java";

    private final Path root;
    private final Path reports;
    private final RunOptions options;

    JobPlanner(Path root, Path reports, RunOptions options) {
        this.root = root;
        this.reports = reports;
        this.options = options;
    }

    /** Returns the jobs in the order in which they should start: the long ones first. */
    List<Job> plan(Selection selection) {
        List<Job> jobs = new ArrayList<>();
        List<String> checked = selection.checked().stream().map(BuiltModule::name).toList();
        if (!checked.isEmpty() && !"off".equals(System.getProperty("errorprone"))) {
            jobs.add(lint(checked));
        }
        if (!checked.isEmpty() && !Boolean.getBoolean("format.skip")) {
            jobs.add(format(checked));
        }
        groups(selection.tests()).entrySet().stream()
                .sorted(Comparator.comparingInt(group -> -weight(group.getValue())))
                .forEach(group -> jobs.add(tests(group.getKey(), group.getValue())));
        return jobs;
    }

    /** Returns a job that runs one class of a planned job again, in a JVM of its own. */
    Job rerun(Selection selection, String jobName, String className) {
        // Two modules may have a class of the same name, so the job is part of the key.
        List<TestClass> classes = Objects.requireNonNull(groups(selection.tests()).get(jobName));
        return tests(
                jobName + "-rerun-" + className.replace("io.mortise.", ""),
                classes.stream().filter(it -> it.name().equals(className)).toList());
    }

    /** Groups by module, and the tests of the assembled broker by package. */
    private static Map<String, List<TestClass>> groups(List<TestClass> tests) {
        Map<String, List<TestClass>> groups = new LinkedHashMap<>();
        tests.stream()
                .collect(groupingBy(JobPlanner::groupName, LinkedHashMap::new, toList()))
                .forEach(
                        (name, classes) -> {
                            int parts =
                                    isBrokerTest(classes.getFirst())
                                            ? Math.ceilDiv(classes.size(), MAX_BROKER_TESTS_PER_JVM)
                                            : 1;
                            for (int i = 0; i < classes.size(); i++) {
                                String part = parts == 1 ? name : name + "-" + (i % parts + 1);
                                groups.computeIfAbsent(part, _ -> new ArrayList<>())
                                        .add(classes.get(i));
                            }
                        });
        return groups;
    }

    private static String groupName(TestClass test) {
        return isBrokerTest(test)
                ? test.packageName().replace("io.mortise.", "")
                : test.module().name().replace("plugins/", "").replace('/', '-');
    }

    private static boolean isBrokerTest(TestClass test) {
        return test.module().name().equals(Selection.BROKER_TESTS);
    }

    /**
     * Ranks a group by its likely duration: seeded models, then servers of other systems, then
     * brokers, then size.
     */
    private static int weight(List<TestClass> group) {
        TestClass first = group.getFirst();
        if (MODULES_WITH_LONG_MODEL_TESTS.contains(first.module().name())) {
            return 3_000;
        }
        if (first.module().name().startsWith("plugins/connector-")) {
            return 2_000 + group.size();
        }
        return isBrokerTest(first) ? 1_000 + group.size() : group.size();
    }

    private Job tests(String name, List<TestClass> classes) {
        BuiltModule module = classes.getFirst().module();
        List<String> command = new ArrayList<>(List.of(JAVA, "-ea"));
        if (!options.deep()) {
            module.words("mortise.test.compilerLevel")
                    .forEach(level -> command.add("-XX:TieredStopAtLevel=" + level));
        }
        command.addAll(module.words("mortise.test.jvm"));
        command.add("-Dmortise.deep=" + options.deep());
        command.add("-Dmortise.root=" + root);
        command.add("-Dmortise.version=" + module.words("mortise.version").getFirst());
        command.addAll(List.of("-cp", testClassPath(module), TestJvm.class.getName()));
        command.add(Job.results(reports, name).toString());
        command.add(options.tagExpression());
        classes.forEach(test -> command.add(test.name()));
        return new Job(
                name, groupName(classes.getFirst()), module.folder(), command, classes.size());
    }

    private static String testClassPath(BuiltModule module) {
        List<String> excluded =
                module.words("maven.test.dependency.excludes").stream()
                        .map(artifact -> "/" + artifact.substring(artifact.indexOf(':') + 1) + "/")
                        .toList();
        return Stream.concat(
                        module.classPath().stream(),
                        Stream.of(location(TestJvm.class), location(Launcher.class)))
                .map(Path::toString)
                .filter(entry -> excluded.stream().noneMatch(entry::contains))
                .distinct()
                .collect(joining(File.pathSeparator));
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private Job lint(List<String> modules) {
        List<String> command = new ArrayList<>(List.of(JAVA, "-Xmx1500m", "-Xms1g"));
        command.add("-XX:+UseSerialGC");
        if (modules.size() < MIN_MODULES_FOR_OPTIMIZING_COMPILER) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        command.add("-XX:ReservedCodeCacheSize=300m");
        command.add("--sun-misc-unsafe-memory-access=allow");
        for (String name : "api code comp file main model parser processing tree util".split(" ")) {
            command.add("--add-opens=jdk.compiler/com.sun.tools.javac." + name + "=ALL-UNNAMED");
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(Lint.class.getName(), root.toString()));
        command.addAll(modules);
        return new Job("lint", "lint", root, command, 0);
    }

    private Job format(List<String> modules) {
        List<String> command = new ArrayList<>(List.of("bash", ".ci/format", "--check"));
        command.addAll(modules);
        return new Job("format", "format", root, command, 0);
    }
}
