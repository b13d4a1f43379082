// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.runner;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The outcome of a whole run.
 *
 * @param jobs the results of the planned jobs
 * @param reruns the second runs of failed classes, by their first results
 */
record RunResult(List<JobResult> jobs, Map<ClassResult, JobResult> reruns) {
    /** Returns true if every process ended normally and every class passed in one of its runs. */
    boolean succeeded() {
        return jobs.stream().allMatch(job -> job.processFailure().isEmpty())
                && finalResults().stream().allMatch(it -> it.failed() == 0);
    }

    List<JobResult> jobsAndReruns() {
        return Stream.concat(jobs.stream(), reruns.values().stream()).toList();
    }

    /** Returns the result of each class's first run. */
    List<ClassResult> firstResults() {
        return jobs.stream().flatMap(job -> job.classes().stream()).toList();
    }

    /** Returns one result for each class: the second if the class is flaky, otherwise the first. */
    List<ClassResult> finalResults() {
        return firstResults().stream()
                .flatMap(it -> isFlaky(it) ? secondResults(it).stream() : Stream.of(it))
                .toList();
    }

    /** Returns the result of a class's second run, or nothing if none was completed. */
    List<ClassResult> secondResults(ClassResult first) {
        JobResult rerun = reruns.get(first);
        return rerun == null ? List.of() : rerun.classes();
    }

    /** Returns true if a failed class passed its second run without skipping what had failed. */
    boolean isFlaky(ClassResult first) {
        JobResult rerun = reruns.get(first);
        return rerun != null
                && rerun.succeeded()
                && rerun.classes().getFirst().passed() >= Math.max(1, first.passed())
                && first.failures().stream().noneMatch(it -> rerun.skipped(it.test()));
    }
}
