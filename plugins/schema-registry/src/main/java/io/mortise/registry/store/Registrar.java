// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.INCOMPATIBLE;
import static io.mortise.registry.store.RegistryException.INVALID_SCHEMA;
import static io.mortise.registry.store.RegistryException.NOT_PERMITTED;
import static io.mortise.registry.store.RegistryException.TOO_LARGE;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds a version to a subject. It stores the counter of ids, then the schema, and then the subject,
 * so a crash leaves at most an unused id.
 */
public final class Registrar {
    public static final int MAX_VERSIONS = 10_000;

    /** The ids that are skipped after a restore, because clients may have cached lost ones. */
    private static final int LOST_IDS = 100_000;

    /**
     * The ids that stay unused after a copied one. The source goes on to issue them, so a schema
     * that is registered here meanwhile must not get one. This exceeds what a restored source
     * skips.
     */
    private static final int IDS_OF_SOURCE = 1_000_000;

    /**
     * What a request asks for besides its schema.
     *
     * @param id 0 unless the schema is imported
     * @param version 0 for the next one
     * @param guid null to derive one
     */
    public record Wish(int id, int version, @Nullable String guid, boolean normalize) {}

    /** The version that has the schema, and whether it is new. */
    public record Result(Version version, boolean added) {}

    private final Store.Change change;
    private final Catalog catalog;
    private final Schemas schemas;
    private final Subjects versions;
    private final String subject;

    public Registrar(Store.Change change, String subject) {
        this.change = change;
        this.catalog = change.catalog();
        this.schemas = new Schemas(catalog);
        this.versions = new Subjects(change, subject);
        this.subject = subject;
    }

    public Result register(Candidate candidate, Wish wish) {
        Version known = schemas.find(subject, candidate, wish.normalize(), false);
        if (known != null && isWished(known, wish)) {
            return new Result(known, false);
        }
        boolean imports = versions.requireWritable() == Mode.IMPORT;
        if (imports != (wish.id() > 0)) {
            throw new RegistryException(
                    NOT_PERMITTED,
                    imports
                            ? "Subject '"
                                    + subject
                                    + "' is in import mode, so a new schema needs an id"
                            : "Subject '" + subject + "' is not in import mode");
        }
        List<Version> all = new ArrayList<>(catalog.versions(subject, true));
        requireFurtherVersion(all);
        int next = all.isEmpty() ? 1 : all.getLast().number() + 1;
        int number = wish.version() > 0 ? wish.version() : next;
        for (Version taken : all) {
            if (imports && taken.number() == number) {
                return new Result(importedAgain(taken, candidate, wish), false);
            }
        }
        if (!imports && number != next) {
            throw new RegistryException(
                    INVALID_SCHEMA,
                    "The next version of the subject is " + next + ", not " + number);
        }
        requireRoom(number);
        var added =
                new Version(
                        number,
                        imports ? importSchema(candidate, wish, 0) : addSchema(candidate, wish),
                        false);
        add(all, added);
        return new Result(added, true);
    }

    /** Adds a version of another registry in any writable mode, or finds its earlier copy. */
    Result copy(Candidate candidate, Wish wish, boolean deleted) {
        List<Version> all = new ArrayList<>(catalog.versions(subject, true));
        for (Version taken : all) {
            if (taken.number() == wish.version()) {
                return new Result(importedAgain(taken, candidate, wish), false);
            }
        }
        versions.requireWritable();
        requireFurtherVersion(all);
        requireRoom(wish.version());
        var added =
                new Version(wish.version(), importSchema(candidate, wish, IDS_OF_SOURCE), deleted);
        add(all, added);
        return new Result(added, true);
    }

    private static void requireFurtherVersion(List<Version> all) {
        if (all.size() >= MAX_VERSIONS
                || (!all.isEmpty() && all.getLast().number() == Integer.MAX_VALUE)) {
            throw new RegistryException(
                    TOO_LARGE,
                    "A subject has at most " + MAX_VERSIONS + " versions. Delete some permanently");
        }
    }

    private void requireRoom(int number) {
        change.requireRoom(
                Catalog.SUBJECT + subject, change.watch(Catalog.SUBJECT + subject) + " " + number);
    }

    private void add(List<Version> all, Version added) {
        all.add(added);
        all.sort(Comparator.comparingInt(Version::number));
        versions.store(all);
    }

    private static boolean isWished(Version version, Wish wish) {
        return (wish.id() == 0 || wish.id() == version.id())
                && (wish.version() == 0 || wish.version() == version.number());
    }

    private Version importedAgain(Version taken, Candidate candidate, Wish wish) {
        if (taken.id() != wish.id() || !catalog.idsOf(candidate, true).contains(taken.id())) {
            throw new RegistryException(
                    NOT_PERMITTED,
                    "Version %d of subject '%s' has another schema, with id %d"
                            .formatted(taken.number(), subject, taken.id()));
        }
        return taken;
    }

    private int addSchema(Candidate candidate, Wish wish) {
        List<String> faults = schemas.faults(subject, candidate);
        if (!faults.isEmpty()) {
            throw new RegistryException(
                    INCOMPATIBLE,
                    "Schema being registered is incompatible with an earlier schema for subject '%s', whose compatibility is %s: %s"
                            .formatted(subject, schemas.level(subject), String.join("; ", faults)));
        }
        List<Integer> equal = schemas.equalIds(subject, candidate, wish.normalize());
        return equal.isEmpty()
                ? store(nextId(change), candidate.definition(null), 0)
                : equal.getFirst();
    }

    private int importSchema(Candidate candidate, Wish wish, int skipped) {
        if (catalog.find(wish.id()) != null && catalog.subjectsOf(wish.id()).isEmpty()) {
            // An interrupted registration or deletion has left a schema that no request can delete.
            change.put(Catalog.SCHEMA + wish.id(), null);
        }
        if (catalog.find(wish.id()) == null) {
            if (wish.guid() != null
                    && !catalog.idsOf(candidate, true).containsAll(catalog.idsOf(wish.guid()))) {
                throw new RegistryException(
                        NOT_PERMITTED, "Another schema has the GUID " + wish.guid());
            }
            return store(wish.id(), candidate.definition(wish.guid()), skipped);
        } else if (!catalog.idsOf(candidate, true).contains(wish.id())) {
            throw new RegistryException(
                    NOT_PERMITTED,
                    "Overwrite new schema with id "
                            + wish.id()
                            + " is not permitted. Another schema has that id");
        }
        return wish.id();
    }

    /** The counter is stored as the next id and the epoch of the last loss before it. */
    private static long nextId(Store.Change change) {
        String counter = change.watch(Catalog.NEXT_ID);
        String[] parts = (counter == null ? "1 -1" : counter).split(" ", -1);
        return Long.parseLong(parts[0])
                + (long) LOST_IDS * (Integer.parseInt(parts[1]) == change.lostEpoch() ? 0 : 1);
    }

    private int store(long id, String definition, int skipped) {
        if (id > Integer.MAX_VALUE) {
            throw new RegistryException(TOO_LARGE, "All schema ids are used");
        }
        change.requireRoom(Catalog.SCHEMA + id, definition);
        advanceCounter(change, id, skipped);
        change.put(Catalog.SCHEMA + id, definition);
        return (int) id;
    }

    /**
     * Keeps the ids of another registry from being issued here, because records may name them even
     * if their subjects cannot be copied.
     */
    public static void reserveIds(Store.Change change, int highestId) {
        if (highestId >= nextId(change)) {
            advanceCounter(change, highestId, IDS_OF_SOURCE);
        }
    }

    private static void advanceCounter(Store.Change change, long usedId, int skipped) {
        long after = usedId + 1 + Math.min(skipped, (Integer.MAX_VALUE - usedId) / 2);
        change.put(Catalog.NEXT_ID, Math.max(after, nextId(change)) + " " + change.lostEpoch());
    }
}
