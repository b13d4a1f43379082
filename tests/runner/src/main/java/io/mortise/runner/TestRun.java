// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import io.mortise.runner.RunOptions.Tier;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The entry point that {@code ./mortise test} calls after the build. Arguments: the root of the
 * source tree, then one of
 *
 * <ul>
 *   <li>{@code all}: the default run, unless an option selects other tests
 *   <li>{@code named NAME...}: see {@link Selection#named}
 *   <li>{@code changed FILE...}: see {@link Selection#changed}
 *   <li>{@code checks MODULE...}: only the static checks, after Maven has run the tests
 * </ul>
 *
 * <p>The system properties {@code mortise.system}, {@code mortise.deep}, {@code mortise.strict},
 * {@code mortise.shard}, {@code mortise.repeat}, {@code mortise.seed} and {@code mortise.jobs}
 * carry the options of the same names.
 */
public final class TestRun {
    private static final Duration JOB_TIME_LIMIT = Duration.ofMinutes(25);
    private static final Duration DEEP_JOB_TIME_LIMIT = Duration.ofHours(6);

    /** More failed classes than this indicate a common cause, so none of them runs again. */
    private static final int MAX_FAILED_CLASSES_FOR_RERUN = 3;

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
        var options =
                new RunOptions(
                        tier(arguments[1]),
                        Boolean.getBoolean("mortise.deep"),
                        Boolean.getBoolean("mortise.strict"),
                        Shard.parse(System.getProperty("mortise.shard", "1/1")),
                        Integer.getInteger("mortise.repeat", 1));
        if (options.tier() == Tier.SYSTEM) {
            selection = new Selection(List.of(), selection.tests()); // No static checks.
        }
        System.exit(run(root, selection, options, System.out) ? 0 : 1);
    }

    private static Tier tier(String mode) {
        if (Boolean.getBoolean("mortise.system")) {
            return Tier.SYSTEM;
        }
        return mode.equals("all") ? Tier.DEFAULT : Tier.BOTH;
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
    static boolean run(Path root, Selection selection, RunOptions options, PrintStream out)
            throws IOException, InterruptedException {
        Path reports = emptyFolder(root.resolve("target/test-reports"));
        var planner = new JobPlanner(root, reports, selection, options);
        int maxJobs = Integer.getInteger("mortise.jobs", JobPool.defaultMaxJobs());
        out.printf(
                "Checking %d modules and running the tests tagged '%s', up to %d jobs at a time."
                        + " Logs: %s%n",
                selection.checked().size(), options.tagExpression(), maxJobs, reports);
        Duration timeLimit = options.deep() ? DEEP_JOB_TIME_LIMIT : JOB_TIME_LIMIT;
        List<JobResult> jobs = new ArrayList<>();
        for (int round = 1; round <= options.rounds(); round++) {
            jobs.addAll(new JobPool(reports, maxJobs, timeLimit, out).run(planner.plan(round)));
        }
        Map<ClassResult, JobResult> reruns = new LinkedHashMap<>();
        if (!options.strict()
                && options.rounds() == 1
                && failedClasses(jobs) <= MAX_FAILED_CLASSES_FOR_RERUN) {
            for (JobResult job : jobs) {
                for (ClassResult failed : job.classesToRerun()) {
                    Job rerun = planner.rerun(job.name(), failed.name());
                    var pool = new JobPool(reports, 1, timeLimit, out);
                    reruns.put(failed, pool.run(List.of(rerun)).getFirst());
                }
            }
        }
        var result = new RunResult(jobs, reruns);
        var summary = new Summary(result, out);
        summary.print();
        if (options.rounds() > 1) {
            summary.printRounds(planner.classNames(), options.rounds());
        }
        if (!result.succeeded()) {
            return false;
        }
        boolean noTestRan =
                result.finalResults().stream().allMatch(it -> it.passed() + it.skipped() == 0);
        if (noTestRan && !selection.tests().isEmpty()) {
            out.println("No test ran. If the selected tests are deep tests, add --deep.");
            if (options.tier() == Tier.SYSTEM) {
                out.println("If they are not system tests, omit --system.");
            }
            return false;
        }
        return true;
    }

    private static long failedClasses(List<JobResult> jobs) {
        return jobs.stream()
                .flatMap(job -> job.classes().stream())
                .filter(it -> it.failed() > 0)
                .count();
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
