// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the reads and writes of one scenario, and reports their outcomes to {@link Findings}. */
final class Probes {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Returns the marks that a reader has seen so far. A refused reader has seen none. */
    interface Reader {
        Set<String> marks() throws Exception;
    }

    /** Publishes a mark, and returns false if the broker refuses it for lack of a right. */
    interface Writer {
        boolean write(String mark) throws Exception;
    }

    private record Write(String path, String label, Verdict verdict, String mark, String address) {}

    private final long seed;
    private final TenantOwner owner;
    private final Findings findings;
    private final List<Write> writes = new ArrayList<>();
    private boolean timedOut;

    Probes(long seed, TenantOwner owner, Findings findings) {
        this.seed = seed;
        this.owner = owner;
        this.findings = findings;
    }

    void request(String path, User user, String what, Verdict verdict, boolean accepted) {
        findings.check(path, verdict, accepted, () -> label(user, what));
    }

    /**
     * Checks that a reader sees each allowed message, and no mark besides those that it may see.
     *
     * @param selected the messages that a reader with all rights would get
     */
    void read(
            String path,
            User user,
            String what,
            List<Message> selected,
            Function<Message, Verdict> model,
            Reader reader)
            throws Exception {
        Map<String, Verdict> verdicts = new TreeMap<>();
        selected.forEach(it -> verdicts.merge(it.mark(), model.apply(it), Verdict::or));
        List<String> required =
                verdicts.keySet().stream().filter(it -> verdicts.get(it).isRequired()).toList();
        Set<String> seen = await(reader, required);
        seen.forEach(it -> verdicts.putIfAbsent(it, Verdict.DENY));
        verdicts.forEach(
                (mark, verdict) ->
                        findings.check(
                                path,
                                verdict,
                                seen.contains(mark),
                                () ->
                                        label(
                                                user,
                                                "reads "
                                                        + what
                                                        + ": "
                                                        + mark
                                                        + " at "
                                                        + addressesOf(mark, selected))));
    }

    /** Checks the response to a write. {@link #auditWrites} checks later what it has stored. */
    void write(String path, User user, String what, String address, Verdict verdict, Writer writer)
            throws Exception {
        String mark = owner.nextMark();
        request(path, user, "writes " + what, verdict, writer.write(mark));
        writes.add(new Write(path, label(user, "writes " + what), verdict, mark, address));
    }

    /** Checks that each allowed write has reached its address, and that no denied one is stored. */
    void auditWrites() throws Exception {
        List<String> topics =
                Stream.concat(Topology.TOPICS.stream(), Stream.of("sync", "out")).toList();
        List<String> required =
                writes.stream()
                        .filter(it -> it.verdict().isRequired())
                        .map(it -> TenantOwner.place(it.mark(), it.address()))
                        .toList();
        Set<String> places = await(() -> owner.stored(topics), required);
        Set<String> marks = Message.marksIn(places.toString());
        for (Write write : writes) {
            boolean stored =
                    write.verdict().decision() == Verdict.Decision.DENY
                            ? marks.contains(write.mark())
                            : places.contains(TenantOwner.place(write.mark(), write.address()));
            findings.check(
                    write.path(), write.verdict(), stored, () -> write.label() + ", as stored");
        }
    }

    /** Repeats a read until it has the required items. A seed that has failed waits no more. */
    private Set<String> await(Reader reader, List<String> required) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Set<String> seen = new HashSet<>(reader.marks());
        while (!seen.containsAll(required) && !timedOut && !findings.hasDifferences()) {
            Thread.sleep(20);
            seen.addAll(reader.marks());
            timedOut = System.nanoTime() > deadline;
        }
        return seen;
    }

    private String label(User user, String what) {
        return "seed %d, %s %s".formatted(seed, user.name(), what);
    }

    private static String addressesOf(String mark, List<Message> messages) {
        List<String> addresses =
                messages.stream()
                        .filter(it -> it.mark().equals(mark))
                        .map(
                                it ->
                                        it.address()
                                                + (it.origin() == null
                                                        ? ""
                                                        : " from " + it.origin()))
                        .toList();
        return addresses.isEmpty() ? "no selected address" : String.join(", ", addresses);
    }
}
