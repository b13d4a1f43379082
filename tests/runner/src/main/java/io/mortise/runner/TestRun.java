// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The entry point that {@code ./mortise test} calls after the build. Arguments: the root of the
 * source tree, then one of
 *
 * <ul>
 *   <li>{@code all}
 *   <li>{@code named NAME...}: see {@link Selection#named}
 *   <li>{@code changed FILE...}: see {@link Selection#changed}
 *   <li>{@code checks MODULE...}: only the static checks, after Maven has run the tests
 * </ul>
 *
 * <p>The system property {@code mortise.deep} includes the deep tests, and {@code mortise.jobs}
 * sets the maximum number of parallel jobs.
 */
public final class TestRun {
    private static final Duration JOB_TIME_LIMIT = Duration.ofMinutes(25);
    private static final Duration DEEP_JOB_TIME_LIMIT = Duration.ofHours(6);

    private TestRun() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(TestRun::stopJobs));
        Path root = Path.of(arguments[0]);
        Selection selection;
        try {
            selection = select(root, arguments[1], List.of(arguments).subList(2, arguments.length));
        } catch (IllegalArgumentException e) {
            System.err.println("mortise test: " + e.getMessage());
            System.exit(2);
            return;
        }
        System.exit(run(root, selection, Boolean.getBoolean("mortise.deep"), System.out) ? 0 : 1);
    }

    private static Selection select(Path root, String mode, List<String> names) {
        List<BuiltModule> modules = BuiltModule.all(root);
        return switch (mode) {
            case "all" -> Selection.all(modules);
            case "named" -> Selection.named(modules, names);
            case "changed" -> Selection.changed(modules, names);
            case "checks" ->
                    new Selection(
                            modules.stream().filter(it -> names.contains(it.name())).toList(),
                            List.of());
            default -> throw new IllegalArgumentException("unknown mode " + mode);
        };
    }

    /** Returns true if all checks and tests passed. */
    static boolean run(Path root, Selection selection, boolean deep, PrintStream out)
            throws IOException, InterruptedException {
        Path reports = emptyFolder(root.resolve("target/test-reports"));
        List<Job> jobs = new JobPlanner(root, reports, deep).plan(selection);
        int maxJobs = Integer.getInteger("mortise.jobs", JobPool.defaultMaxJobs());
        out.printf(
                "Checking %d modules and running %d test classes, up to %d jobs at a time. Logs:"
                        + " %s%n",
                selection.checked().size(), selection.tests().size(), maxJobs, reports);
        Duration timeLimit = deep ? DEEP_JOB_TIME_LIMIT : JOB_TIME_LIMIT;
        List<JobResult> results = new JobPool(reports, maxJobs, timeLimit, out).run(jobs);
        new Summary(results, out).print();
        if (!results.stream().allMatch(JobResult::succeeded)) {
            return false;
        }
        boolean noTestRan =
                results.stream()
                        .flatMap(job -> job.classes().stream())
                        .allMatch(it -> it.passed() + it.skipped() == 0);
        if (noTestRan && !selection.tests().isEmpty()) {
            out.println("No test ran. If the selected tests are deep tests, add --deep.");
            return false;
        }
        return true;
    }

    private static Path emptyFolder(Path folder) throws IOException {
        Files.createDirectories(folder);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        return folder;
    }

    private static void stopJobs() {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
    }
}
