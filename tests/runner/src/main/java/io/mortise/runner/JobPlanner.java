// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.util.stream.Collectors.joining;

import org.junit.platform.launcher.Launcher;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Turns a {@link Selection} into the command lines of jobs. */
final class JobPlanner {
    private static final int MIN_MODULES_FOR_OPTIMIZING_COMPILER = 20;

    private static final String JAVA = System.getProperty("java.home") + "/bin/java";

    private final Path root;
    private final Path reports;
    private final RunOptions options;
    private final List<String> checked;
    private final List<TestGroup> groups;

    JobPlanner(Path root, Path reports, Selection selection, RunOptions options)
            throws IOException {
        this.root = root;
        this.reports = reports;
        this.options = options;
        this.checked = selection.checked().stream().map(BuiltModule::name).toList();
        List<TestClass> tests =
                selection.tests().stream().filter(it -> !options.excludes(it)).toList();
        this.groups = options.shard().select(TestGroup.divide(tests, TestCosts.read(root)));
    }

    /** Returns the names of the planned classes. */
    List<String> classNames() {
        return groups.stream().flatMap(it -> it.classes().stream()).map(TestClass::name).toList();
    }

    /** Returns the jobs of a round, counted from 1, in the order in which they should start. */
    List<Job> plan(int round) {
        List<Job> jobs = new ArrayList<>(round == 1 ? checks() : List.of());
        String suffix = options.rounds() == 1 ? "" : "-round-" + round;
        groups.forEach(group -> jobs.add(tests(group.name() + suffix, group, group.classes())));
        return jobs;
    }

    private List<Job> checks() {
        List<Job> jobs = new ArrayList<>();
        if (!checked.isEmpty() && !"off".equals(System.getProperty("errorprone"))) {
            jobs.add(lint(checked));
        }
        if (!checked.isEmpty() && !Boolean.getBoolean("format.skip")) {
            jobs.add(format(checked));
        }
        return jobs;
    }

    /** Returns a job that runs one class of a planned job again, in a JVM of its own. */
    Job rerun(String jobName, String className) {
        // Two modules may have a class of the same name, so the job is part of the key.
        TestGroup group =
                groups.stream().filter(it -> it.name().equals(jobName)).findFirst().orElseThrow();
        return tests(
                jobName + "-rerun-" + className.replace("io.mortise.", ""),
                group,
                group.classes().stream().filter(it -> it.name().equals(className)).toList());
    }

    private Job tests(String name, TestGroup group, List<TestClass> classes) {
        BuiltModule module = classes.getFirst().module();
        List<String> command = new ArrayList<>(List.of(JAVA, "-ea"));
        if (!options.deep()) {
            module.words("mortise.test.compilerLevel")
                    .forEach(level -> command.add("-XX:TieredStopAtLevel=" + level));
        }
        command.addAll(module.words("mortise.test.jvm"));
        command.add("-Dmortise.deep=" + options.deep());
        String seed = System.getProperty("mortise.seed");
        if (seed != null) {
            command.add("-Dmortise.seed=" + seed);
        }
        command.add("-Dmortise.root=" + root);
        command.add("-Dmortise.version=" + module.words("mortise.version").getFirst());
        command.addAll(List.of("-cp", testClassPath(module), TestJvm.class.getName()));
        command.add(Job.results(reports, name).toString());
        command.add(options.tagExpression());
        classes.forEach(test -> command.add(test.name()));
        return new Job(
                name,
                group.area(),
                module.folder(),
                command,
                classes.size(),
                group.startsCluster());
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
        return new Job("lint", "lint", root, command, 0, false);
    }

    private Job format(List<String> modules) {
        List<String> command = new ArrayList<>(List.of("bash", ".ci/format", "--check"));
        command.addAll(modules);
        return new Job("format", "format", root, command, 0, false);
    }
}
