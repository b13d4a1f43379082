// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.mortise.runner.ClassResult.Failure;

import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints the slowest classes, the reasons for skipped tests and the details of the failures. It
 * ends with one line for each failed or flaky test and the totals, because some CI systems keep
 * only the end of the output.
 */
final class Summary {
    private static final int SLOWEST_CLASSES = 30;
    private static final int MAX_LINES_PER_FAILURE = 40;
    private static final int MAX_LINES_PER_PROCESS = 150;
    private static final int MAX_STACK_FRAMES = 8;
    private static final Pattern NEXT_EVENT =
            Pattern.compile(TestJvm.FAILED + "|" + TestJvm.RUNNING + "|Passed in ");

    /** Begins the line that the test kit's {@code Seeds} prints. */
    private static final String SEED_LINE = "To repeat the random choices: ";

    private final RunResult run;
    private final List<ClassResult> classes;
    private final PrintStream out;

    Summary(RunResult run, PrintStream out) {
        this.run = run;
        this.classes = run.finalResults();
        this.out = out;
    }

    void print() {
        if (classes.isEmpty() && run.succeeded()) {
            return; // Only static checks ran.
        }
        printSlowest();
        printSkipped();
        run.jobsAndReruns().stream().filter(job -> !job.succeeded()).forEach(this::printFailures);
        out.println();
        List<Failure> flaky =
                run.firstResults().stream()
                        .filter(run::isFlaky)
                        .flatMap(it -> it.failures().stream())
                        .toList();
        flaky.forEach(it -> out.println("FLAKY " + it.test() + ": " + it.cause()));
        List<String> failed = Stream.concat(failedTests(), failedProcesses()).toList();
        failed.forEach(it -> out.println(TestJvm.FAILED + it));
        out.printf(
                Locale.ROOT,
                "%d passed, %d failed, %d skipped%s%n",
                sum(ClassResult::passed),
                failed.size(),
                sum(ClassResult::skipped),
                flaky.isEmpty() ? "" : ", " + flaky.size() + " flaky");
    }

    /** Prints how often each class failed. A round has no result for it if its JVM ended early. */
    void printRounds(List<String> classNames, int rounds) {
        for (String name : classNames) {
            List<ClassResult> results =
                    classes.stream().filter(it -> it.name().equals(name)).toList();
            long failed = results.stream().filter(it -> it.failed() > 0).count();
            int missing = rounds - results.size();
            out.printf(
                    "%s failed in %d of %d rounds%s%n",
                    name, failed, rounds, missing > 0 ? ", and has no result in " + missing : "");
        }
    }

    private int sum(ToIntFunction<ClassResult> count) {
        return classes.stream().mapToInt(count).sum();
    }

    private void printSlowest() {
        if (classes.isEmpty()) {
            return;
        }
        out.printf("%nThe slowest classes:%n%8s %8s %6s%n", "wall s", "CPU s", "tests");
        classes.stream()
                .filter(it -> it.passed() + it.failed() > 0)
                .sorted(Comparator.comparingLong(ClassResult::wallMillis).reversed())
                .limit(SLOWEST_CLASSES)
                .forEach(
                        it ->
                                out.printf(
                                        Locale.ROOT,
                                        "%8.1f %8.1f %6d  %s%n",
                                        it.wallMillis() / 1000.0,
                                        it.cpuMillis() / 1000.0,
                                        it.passed() + it.failed(),
                                        it.name().replace("io.mortise.", "")));
    }

    private void printSkipped() {
        if (sum(ClassResult::skipped) == 0) {
            return;
        }
        out.printf("%nSkipped tests, by reason:%n");
        run.jobs().stream()
                .flatMap(job -> job.logLines().stream())
                .filter(line -> line.startsWith(TestJvm.SKIPPED))
                .map(line -> line.substring(line.indexOf(": ") + 2))
                .map(reason -> reason.replace("Assumption failed: ", ""))
                .collect(groupingBy(reason -> reason, TreeMap::new, counting()))
                .forEach((reason, count) -> out.printf("%8d  %s%n", count, reason));
    }

    private Stream<String> failedTests() {
        return classes.stream()
                .flatMap(it -> Stream.concat(it.failures().stream(), newFailuresOfRerun(it)))
                .map(it -> it.test() + ": " + it.cause());
    }

    /** Returns the tests of a class that failed only in its second run. */
    private Stream<Failure> newFailuresOfRerun(ClassResult first) {
        List<String> known = first.failures().stream().map(Failure::test).toList();
        return run.secondResults(first).stream()
                .flatMap(it -> it.failures().stream())
                .filter(it -> !known.contains(it.test()));
    }

    private Stream<String> failedProcesses() {
        return run.jobsAndReruns().stream()
                .filter(job -> !job.processFailure().isEmpty())
                .map(job -> job.name() + ": " + job.processFailure() + lastClass(job));
    }

    private static String lastClass(JobResult job) {
        return job.logLines().reversed().stream()
                .filter(line -> line.startsWith(TestJvm.RUNNING))
                .findFirst()
                .map(line -> ", in " + line.substring(TestJvm.RUNNING.length()))
                .orElse("");
    }

    /** Prints the main thread's stack if the log has a thread dump. */
    private void printMainThread(List<String> lines) {
        lines.stream()
                .dropWhile(line -> !line.startsWith("\"main\" "))
                .takeWhile(line -> !line.isEmpty())
                .filter(line -> line.startsWith("\"") || line.startsWith("\tat io.mortise."))
                .limit(1 + MAX_STACK_FRAMES)
                .forEach(out::println);
    }

    private void printFailures(JobResult job) {
        out.printf("%n%s failed. Its whole output is in %s%n", job.name(), job.log());
        List<String> lines = job.logLines();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith(TestJvm.FAILED)) {
                out.println("Failure of " + lines.get(i).substring(TestJvm.FAILED.length()));
                printBothEnds(
                        lines.subList(i + 1, lines.size()).stream()
                                .takeWhile(line -> !NEXT_EVENT.matcher(line).lookingAt())
                                .filter(line -> !line.matches("\tat (org\\.junit|java\\.base/).*"))
                                .toList());
            }
        }
        lines.stream().filter(line -> line.startsWith(SEED_LINE)).distinct().forEach(out::println);
        if (!job.processFailure().isEmpty()) {
            lines.subList(Math.max(0, lines.size() - MAX_LINES_PER_PROCESS), lines.size())
                    .forEach(out::println);
            printMainThread(lines);
        }
    }

    /** A failure that quotes a broker's log usually has its cause in the last lines. */
    private void printBothEnds(List<String> lines) {
        int head = Math.min(lines.size(), MAX_LINES_PER_FAILURE / 2);
        int tail = Math.max(head, lines.size() - MAX_LINES_PER_FAILURE / 2);
        lines.subList(0, head).forEach(out::println);
        if (tail > head) {
            out.printf("... (%d lines)%n", tail - head);
        }
        lines.subList(tail, lines.size()).forEach(out::println);
    }
}
