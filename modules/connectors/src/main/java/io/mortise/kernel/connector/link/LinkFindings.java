// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.link.LinkFinding.Kind;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the findings of one check, and merges those that differ only in their partition. Not
 * thread-safe.
 */
final class LinkFindings {
    private static final int NO_PARTITION = -1;

    private record Subject(Kind kind, String topic, String group) {}

    private record Case(String message, long records) {}

    /** The cases of each subject, by partition. */
    private final Map<Subject, Map<Integer, Case>> cases = new LinkedHashMap<>();

    void ofLink(Kind kind, String message) {
        ofTopic(kind, "", message, 0);
    }

    void ofTopic(Kind kind, String topic, String message, long records) {
        ofPartition(kind, topic, NO_PARTITION, message, records);
    }

    void ofPartition(Kind kind, String topic, int partition, String message, long records) {
        cases(new Subject(kind, topic, "")).put(partition, new Case(message, records));
    }

    /** Adds a finding unless the group has one of this kind for the topic, which may be empty. */
    void ofGroup(Kind kind, String group, String topic, String message) {
        cases(new Subject(kind, topic, group)).putIfAbsent(NO_PARTITION, new Case(message, 0));
    }

    private Map<Integer, Case> cases(Subject subject) {
        return cases.computeIfAbsent(subject, _ -> new TreeMap<>());
    }

    boolean has(Kind kind, String topic) {
        return cases.containsKey(new Subject(kind, topic, ""));
    }

    boolean hasAny(Kind kind) {
        return cases.keySet().stream().anyMatch(it -> it.kind == kind);
    }

    /** Returns the findings in the order of their kinds. */
    List<LinkFinding> all() {
        return cases.entrySet().stream()
                .map(it -> merge(it.getKey(), List.copyOf(it.getValue().values())))
                .sorted(Comparator.comparing(LinkFinding::kind))
                .toList();
    }

    /** Returns the findings that stop a command. */
    List<LinkFinding> stopping(LinkAction action) {
        return all().stream().filter(it -> it.stops(action)).toList();
    }

    private static LinkFinding merge(Subject subject, List<Case> cases) {
        long records = cases.stream().mapToLong(Case::records).sum();
        int others = cases.size() - 1;
        return new LinkFinding(
                subject.kind,
                subject.topic,
                subject.group,
                cases.getFirst().message
                        + (others == 0
                                ? ""
                                : " (further %s like it: %d)"
                                        .formatted(
                                                subject.kind == Kind.SCHEMAS_NOT_COPIED
                                                        ? "subjects"
                                                        : "partitions",
                                                others)),
                records,
                // The lag of a growing topic changes constantly, so a confirmation does not bound
                // it.
                subject.kind == Kind.PRODUCERS ? 0 : records + others);
    }
}
