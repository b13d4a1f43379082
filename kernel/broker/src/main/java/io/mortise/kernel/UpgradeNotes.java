// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.metadata.StoredImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.security.RuleFindings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Selects the sections of the upgrading pages that concern a configuration and its data. */
final class UpgradeNotes {
    /** The data of this version is of 0.7.0. Earlier notes are not divided. */
    private static final int FIRST_DIVIDED_VERSION = 4;

    /** The page for the data of each format version, up to that of 0.8.0. */
    static final Map<Integer, String> PAGES = Map.of(4, "upgrading-from-0.7.md", 5, "upgrading.md");

    /**
     * A section of a page.
     *
     * @param version the last format version of the data that it concerns
     * @param reason why it applies, if it does
     * @param applies null if the configuration and the data do not show that
     */
    record Note(
            int version, String heading, String reason, @Nullable Predicate<UpgradeNotes> applies) {
        String link() {
            return PAGES.get(version)
                    + "#"
                    + heading.toLowerCase(Locale.ROOT).replace(".", "").replace(' ', '-');
        }
    }

    private static final String IN_CLUSTER = "this node is in a cluster";

    static final List<Note> NOTES =
            List.of(
                    new Note(4, "Clusters in 0.8.0", IN_CLUSTER, it -> it.config.cluster() != null),
                    new Note(
                            4,
                            "Tiered storage in 0.8.0",
                            "an object store is configured",
                            it -> it.config.remoteStorage().store() != null),
                    new Note(
                            4,
                            "The collector in 0.8.0",
                            "the heap may be large",
                            _ -> Runtime.getRuntime().maxMemory() > 480 << 20),
                    new Note(4, "Manifests in 0.8.0", "if you use manifests or the operator", null),
                    new Note(
                            4,
                            "SQL and connectors in 0.8.0",
                            "there are connectors",
                            it -> !it.image.connectors().isEmpty()),
                    new Note(
                            4,
                            "Rights in 0.8.0",
                            "there are users, rules or settings for logins",
                            UpgradeNotes::hasAccessControl),
                    new Note(5, "All brokers in 0.9.0", "for every broker", _ -> true),
                    new Note(5, "Clusters in 0.9.0", IN_CLUSTER, it -> it.config.cluster() != null),
                    new Note(
                            5,
                            "Plugins in 0.9.0",
                            "a plugin was installed from a file",
                            it ->
                                    it.image.plugins().values().stream()
                                            .anyMatch(PluginEntry::pinned)),
                    new Note(
                            5,
                            "Brokers without a feature in 0.9.0",
                            "a feature is absent",
                            _ ->
                                    !Features.installed()
                                            .present()
                                            .containsAll(Features.installed().known())),
                    new Note(
                            5,
                            "Rights in 0.9.0",
                            "there are access rules",
                            it -> !it.image.rules().isEmpty()),
                    new Note(
                            5,
                            "AMQP 1.0 in 0.9.0",
                            "AMQP has been used",
                            it ->
                                    it.hasTopic(name -> name.startsWith("amq."))
                                            || it.hasDefinitions("protocol-amqp")),
                    new Note(
                            5,
                            "RocketMQ in 0.9.0",
                            "RocketMQ has been used",
                            it -> it.hasDefinitions("protocol-rocketmq")),
                    new Note(
                            5,
                            "Copies of other brokers in 0.9.0",
                            "a connector or MirrorMaker reaches another broker",
                            it ->
                                    it.hasConnector("connector-kafka")
                                            || it.hasConnector("connector-mqtt")
                                            || it.hasTopic(
                                                    name ->
                                                            name.startsWith("mm2-")
                                                                    || name.endsWith(
                                                                            ".checkpoints.internal"))),
                    new Note(5, "Packs in 0.9.0", "write.path is set", UpgradeNotes::setsWritePath),
                    new Note(
                            5,
                            "Change capture in 0.9.0",
                            "connector-debezium is in use",
                            it -> it.hasConnector("connector-debezium")),
                    new Note(
                            5,
                            "SQL in 0.9.0",
                            "there are queries",
                            it -> it.hasConnector("connector-sql")));

    private final BrokerConfig config;
    private final MetadataImage image;

    private UpgradeNotes(BrokerConfig config, MetadataImage image) {
        this.config = config;
        this.image = image;
    }

    /** Returns the lines to print, or none if the data is of this release. */
    static List<String> of(BrokerConfig config, Path data) {
        int version;
        DiskFileLayer files;
        try {
            files = DiskFileLayer.existing(data);
            version = DataDirectory.formatVersion(files, data.toString());
        } catch (IOException | RuntimeException _) {
            return noData(data);
        }
        if (version == 0 || version >= DataDirectory.FORMAT_VERSION) {
            return version == 0 ? noData(data) : List.of();
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                data
                        + " is of an earlier release. Read the upgrade steps in CHANGELOG.md"
                        + (version > Collections.max(PAGES.keySet())
                                ? "."
                                : ", and these notes in the manual, below docs/administration:"));
        if (version == 1) {
            lines.add("  upgrading-from-first-releases.md: if the data is of 0.4.0 or earlier");
        }
        if (version < FIRST_DIVIDED_VERSION) {
            lines.add("  upgrading-from-older-releases.md: the data is of 0.6.0 or earlier");
        }
        List<Note> later = NOTES.stream().filter(it -> it.version() >= version).toList();
        try {
            MetadataImage image = StoredImage.read(files);
            new UpgradeNotes(config, image).select(later, lines);
            lines.addAll(RuleFindings.of(image));
            lines.addAll(ConnectorNotes.of(image));
        } catch (IOException | RuntimeException _) {
            later.stream()
                    .map(it -> PAGES.get(it.version()))
                    .distinct()
                    .forEach(
                            it ->
                                    lines.add(
                                            "  "
                                                    + it
                                                    + ": all of it, because the metadata cannot be"
                                                    + " read here"));
        }
        Map<String, String> jwt = config.plugin("auth-jwt").settings();
        if (!jwt.isEmpty() && !jwt.containsKey("audience")) {
            lines.add(
                    "plugins.auth-jwt.audience is not set, so tokens that name one will be"
                            + " refused");
        }
        return lines;
    }

    private static List<String> noData(Path data) {
        return List.of("no data can be read in " + data + ", so no upgrade notes are selected");
    }

    private void select(List<Note> notes, List<String> lines) {
        Map<Boolean, List<Note>> byRelevance =
                notes.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        it -> it.applies() == null || it.applies().test(this)));
        byRelevance
                .getOrDefault(true, List.of())
                .forEach(it -> lines.add("  " + it.link() + ": " + it.reason()));
        List<String> others =
                byRelevance.getOrDefault(false, List.of()).stream().map(Note::heading).toList();
        if (!others.isEmpty()) {
            lines.add("These do not apply: " + String.join("; ", others));
        }
    }

    private boolean hasAccessControl() {
        return !image.rules().isEmpty()
                || !image.users().isEmpty()
                || config.plugins().keySet().stream().anyMatch(it -> it.startsWith("auth-"));
    }

    private boolean hasTopic(Predicate<String> name) {
        return image.topics().values().stream().map(TopicEntry::name).anyMatch(name);
    }

    private boolean hasConnector(String plugin) {
        return image.connectors().values().stream().anyMatch(it -> it.plugin().equals(plugin));
    }

    private boolean hasDefinitions(String plugin) {
        boolean[] found = {false};
        image.definitions().forEach((key, _) -> found[0] |= key.plugin().equals(plugin));
        return found[0];
    }

    private boolean setsWritePath() {
        return config.topics().defaults().containsKey("write.path")
                || image.topics().values().stream()
                        .anyMatch(it -> it.configs().containsKey("write.path"));
    }
}
