// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The optional parts of the kernel that {@code features.json} lists, and which of them are on the
 * class path. A feature is absent if one of its requirements is. Immutable.
 */
public final class Features {
    public static final String CLUSTER = "cluster";
    public static final String CONNECTORS = "connectors";
    public static final String REMOTE = "remote";
    public static final String INGEST = "ingest";
    public static final String JOURNAL = "journal";
    public static final String OPERATIONS = "operations";

    private static final Features INSTALLED =
            new Features(
                    name ->
                            Features.class
                                            .getClassLoader()
                                            .getResource(name.replace('.', '/') + ".class")
                                    != null);

    /** The definitions by name, in the order of the file. */
    private final Map<String, JsonNode> definitions = new LinkedHashMap<>();

    /** The features whose own classes are missing. */
    private final Set<String> missing = new HashSet<>();

    /** Determines the features without loading any of their classes. */
    Features(Predicate<String> hasClass) {
        try (InputStream in = Features.class.getResourceAsStream("features.json")) {
            new ObjectMapper().readTree(in).path("features").forEachEntry(definitions::put);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        for (String name : definitions.keySet()) {
            if (!texts(name, "classes").allMatch(hasClass)) {
                missing.add(name);
            }
        }
    }

    /** Returns the features of this process. */
    public static Features installed() {
        return INSTALLED;
    }

    /** Returns the names of all features, present or not. */
    public List<String> known() {
        return List.copyOf(definitions.keySet());
    }

    /** Returns the names of the features that are present. */
    public List<String> present() {
        return known().stream().filter(this::has).toList();
    }

    public boolean has(String name) {
        return withRequirements(name).noneMatch(missing::contains);
    }

    private Stream<String> withRequirements(String name) {
        return Stream.concat(
                        Stream.of(name), texts(name, "requires").flatMap(this::withRequirements))
                .distinct();
    }

    private Stream<String> texts(String name, String member) {
        return requireNonNull(definitions.get(name), name)
                .path(member)
                .valueStream()
                .map(JsonNode::asText);
    }

    /**
     * Throws a {@link RefusedException} with {@code INVALID_CONFIG} if a feature is absent.
     *
     * @param use what needs the feature, such as "this broker has connectors"
     */
    public void require(String name, String use) {
        if (!has(name)) {
            throw new RefusedException(Reason.INVALID_CONFIG, use + ", but " + absence(name));
        }
    }

    /** Says that a feature is absent, and how to add it. */
    public String absence(String name) {
        String artifacts =
                withRequirements(name)
                        .filter(missing::contains)
                        .map(it -> requireNonNull(definitions.get(it)).path("maven").asText())
                        .collect(Collectors.joining(" and "));
        return "the feature '%s' is not installed. Assemble the broker with it from a full installation (mortise assemble NEW --like OLD --with %1$s), or add %s to a Maven build"
                .formatted(name, artifacts);
    }

    /** Refuses settings that need an absent feature. */
    public void requireFor(BrokerConfig config) {
        ClusterConfig cluster = config.cluster();
        if (cluster != null && cluster.journal() != null) {
            require(JOURNAL, "this node has the role journal");
        }
        if (cluster != null) {
            require(CLUSTER, "the configuration has a section 'cluster'");
        }
        if (config.metadata().carrier() == MetadataConfig.Carrier.RATIS) {
            require(CLUSTER, "metadata.carrier is 'ratis'");
        }
        if (config.remoteStorage().store() != null) {
            require(REMOTE, "this broker uses an object store");
        }
        if (config.monitoring().asksForSysTopics()) {
            require(OPERATIONS, "monitoring.sysIntervalSeconds is set");
        }
    }

    /**
     * Returns the absent feature that would serve a path below {@code /api/v1}, or null. In the
     * listed prefixes, an asterisk stands for one segment.
     */
    public @Nullable String absentForRoute(String path) {
        return absentWith("routes", it -> path.matches(it.replace("*", "[^/]+") + "(/.*)?"));
    }

    /** Returns the absent feature that would run the plugins of a kind, or null. */
    public @Nullable String absentForPluginKind(String kind) {
        return absentWith("pluginKinds", kind::equals);
    }

    /** Returns true if a class belongs to a feature that lacks one of its requirements. */
    public boolean excludes(Class<?> type) {
        return absentWith("classes", type.getName()::equals) != null;
    }

    private @Nullable String absentWith(String member, Predicate<String> wanted) {
        return known().stream()
                .filter(it -> !has(it) && texts(it, member).anyMatch(wanted))
                .findFirst()
                .orElse(null);
    }
}
