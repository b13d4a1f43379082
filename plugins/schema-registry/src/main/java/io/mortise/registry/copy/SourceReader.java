// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.registry.check.NamedValue;
import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Config;
import io.mortise.registry.store.Registrar;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.SubjectCopy;
import io.mortise.registry.store.SubjectName;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads subjects from another registry. A {@link RegistryException} concerns one subject, and a
 * {@link RefusedException} the whole source. Blocks, and is not thread-safe.
 */
final class SourceReader {
    private static final int MAX_SUBJECTS = 200_000;

    /** A shorter list of subjects is complete, because no registry has smaller pages. */
    private static final int MIN_PAGE_SIZE = 1_000;

    /** The heap for a version beyond its text. */
    private static final int OVERHEAD_BYTES = 500;

    private static final List<String> UNSUPPORTED_CONFIGS =
            List.of(
                    "alias",
                    "compatibilityGroup",
                    "defaultMetadata",
                    "overrideMetadata",
                    "defaultRuleSet",
                    "overrideRuleSet");

    private final SourceApi api;
    private final CopyLimits limits;
    private long bytes;
    private int highestId;

    /**
     * A subject without its schemas.
     *
     * @param live the versions that are not soft-deleted
     * @param unsupported the names of the configs that are not copied
     */
    record Outline(
            Set<Integer> versions, Set<Integer> live, Config config, List<String> unsupported) {}

    SourceReader(SourceApi api, CopyLimits limits) {
        this.api = api;
        this.limits = limits;
    }

    /** Returns all subjects, including the soft-deleted ones. */
    Set<String> subjects() {
        Set<String> names = new TreeSet<>();
        while (true) {
            int before = names.size();
            String path = "/subjects?deleted=true" + (before == 0 ? "" : "&offset=" + before);
            JsonNode page = api.get(path);
            if (!page.isArray() || !page.valueStream().allMatch(JsonNode::isTextual)) {
                throw api.unexpected(path);
            }
            page.forEach(it -> names.add(it.asText()));
            page.forEach(it -> count(it.asText().length()));
            if (names.size() > MAX_SUBJECTS) {
                throw new RefusedException(
                        Reason.TOO_LARGE, "the registry has over " + MAX_SUBJECTS + " subjects");
            } else if (page.size() < MIN_PAGE_SIZE || names.size() == before) {
                return names;
            }
        }
    }

    /** Returns subjects among which are those of a named schema; none if the source lacks it. */
    Set<String> subjectsOf(NamedValue named) {
        String path = pathOf(named);
        if (api.get(path).isMissingNode()) {
            return Set.of();
        }
        Set<String> names = new TreeSet<>();
        if (named.guid() == null) {
            highestId = Math.max(highestId, named.ids().iterator().next());
            api.get(path + "/versions?deleted=true")
                    .forEach(it -> names.add(it.path("subject").asText()));
        }
        return names.isEmpty() ? subjects() : names;
    }

    static String pathOf(NamedValue named) {
        return named.guid() == null
                ? "/schemas/ids/" + named.ids().iterator().next()
                : "/schemas/guids/" + named.guid();
    }

    static String pathOf(String subject, int version) {
        return versionsPath(subject) + "/" + version + "?deleted=true";
    }

    /** Returns the highest id that the source has shown to this reader, or 0. */
    int highestId() {
        return highestId;
    }

    /** Reads the outline of a subject, or of {@link Catalog#GLOBAL}. */
    Outline outline(String subject) {
        boolean global = subject.equals(Catalog.GLOBAL);
        if (!global && !SubjectName.of(subject).equals(subject)) {
            throw new RegistryException(
                    RegistryException.INVALID_SUBJECT, "The name must not have a context");
        }
        // In this order, a version that is registered meanwhile does not look deleted.
        Set<Integer> all = global ? Set.of() : numbers(versionsPath(subject) + "?deleted=true");
        Set<Integer> live = global ? Set.of() : numbers(versionsPath(subject));
        JsonNode config = api.get(global ? "/config" : "/config/" + SourceApi.segment(subject));
        List<String> unsupported =
                UNSUPPORTED_CONFIGS.stream().filter(it -> isSet(config.path(it))).toList();
        try {
            return new Outline(all, live, Config.of(config), unsupported);
        } catch (IllegalArgumentException _) {
            throw new RegistryException(
                    RegistryException.INVALID_CONFIG, "Its compatibility level is unknown");
        }
    }

    private static boolean isSet(JsonNode value) {
        return value.isContainerNode()
                ? value.valueStream().anyMatch(SourceReader::isSet)
                : !value.asText("").isEmpty();
    }

    private static String versionsPath(String subject) {
        return "/subjects/" + SourceApi.segment(subject) + "/versions";
    }

    private Set<Integer> numbers(String path) {
        JsonNode list = api.get(path);
        if (list.isObject() || !list.valueStream().allMatch(JsonNode::isInt)) {
            throw api.unexpected(path);
        } else if (list.size() > Registrar.MAX_VERSIONS) {
            throw new RegistryException(
                    RegistryException.TOO_LARGE,
                    "A subject has at most " + Registrar.MAX_VERSIONS + " versions");
        }
        return new TreeSet<>(list.valueStream().map(JsonNode::intValue).toList());
    }

    /** Reads the schemas of a subject. A version that has vanished meanwhile is left out. */
    SubjectCopy read(String subject, Outline outline) {
        List<SubjectCopy.Entry> entries = new ArrayList<>();
        for (int number : outline.versions()) {
            if (api.get(pathOf(subject, number)) instanceof ObjectNode json) {
                highestId = Math.max(highestId, json.path("id").intValue());
                count(OVERHEAD_BYTES + json.toString().length());
                entries.add(
                        SubjectCopy.Entry.of(
                                json, !outline.live().contains(number), limits.schemaBytes()));
            }
        }
        return new SubjectCopy(subject, outline.config(), entries);
    }

    private void count(int size) {
        bytes += size;
        if (bytes > limits.tenantBytes()) {
            throw new RefusedException(
                    Reason.TOO_LARGE,
                    "the registry's schemas exceed maxBytesPerTenant, which is "
                            + limits.tenantBytes());
        }
    }
}
