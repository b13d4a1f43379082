// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;

/** Prints the slowest classes, the reasons for skipped tests, the failures and the totals. */
final class Summary {
    private static final int SLOWEST_CLASSES = 30;
    private static final int MAX_LINES_PER_FAILURE = 40;
    private static final int MAX_LINES_PER_PROCESS = 150;
    private static final int MAX_STACK_FRAMES = 8;
    private static final int MAX_LINE_LENGTH = 300;
    private static final Pattern NEXT_EVENT =
            Pattern.compile(TestJvm.FAILED + "|" + TestJvm.RUNNING + "|Passed in ");

    private final List<JobResult> jobs;
    private final List<ClassResult> classes;
    private final PrintStream out;

    Summary(List<JobResult> jobs, PrintStream out) {
        this.jobs = jobs;
        this.classes = jobs.stream().flatMap(job -> job.classes().stream()).toList();
        this.out = out;
    }

    void print() {
        printSlowest();
        printSkipped();
        jobs.stream().filter(job -> !job.succeeded()).forEach(this::printFailures);
        printFailedNames();
        if (classes.isEmpty() && jobs.stream().allMatch(JobResult::succeeded)) {
            return; // Only static checks ran.
        }
        long failedProcesses = jobs.stream().filter(it -> !it.processFailure().isEmpty()).count();
        out.printf(
                Locale.ROOT,
                "%n%d passed, %d failed, %d skipped%n",
                sum(ClassResult::passed),
                sum(ClassResult::failed) + failedProcesses,
                sum(ClassResult::skipped));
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
        jobs.stream()
                .flatMap(job -> job.logLines().stream())
                .filter(line -> line.startsWith(TestJvm.SKIPPED))
                .map(line -> line.substring(line.indexOf(": ") + 2))
                .map(reason -> reason.replace("Assumption failed: ", ""))
                .collect(groupingBy(reason -> reason, TreeMap::new, counting()))
                .forEach((reason, count) -> out.printf("%8d  %s%n", count, reason));
    }

    /**
     * Names all failures again at the end, which is all that some CI systems keep of the output.
     */
    private void printFailedNames() {
        for (JobResult job : jobs) {
            List<String> lines = job.logLines();
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).startsWith(TestJvm.FAILED)) {
                    String text = String.join(" ", lines.subList(i, Math.min(i + 3, lines.size())));
                    out.printf(
                            "%n%s%n", text.substring(0, Math.min(text.length(), MAX_LINE_LENGTH)));
                }
            }
            if (!job.processFailure().isEmpty()) {
                out.printf("%n%s: %s%n", job.name(), job.processFailure());
                printLastPosition(lines);
            }
        }
    }

    /** Prints the last class that began, and the main thread's stack if the log has a dump. */
    private void printLastPosition(List<String> lines) {
        lines.reversed().stream()
                .filter(line -> line.startsWith(TestJvm.RUNNING))
                .findFirst()
                .ifPresent(out::println);
        lines.stream()
                .dropWhile(line -> !line.startsWith("\"main\" "))
                .takeWhile(line -> !line.isEmpty())
                .filter(line -> line.startsWith("\tat io.mortise."))
                .limit(MAX_STACK_FRAMES)
                .forEach(out::println);
    }

    private void printFailures(JobResult job) {
        out.printf("%n%s failed. Its whole output is in %s%n", job.name(), job.log());
        List<String> lines = job.logLines();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith(TestJvm.FAILED)) {
                out.println(lines.get(i));
                printBothEnds(
                        lines.subList(i + 1, lines.size()).stream()
                                .takeWhile(line -> !NEXT_EVENT.matcher(line).lookingAt())
                                .filter(line -> !line.matches("\tat (org\\.junit|java\\.base/).*"))
                                .toList());
            }
        }
        if (!job.processFailure().isEmpty()) {
            lines.subList(Math.max(0, lines.size() - MAX_LINES_PER_PROCESS), lines.size())
                    .forEach(out::println);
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
