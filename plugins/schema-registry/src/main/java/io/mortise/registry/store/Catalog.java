// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.SCHEMA_NOT_FOUND;
import static io.mortise.registry.store.RegistryException.SUBJECT_NOT_FOUND;
import static io.mortise.registry.store.RegistryException.VERSION_NOT_FOUND;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * The committed definitions of one tenant, with their indexes. The metadata's thread applies them,
 * in any order at the start; any thread may read.
 */
public final class Catalog {
    /** The subject that stands for the whole registry in configs and modes. */
    public static final String GLOBAL = "";

    /** The version that stands for the latest one. */
    public static final int LATEST = -1;

    static final String SCHEMA = "id/";
    static final String SUBJECT = "subject/";
    static final String CONFIG = "config/";
    static final String MODE = "mode/";
    static final String NEXT_ID = "next";

    /**
     * The heap for a definition beyond its text: its entries in the metadata and in two catalogs.
     */
    private static final int OVERHEAD_BYTES = 1_500;

    private final Map<String, String> definitions = new ConcurrentHashMap<>();
    private final Map<Integer, StoredSchema> schemas = new ConcurrentHashMap<>();
    private final NavigableMap<String, List<Version>> subjects = new ConcurrentSkipListMap<>();
    private final Index<String, Integer> byExactForm = new Index<>();
    private final Index<String, Integer> byNormalForm = new Index<>();
    private final Index<String, Integer> byGuid = new Index<>();
    private final Index<SubjectVersion, Integer> referrers = new Index<>();
    private final Index<Integer, String> users = new Index<>();
    private volatile long bytes;

    static long sizeOf(String name, @Nullable String text) {
        return text == null ? 0 : OVERHEAD_BYTES + name.length() + text.length();
    }

    synchronized void apply(String name, @Nullable String text) {
        String before = text == null ? definitions.remove(name) : definitions.put(name, text);
        bytes += sizeOf(name, text) - sizeOf(name, before);
        if (name.startsWith(SCHEMA)) {
            int id = Integer.parseInt(name.substring(SCHEMA.length()));
            StoredSchema removed = text == null ? schemas.remove(id) : null;
            if (removed != null) {
                index(removed, false);
            } else if (text != null) {
                StoredSchema added = StoredSchema.parse(id, text);
                schemas.put(id, added);
                index(added, true);
            }
        } else if (name.startsWith(SUBJECT)) {
            applySubject(name.substring(SUBJECT.length()), text);
        }
    }

    private void index(StoredSchema schema, boolean present) {
        byExactForm.set(schema.exact(), schema.id(), present);
        byNormalForm.set(schema.normal(), schema.id(), present);
        byGuid.set(schema.guid(), schema.id(), present);
        schema.references().forEach(it -> referrers.set(it.target(), schema.id(), present));
    }

    private void applySubject(String subject, @Nullable String text) {
        List<Version> now =
                text == null ? List.of() : Stream.of(text.split(" ")).map(Version::parse).toList();
        Set<Integer> ids = Set.copyOf(now.stream().map(Version::id).toList());
        ids.forEach(id -> users.set(id, subject, true));
        List<Version> before = text == null ? subjects.remove(subject) : subjects.put(subject, now);
        if (before != null) {
            before.stream()
                    .filter(it -> !ids.contains(it.id()))
                    .forEach(it -> users.set(it.id(), subject, false));
        }
    }

    /** Returns a catalog with the same definitions, which does not follow later changes. */
    Catalog copy() {
        var copy = new Catalog();
        definitions.forEach(copy::apply);
        return copy;
    }

    /** Returns the estimated heap of all definitions. */
    long bytes() {
        return bytes;
    }

    @Nullable String definition(String name) {
        return definitions.get(name);
    }

    Set<String> definitionNames() {
        return definitions.keySet();
    }

    // Schemas

    public @Nullable StoredSchema find(int id) {
        return schemas.get(id);
    }

    public StoredSchema schema(int id) {
        StoredSchema found = find(id);
        if (found == null) {
            throw new RegistryException(SCHEMA_NOT_FOUND, "Schema " + id + " not found");
        }
        return found;
    }

    /** Returns the ids of the schemas with a GUID. There are several only after an import. */
    public Set<Integer> idsOf(String guid) {
        return byGuid.get(guid);
    }

    /** Returns the ids of the schemas that equal a candidate, the exactly equal ones first. */
    List<Integer> idsOf(Candidate candidate, boolean normalize) {
        Set<Integer> similar = normalize ? byNormalForm.get(candidate.normal()) : Set.of();
        return Stream.concat(
                        byExactForm.get(candidate.exact()).stream().sorted(),
                        similar.stream().sorted())
                .distinct()
                .toList();
    }

    /** Returns the subjects that have a schema in a version, deleted or not. */
    public Set<String> subjectsOf(int id) {
        return users.get(id);
    }

    /** Returns the versions that have a schema. */
    public Stream<SubjectVersion> usesOf(int id, boolean withDeleted) {
        return subjectsOf(id).stream()
                .sorted()
                .flatMap(
                        subject ->
                                versions(subject, withDeleted).stream()
                                        .filter(it -> it.id() == id)
                                        .map(it -> new SubjectVersion(subject, it.number())));
    }

    /** Returns the ids of the schemas that refer to a version. */
    public Set<Integer> referrersOf(SubjectVersion version) {
        return referrers.get(version);
    }

    // Subjects

    /** Returns the subjects that have any version, deleted or not. */
    public NavigableSet<String> subjects() {
        return subjects.navigableKeySet();
    }

    /**
     * Returns the {@link #subjects}, and those that have only a config, such as {@link #GLOBAL}.
     */
    public NavigableSet<String> subjectsAndConfigs() {
        NavigableSet<String> names = new TreeSet<>(subjects.keySet());
        definitions.keySet().stream()
                .filter(it -> it.startsWith(CONFIG))
                .forEach(it -> names.add(it.substring(CONFIG.length())));
        return names;
    }

    /** Returns a subject's versions in ascending order, which are none if it does not exist. */
    public List<Version> versions(String subject, boolean withDeleted) {
        List<Version> all = subjects.getOrDefault(subject, List.of());
        return withDeleted ? all : all.stream().filter(it -> !it.deleted()).toList();
    }

    /** Returns a subject's latest version that is not deleted, or null. */
    public @Nullable Version latest(String subject) {
        for (Version version : versions(subject, true).reversed()) {
            if (!version.deleted()) {
                return version;
            }
        }
        return null;
    }

    /** Like {@link #versions}, but refuses a subject without any. */
    public List<Version> existingVersions(String subject, boolean withDeleted) {
        List<Version> versions = versions(subject, withDeleted);
        if (versions.isEmpty()) {
            throw new RegistryException(SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
        }
        return versions;
    }

    /** Returns a version by its number, or the {@link #LATEST}. */
    public Version version(String subject, int number, boolean withDeleted) {
        return existingVersions(subject, withDeleted).reversed().stream()
                .filter(it -> number == LATEST || it.number() == number)
                .findFirst()
                .orElseThrow(
                        () ->
                                new RegistryException(
                                        VERSION_NOT_FOUND, "Version " + number + " not found."));
    }

    // Settings

    public @Nullable Config ownConfig(String subject) {
        String text = definitions.get(CONFIG + subject);
        return text == null ? null : Config.parse(text);
    }

    /** Returns the settings that apply to a subject. */
    public Config config(String subject) {
        Config inherited = subject.equals(GLOBAL) ? Config.DEFAULT : config(GLOBAL);
        Config own = ownConfig(subject);
        return own == null ? inherited : own.over(inherited);
    }

    public @Nullable Mode ownMode(String subject) {
        String text = definitions.get(MODE + subject);
        return text == null ? null : Mode.valueOf(text);
    }

    /** Returns true if a mode refuses ordinary registrations in any subject. */
    public boolean hasRestrictingMode() {
        return definitions.entrySet().stream()
                .filter(it -> it.getKey().startsWith(MODE))
                .anyMatch(it -> Mode.valueOf(it.getValue()) != Mode.READWRITE);
    }

    /** Returns the mode that applies to a subject. */
    public Mode mode(String subject) {
        Mode global = Objects.requireNonNullElse(ownMode(GLOBAL), Mode.READWRITE);
        return global == Mode.READONLY_OVERRIDE
                ? global
                : Objects.requireNonNullElse(ownMode(subject), global);
    }
}
