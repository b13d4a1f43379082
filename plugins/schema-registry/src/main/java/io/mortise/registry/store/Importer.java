// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.store;

import io.mortise.registry.store.Store.Write;
import io.mortise.registry.store.SubjectCopy.Entry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Adds the subjects of another registry with their ids and versions.
 *
 * <p>All changes are first made in a copy of the catalog. If a subject is refused there, the trial
 * is repeated without it, so nothing of that subject is stored, and neither is a subject that
 * refers to it. The writes of the last trial are then stored in their order, in which a version
 * follows its schema and its references. After a crash, a second import therefore adds the rest.
 */
public final class Importer {
    private final Store.Change trial;
    private final Catalog catalog;

    /** The subjects that were refused before this trial. */
    private final Set<String> excluded;

    private final List<Write> writes = new ArrayList<>();
    private final Map<SubjectVersion, Entry> pending = new LinkedHashMap<>();
    private final Map<String, String> refused = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();

    /** The kinds of changes. */
    public enum Action {
        ADDED,
        DELETED,
        CONFIGURED
    }

    /** A change of a subject, with a description for its user. */
    public record Step(String subject, Action action, String detail) {}

    /**
     * What an import has done.
     *
     * @param refused the reason for each subject that it has left as it was
     */
    public record Outcome(List<Step> steps, Map<String, String> refused) {
        public int count(Action action) {
            return (int) steps.stream().filter(it -> it.action() == action).count();
        }
    }

    private Importer(Store.Change change, Set<String> excluded) {
        this.excluded = excluded;
        this.trial = change.trial(writes);
        this.catalog = trial.catalog();
    }

    /**
     * Imports subjects with distinct names, or only decides that for a dry run. Blocks.
     *
     * @param unreadable the reason for each further subject that the caller has refused
     */
    public static Outcome run(
            Store.Change change,
            Collection<SubjectCopy> subjects,
            Map<String, String> unreadable,
            boolean dryRun) {
        Map<String, String> refused = new TreeMap<>(unreadable);
        while (true) {
            var attempt = new Importer(change, Set.copyOf(refused.keySet()));
            attempt.addAll(
                    subjects.stream().filter(it -> !refused.containsKey(it.name())).toList());
            if (attempt.refused.isEmpty()) {
                if (!dryRun) {
                    attempt.store(change);
                }
                return new Outcome(attempt.steps, refused);
            }
            refused.putAll(attempt.refused);
        }
    }

    private void addAll(List<SubjectCopy> subjects) {
        for (SubjectCopy subject : subjects) {
            attempt(subject.name(), () -> configure(subject));
            for (Entry entry : subject.versions()) {
                var key = new SubjectVersion(subject.name(), entry.version().number());
                if (pending.put(key, entry) != null) {
                    refused.put(subject.name(), "Version " + key.version() + " is given twice");
                }
            }
        }
        List.copyOf(pending.keySet()).forEach(this::addAfterReferences);
    }

    private void attempt(String subject, Runnable change) {
        try {
            if (!refused.containsKey(subject)) {
                change.run();
            }
        } catch (RegistryException e) {
            refused.put(subject, String.valueOf(e.getMessage()));
        }
    }

    private void configure(SubjectCopy subject) {
        String name = subject.name();
        Config before =
                name.equals(Catalog.GLOBAL)
                        ? catalog.config(name)
                        : Objects.requireNonNullElse(
                                catalog.ownConfig(name), new Config(null, null));
        if (!subject.config().over(before).equals(before)) {
            new Subjects(trial, name).configure(subject.config());
            subject.config()
                    .json()
                    .forEachEntry(
                            (key, value) -> {
                                if (!value.equals(before.json().get(key))) {
                                    String detail =
                                            key.replace("Level", "") + ": " + value.asText();
                                    steps.add(new Step(name, Action.CONFIGURED, detail));
                                }
                            });
        }
    }

    /** A chain of references can be long, so this needs no stack. A cycle is a missing version. */
    private void addAfterReferences(SubjectVersion first) {
        Deque<Map.Entry<SubjectVersion, Entry>> path = new ArrayDeque<>();
        take(first, path);
        while (!path.isEmpty()) {
            Entry entry = path.element().getValue();
            if (entry.schema().references().stream().noneMatch(it -> take(it.target(), path))) {
                String subject = path.pop().getKey().subject();
                attempt(subject, () -> add(subject, entry));
            }
        }
    }

    private boolean take(SubjectVersion key, Deque<Map.Entry<SubjectVersion, Entry>> path) {
        Entry entry = pending.remove(key);
        if (entry != null) {
            path.push(Map.entry(key, entry));
        }
        return entry != null;
    }

    private void add(String subject, Entry entry) {
        Version wanted = entry.version();
        String name = "version %d with id %d".formatted(wanted.number(), wanted.id());
        try {
            Registrar.Result result =
                    new Registrar(trial, subject)
                            .copy(
                                    candidate(entry),
                                    new Registrar.Wish(
                                            wanted.id(), wanted.number(), entry.guid(), false),
                                    wanted.deleted());
            if (result.added()) {
                steps.add(new Step(subject, Action.ADDED, name));
            } else if (wanted.deleted() && !result.version().deleted()) {
                new Subjects(trial, subject).markDeleted(result.version());
                steps.add(new Step(subject, Action.DELETED, name + " is soft-deleted"));
            }
        } catch (RegistryException e) {
            throw new RegistryException(e.code(), name + ": " + e.getMessage());
        }
    }

    /** A version of a refused subject may be another schema here than in the source. */
    private Candidate candidate(Entry entry) {
        for (Reference reference : entry.schema().references()) {
            if (excluded.contains(reference.subject())) {
                throw new RegistryException(
                        RegistryException.NOT_PERMITTED,
                        "It refers to subject '" + reference.subject() + "', which is refused");
            }
        }
        return new Schemas(catalog).candidate(entry.schema(), true);
    }

    /**
     * Stores the last value of the counter first, and of a subject only the last of consecutive
     * values.
     */
    private void store(Store.Change change) {
        writes.reversed().stream()
                .filter(it -> it.name().equals(Catalog.NEXT_ID))
                .findFirst()
                .ifPresent(it -> change.put(it.name(), it.text()));
        Write held = null;
        for (Write write : writes) {
            if (write.name().startsWith(Catalog.SUBJECT)) {
                if (held != null && !held.name().equals(write.name())) {
                    change.put(held.name(), held.text());
                }
                held = write;
            } else if (!write.name().equals(Catalog.NEXT_ID)) {
                change.put(write.name(), write.text());
            }
        }
        if (held != null) {
            change.put(held.name(), held.text());
        }
    }
}
