// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.copy;

import io.mortise.registry.check.NamedValue;
import io.mortise.registry.copy.SourceComparison.Verdict;
import io.mortise.registry.copy.SourceReader.Outline;
import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Importer;
import io.mortise.registry.store.Importer.Action;
import io.mortise.registry.store.Registrar;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.Store;
import io.mortise.registry.store.StoredSchema;
import io.mortise.registry.store.SubjectCopy;
import io.mortise.registry.store.SubjectName;
import io.mortise.registry.store.Version;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.SchemaImporter;
import io.mortise.spi.connector.SchemaImporter.Result;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Copies another registry into that of a tenant. Thread-safe. */
public final class RegistryCopy implements SchemaImporter.Copy {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryCopy.class);
    private static final long SUSPENSION_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_PROBLEM_LENGTH = 1_000;
    private static final String KEY_HEADER = "__key_schema_id";

    private final Store store;
    private final TenantId tenant;
    private final RemoteRegistry source;
    private final CopyLimits limits;
    private final Clock clock;
    private final Consumer<List<String>> onChange;
    private final SourceComparison comparison;

    /** The subjects as they were last copied, whose schemas need not be read again. */
    private final Map<String, Copied> copied = new ConcurrentHashMap<>();

    private final Map<String, String> problems = new ConcurrentSkipListMap<>();

    /**
     * Until when the keys or values of a topic cause no request. Any binary data can look like an
     * id, so a topic without schemas would otherwise cause one for each record.
     */
    private final Map<Part, Long> suspendedUntilNanos = new ConcurrentHashMap<>();

    private volatile boolean closed;

    private record Copied(Outline there, List<Version> here) {}

    /**
     * The keys or values of a topic.
     *
     * @param id an id of the tenant that the source lacks, or 0 for all that the tenant lacks
     */
    private record Part(String topic, String header, int id) {}

    public RegistryCopy(
            Store store,
            TenantId tenant,
            RemoteRegistry source,
            CopyLimits limits,
            Clock clock,
            Consumer<List<String>> onChange) {
        this.store = store;
        this.tenant = tenant;
        this.source = source;
        this.limits = limits;
        this.clock = clock;
        this.onChange = onChange;
        this.comparison = new SourceComparison(store.catalog(tenant), source, () -> closed);
    }

    @Override
    public Result copyAll(boolean dryRun) {
        try (var api = new SourceApi(source, () -> closed)) {
            var reader = new SourceReader(api, limits);
            Set<String> names = reader.subjects();
            int count = names.size();
            names.add(Catalog.GLOBAL);
            copied.keySet().retainAll(names);
            problems.keySet().retainAll(names);
            Importer.Outcome outcome = copy(reader, names, dryRun);
            return new Result(
                    count,
                    outcome.count(Action.ADDED),
                    outcome.count(Action.DELETED),
                    outcome.count(Action.CONFIGURED));
        }
    }

    @Override
    public void copyFor(List<SourceRecord> records) {
        long now = clock.nanoTime();
        suspendedUntilNanos.values().removeIf(it -> now - it >= 0);
        for (SourceRecord record : records) {
            copyFor(record, record.key(), KEY_HEADER);
            copyFor(record, record.value(), ValueCheck.SCHEMA_HEADER);
        }
    }

    private void copyFor(SourceRecord record, byte @Nullable [] bytes, String header) {
        NamedValue named = named(bytes, record.headers(), header);
        if (named == null) {
            return;
        }
        StoredSchema here = schemaOf(named);
        var part = new Part(record.topic(), header, here == null ? 0 : here.id());
        if (suspendedUntilNanos.containsKey(part)) {
            return;
        }
        if (here == null) {
            copySubjectsOf(named);
            // A GUID may have an id now. A client may also have taken the id here meanwhile.
            here = schemaOf(named(bytes, record.headers(), header));
        }
        Verdict verdict = here == null ? Verdict.MISSING : comparison.compare(named, here);
        if (here != null && verdict == Verdict.OTHER) {
            throw conflict(record.topic(), named, here);
        } else if (verdict == Verdict.MISSING) {
            suspendedUntilNanos.put(part, clock.nanoTime() + SUSPENSION_NANOS);
        }
    }

    private void copySubjectsOf(NamedValue named) {
        try (var api = new SourceApi(source, () -> closed)) {
            var reader = new SourceReader(api, limits);
            Set<String> names = reader.subjectsOf(named);
            if (named.guid() == null) {
                // A subject that was deleted and registered again can have the same outline.
                copied.keySet().removeAll(names);
            }
            copy(reader, names, false);
        }
    }

    private RefusedException conflict(String topic, NamedValue named, StoredSchema here) {
        return new RefusedException(
                Reason.NOT_READY,
                "a record of topic '%s' has %s, which is another schema here than in the source, so it would be misread. Delete the subject '%s' here, first softly and then permanently"
                        .formatted(
                                topic,
                                named.name(),
                                store.catalog(tenant).subjectsOf(here.id()).stream()
                                        .findFirst()
                                        .orElse("")));
    }

    @Override
    public @Nullable String whyUndecodable(List<SinkRecord> records) {
        for (SinkRecord record : records) {
            String why = whyUndecodable(named(record.key(), record.headers(), KEY_HEADER));
            if (why == null) {
                why =
                        whyUndecodable(
                                named(record.value(), record.headers(), ValueCheck.SCHEMA_HEADER));
            }
            if (why != null) {
                return why;
            }
        }
        return null;
    }

    private @Nullable String whyUndecodable(@Nullable NamedValue named) {
        StoredSchema here = schemaOf(named);
        if (named == null || here == null) {
            return null;
        }
        return switch (comparison.compare(named, here)) {
            case SAME -> null;
            case OTHER -> "its schema registry has another schema with " + named.name();
            case MISSING ->
                    "its schema registry lacks %s. Import that schema there with its id"
                            .formatted(named.name());
        };
    }

    /** Returns null if a key or value names no schema. */
    private @Nullable NamedValue named(
            byte @Nullable [] bytes, List<Header> headers, String header) {
        if (bytes == null) {
            return null;
        }
        byte[] inHeader = null;
        for (Header each : headers) {
            inHeader = each.name().equals(header) ? each.value() : inHeader;
        }
        NamedValue named = NamedValue.of(store.catalog(tenant), ByteBuffer.wrap(bytes), inHeader);
        return named == null || (named.guid() == null && named.ids().iterator().next() < 1)
                ? null
                : named;
    }

    /** Returns null unless a subject of the tenant has the schema. */
    private @Nullable StoredSchema schemaOf(@Nullable NamedValue named) {
        Catalog catalog = store.catalog(tenant);
        for (int id : named == null ? Set.<Integer>of() : named.ids()) {
            if (!catalog.subjectsOf(id).isEmpty()) {
                return catalog.find(id);
            }
        }
        return null;
    }

    /** Copies subjects, and those to which they refer. */
    private Importer.Outcome copy(SourceReader reader, Set<String> names, boolean dryRun) {
        Map<String, Outline> outlines = new HashMap<>();
        Map<String, String> unreadable = new HashMap<>();
        List<SubjectCopy> changed = new ArrayList<>();
        Set<String> seen = new HashSet<>(names);
        for (Deque<String> next = new ArrayDeque<>(names); !next.isEmpty(); ) {
            String name = next.remove();
            try {
                Outline outline = reader.outline(name);
                if (!withVersionsHere(name, outline).equals(copied.get(name))) {
                    SubjectCopy subject = reader.read(name, outline);
                    outlines.put(name, outline);
                    changed.add(subject);
                    subject.versions().stream()
                            .flatMap(it -> it.schema().references().stream())
                            .map(it -> it.subject())
                            .filter(seen::add)
                            .forEach(next::add);
                }
            } catch (RegistryException e) {
                unreadable.put(name, String.valueOf(e.getMessage()));
            }
        }
        Importer.Outcome outcome = store(changed, unreadable, reader.highestId(), dryRun);
        if (!outcome.refused().isEmpty()) {
            comparison.forget();
        }
        outlines.keySet().removeAll(outcome.refused().keySet());
        outlines.forEach((name, outline) -> noteCopied(name, outline, dryRun));
        outcome.refused()
                .forEach(
                        (name, why) -> {
                            copied.remove(name);
                            noteProblem(name, "is not copied: " + why);
                        });
        return outcome;
    }

    private Copied withVersionsHere(String subject, Outline outline) {
        return new Copied(outline, store.catalog(tenant).versions(subject, true));
    }

    private Importer.Outcome store(
            List<SubjectCopy> subjects,
            Map<String, String> unreadable,
            int highestId,
            boolean dryRun) {
        try {
            if (!dryRun) {
                store.change(
                        tenant,
                        it -> {
                            Registrar.reserveIds(it, highestId);
                            return true;
                        });
            }
            if (subjects.isEmpty()) {
                return new Importer.Outcome(List.of(), unreadable);
            }
            Importer.Outcome outcome =
                    store.change(tenant, it -> Importer.run(it, subjects, unreadable, dryRun));
            if (!dryRun && !outcome.steps().isEmpty()) {
                LOG.info(
                        "Copied {} changes from the schema registry {} into tenant {}",
                        outcome.steps().size(),
                        source,
                        tenant);
                onChange.accept(
                        outcome.steps().stream()
                                .map(Importer.Step::subject)
                                .map(it -> it.equals(Catalog.GLOBAL) ? SubjectName.OF_REGISTRY : it)
                                .distinct()
                                .toList());
            }
            return outcome;
        } catch (RegistryException e) {
            throw new RefusedException(Reason.METADATA_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    private void noteCopied(String subject, Outline outline, boolean dryRun) {
        if (!dryRun) {
            copied.put(subject, withVersionsHere(subject, outline));
        }
        if (outline.unsupported().isEmpty()) {
            problems.remove(subject);
        } else {
            noteProblem(subject, "is copied without the unsupported " + outline.unsupported());
        }
    }

    private void noteProblem(String subject, String what) {
        String sentence =
                (subject.equals(Catalog.GLOBAL)
                                ? "the global config "
                                : "subject '" + subject + "' ")
                        + what;
        problems.put(
                subject, sentence.substring(0, Math.min(sentence.length(), MAX_PROBLEM_LENGTH)));
    }

    @Override
    public List<String> problems() {
        return List.copyOf(problems.values());
    }

    @Override
    public void close() {
        closed = true;
    }
}
