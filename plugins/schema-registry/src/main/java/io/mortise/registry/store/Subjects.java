// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.NOT_PERMITTED;
import static io.mortise.registry.store.RegistryException.REFERENCED;
import static io.mortise.registry.store.RegistryException.SUBJECT_NOT_SOFT_DELETED;
import static io.mortise.registry.store.RegistryException.SUBJECT_SOFT_DELETED;
import static io.mortise.registry.store.RegistryException.VERSION_NOT_SOFT_DELETED;
import static io.mortise.registry.store.RegistryException.VERSION_SOFT_DELETED;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Deletes versions, and changes the settings of one subject or of {@link Catalog#GLOBAL}. */
public final class Subjects {
    private final Store.Change change;
    private final Catalog catalog;
    private final String subject;

    public Subjects(Store.Change change, String subject) {
        this.change = change;
        this.catalog = change.catalog();
        this.subject = subject;
        change.watch(Catalog.SUBJECT + subject);
    }

    /** Returns the subject's mode, unless it forbids changes. */
    Mode requireWritable() {
        Mode mode = catalog.mode(subject);
        if (mode == Mode.READONLY || mode == Mode.READONLY_OVERRIDE) {
            throw new RegistryException(
                    NOT_PERMITTED, "Subject '" + subject + "' is in read-only mode");
        }
        return mode;
    }

    void store(List<Version> versions) {
        change.put(
                Catalog.SUBJECT + subject,
                versions.isEmpty()
                        ? null
                        : versions.stream().map(Version::text).collect(Collectors.joining(" ")));
    }

    /**
     * Deletes all versions, and returns their numbers. Only a permanent deletion removes settings.
     */
    public List<Integer> delete(boolean permanently) {
        List<Version> all = catalog.existingVersions(subject, true);
        List<Version> live = catalog.versions(subject, false);
        if (permanently && !live.isEmpty()) {
            throw new RegistryException(
                    SUBJECT_NOT_SOFT_DELETED,
                    "Subject '"
                            + subject
                            + "' was not deleted first before being permanently deleted");
        } else if (!permanently && live.isEmpty()) {
            throw new RegistryException(
                    SUBJECT_SOFT_DELETED,
                    "Subject '"
                            + subject
                            + "' was soft deleted. Set permanent=true to delete permanently");
        }
        List<Version> deleted = permanently ? all : live;
        delete(deleted, permanently);
        if (permanently) {
            change.put(Catalog.CONFIG + subject, null);
            change.put(Catalog.MODE + subject, null);
        }
        return deleted.stream().map(Version::number).toList();
    }

    /** Deletes one version, or the latest, and returns its number. */
    public int deleteVersion(int number, boolean permanently) {
        Version version = catalog.version(subject, number, permanently || number != Catalog.LATEST);
        String name = "Subject '%s' Version %d".formatted(subject, version.number());
        if (permanently && !version.deleted()) {
            throw new RegistryException(
                    VERSION_NOT_SOFT_DELETED,
                    name + " was not deleted first before being permanently deleted");
        } else if (!permanently && version.deleted()) {
            throw new RegistryException(
                    VERSION_SOFT_DELETED,
                    name + " was soft deleted. Set permanent=true to delete permanently");
        }
        delete(List.of(version), permanently);
        return version.number();
    }

    /** Follows a soft deletion in another registry, which has already checked the references. */
    void markDeleted(Version version) {
        requireWritable();
        store(
                catalog.versions(subject, true).stream()
                        .map(it -> it.equals(version) ? it.softDeleted() : it)
                        .toList());
    }

    private void delete(List<Version> versions, boolean permanently) {
        requireWritable();
        Set<Integer> numbers = versions.stream().map(Version::number).collect(Collectors.toSet());
        numbers.forEach(it -> requireUnreferenced(it, numbers, permanently));
        store(
                catalog.versions(subject, true).stream()
                        .filter(it -> !(permanently && numbers.contains(it.number())))
                        .map(it -> numbers.contains(it.number()) ? it.softDeleted() : it)
                        .toList());
        versions.stream()
                .filter(it -> catalog.subjectsOf(it.id()).isEmpty())
                .forEach(it -> change.put(Catalog.SCHEMA + it.id(), null));
    }

    /** A soft-deleted schema still decodes records, so it keeps its references from a removal. */
    private void requireUnreferenced(int number, Set<Integer> deleted, boolean permanently) {
        boolean used =
                catalog.referrersOf(new SubjectVersion(subject, number)).stream()
                        .flatMap(id -> catalog.usesOf(id, permanently))
                        .anyMatch(
                                it ->
                                        !it.subject().equals(subject)
                                                || !deleted.contains(it.version()));
        if (used) {
            throw new RegistryException(
                    REFERENCED,
                    "One or more references exist to version %d of subject '%s'"
                            .formatted(number, subject));
        }
    }

    /** Changes the given settings, or removes all for null. Returns the earlier ones. */
    public @Nullable Config configure(@Nullable Config settings) {
        requireWritable();
        String name = Catalog.CONFIG + subject;
        change.watch(name);
        Config before = catalog.ownConfig(subject);
        String text = settings == null ? null : settings.over(before).json().toString();
        change.requireRoom(name, text);
        change.put(name, text);
        return before;
    }

    /**
     * Sets the mode, or removes it for null. Returns the earlier one.
     *
     * @param force allows an import beside existing versions
     */
    public @Nullable Mode setMode(@Nullable Mode mode, boolean force) {
        if (mode == Mode.IMPORT
                && !force
                && catalog.mode(subject) != Mode.IMPORT
                && hasVersions()) {
            throw new RegistryException(
                    NOT_PERMITTED,
                    "Cannot import since found existing subjects. Set force=true to import beside"
                            + " them");
        }
        Mode before = catalog.ownMode(subject);
        String text = mode == null ? null : mode.name();
        change.requireRoom(Catalog.MODE + subject, text);
        change.put(Catalog.MODE + subject, text);
        return before;
    }

    private boolean hasVersions() {
        return (subject.equals(Catalog.GLOBAL) ? catalog.subjects() : Set.of(subject))
                .stream().anyMatch(it -> !catalog.versions(it, false).isEmpty());
    }
}
