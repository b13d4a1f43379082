// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import com.sun.management.OperatingSystemMXBean;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs jobs in their order and prints a line when each one ends. Many tests mostly wait for servers
 * and timers, so the pool starts further jobs, up to a maximum, while the processors are idle. Jobs
 * of one area have the same needs, so they run at the same time only when no other job is left.
 */
final class JobPool {
    private static final double BUSY_CPU_LOAD = 0.85;
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);
    private static final OperatingSystemMXBean SYSTEM =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final long MEMORY_PER_JOB_BYTES = 3L << 30;

    /** Jobs that were waiting may all become busy at once, and clients' timeouts must then hold. */
    private static final int MAX_JOBS_PER_PROCESSOR = 2;

    private static final int PROCESSORS_PER_CLUSTER = 2;

    /**
     * Linux divides the CPU evenly between sessions (autogroups). Without a session for each job, a
     * job with many busy threads would starve the others.
     */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private final Path reports;
    private final int maxJobs;
    private final Duration timeLimit;
    private final PrintStream out;
    private final AtomicInteger finished = new AtomicInteger();

    /**
     * @param timeLimit of one job; a job that takes longer is killed and fails
     */
    JobPool(Path reports, int maxJobs, Duration timeLimit, PrintStream out) {
        this.reports = reports;
        this.maxJobs = maxJobs;
        this.timeLimit = timeLimit;
        this.out = out;
    }

    static int defaultMaxJobs() {
        return Math.clamp(
                SYSTEM.getTotalMemorySize() / MEMORY_PER_JOB_BYTES,
                1,
                MAX_JOBS_PER_PROCESSOR * SYSTEM.getAvailableProcessors());
    }

    List<JobResult> run(List<Job> jobs) throws InterruptedException {
        List<Future<JobResult>> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var completed = new ExecutorCompletionService<JobResult>(threads);
            List<Job> waiting = new ArrayList<>(jobs);
            var running = new IdentityHashMap<Future<JobResult>, Job>();
            int processors = SYSTEM.getAvailableProcessors();
            boolean idle = false;
            while (!waiting.isEmpty()) {
                int limit = idle ? maxJobs : Math.min(maxJobs, processors + 1);
                Optional<Job> next = next(waiting, running.values(), processors);
                if (next.isPresent() && running.size() < limit) {
                    Job job = next.get();
                    waiting.remove(job);
                    results.add(completed.submit(() -> run(job, jobs.size())));
                    running.put(results.getLast(), job);
                    idle = false;
                } else {
                    SYSTEM.getCpuLoad(); // The next call measures from here.
                    Future<JobResult> done =
                            completed.poll(SAMPLE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                    running.remove(done);
                    idle = done == null && SYSTEM.getCpuLoad() < BUSY_CPU_LOAD;
                }
            }
        }
        return results.stream().map(Future::resultNow).toList();
    }

    /**
     * Returns the job to start next, or nothing if one must end first. A cluster that waits for an
     * election or a disk only seems idle, so beside one there is at most one job for each
     * processor.
     */
    static Optional<Job> next(List<Job> waiting, Collection<Job> running, int processors) {
        long clusters = running.stream().filter(Job::startsCluster).count();
        boolean clusterMayStart = clusters < Math.max(1, processors / PROCESSORS_PER_CLUSTER);
        List<Job> allowed =
                waiting.stream().filter(job -> clusterMayStart || !job.startsCluster()).toList();
        return allowed.stream()
                .filter(
                        job ->
                                job.startsCluster()
                                        || running.stream()
                                                .noneMatch(it -> it.area().equals(job.area())))
                .findFirst()
                .or(() -> allowed.stream().findFirst())
                .filter(
                        job ->
                                running.size() < processors
                                        || (clusters == 0 && !job.startsCluster()));
    }

    private JobResult run(Job job, int total) throws IOException, InterruptedException {
        Path log = Job.log(reports, job.name());
        long startNanos = System.nanoTime();
        List<String> command = new ArrayList<>(job.command());
        if (Files.isExecutable(SETSID)) {
            command.addFirst(SETSID.toString());
        }
        Process process =
                new ProcessBuilder(command)
                        .directory(job.directory().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        process.getOutputStream().close();
        boolean timedOut = !process.waitFor(timeLimit);
        if (timedOut) {
            dumpThreadsAndKill(process);
        }
        // Orphans, such as the background training of a killed broker, would keep the job's share.
        kill("-KILL -- -" + process.pid());
        Path results = Job.results(reports, job.name());
        List<ClassResult> classes =
                Files.exists(results)
                        ? Files.readAllLines(results).stream().map(ClassResult::parse).toList()
                        : List.of();
        String failure = "";
        if (timedOut) {
            failure = "killed after " + timeLimit.toMinutes() + " minutes";
        } else if (process.exitValue() != 0) {
            failure = "exit code " + process.exitValue();
        } else if (classes.size() < job.testClasses()) {
            failure = "exited before its last class";
        }
        var result = new JobResult(job.name(), failure, log, classes);
        out.printf(
                "[%d/%d] %-28s %5d s  %s%n",
                finished.incrementAndGet(),
                total,
                job.name(),
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                result.succeeded() ? "ok" : "FAILED");
        return result;
    }

    private static void kill(String arguments) throws IOException, InterruptedException {
        new ProcessBuilder("bash", "-c", "kill " + arguments).start().waitFor();
    }

    /** SIGQUIT makes a JVM print its threads to the log. */
    private static void dumpThreadsAndKill(Process process)
            throws IOException, InterruptedException {
        kill("-QUIT " + process.pid());
        process.waitFor(Duration.ofSeconds(2));
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly().waitFor();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
