// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A journal group as the members have registered it. A removed group stays listed, so that its
 * number is never used again.
 *
 * @param identity the id of its Raft group, which changes if all its nodes start with empty disks
 * @param lastEpoch unless it is active, the highest epoch of its packs that a stub may name
 * @param maxFeatureLevel the highest level that all its nodes support
 * @param spared in the stage {@link Stage#ABANDONED}, the ids of the nodes whose copies are not
 *     given up while they are unreachable. Empty below {@link FeatureLevel#SAFE_DEFAULTS}
 */
public record JournalGroup(
        int id,
        UUID identity,
        Stage stage,
        long lastEpoch,
        int maxFeatureLevel,
        List<JournalGroup.Node> nodes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
                List<Integer> spared) {
    /** It is not a valid plugin id, so no plugin sees the definitions. */
    public static final String OWNER = "$journal";

    private static final DefinitionKey KEY = new DefinitionKey(OWNER, "groups");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The stages in the life of a group, which never returns to an earlier one. */
    public enum Stage {
        ACTIVE,
        /** It takes no packs, and is removed once its records are uploaded. */
        DRAINING,
        /** Like {@link #DRAINING}, but the packs that none of its nodes returns are given up. */
        ABANDONED,
        REMOVED
    }

    /** A node of a group, with its port as in {@code cluster.peers}. */
    public record Node(int id, String host, int port) {}

    public JournalGroup {
        nodes = List.copyOf(nodes);
        spared = List.copyOf(spared);
    }

    /** Returns the groups in the order of their numbers. */
    public static List<JournalGroup> all(MetadataImage image) {
        String text = image.definitions().find(KEY);
        try {
            return text == null ? List.of() : List.of(JSON.readValue(text, JournalGroup[].class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the groups that have not been removed. */
    public static List<JournalGroup> present(MetadataImage image) {
        return all(image).stream().filter(it -> it.stage != Stage.REMOVED).toList();
    }

    public static @Nullable JournalGroup find(MetadataImage image, int id) {
        return all(image).stream().filter(it -> it.id == id).findAny().orElse(null);
    }

    /** Returns the records with which restored data forgets the groups, which have newer packs. */
    public static List<MetadataRecord> removal(MetadataImage image) {
        return all(image).isEmpty()
                ? List.of()
                : List.of(new MetadataRecord.DefinitionRemoved(KEY.plugin(), KEY.name()));
    }

    /** Returns the record that stores this group in place of the one with its number. */
    public MetadataRecord toRecord(MetadataImage image) {
        List<JournalGroup> groups =
                Stream.concat(all(image).stream().filter(it -> it.id != id), Stream.of(this))
                        .sorted(Comparator.comparingInt(JournalGroup::id))
                        .toList();
        return new MetadataRecord.DefinitionPut(
                KEY.plugin(), KEY.name(), JSON.valueToTree(groups).toString());
    }

    @JsonIgnore
    public boolean isActive() {
        return stage == Stage.ACTIVE;
    }

    /** Returns this group at a later stage, which it enters while an epoch is the newest. */
    public JournalGroup advanceTo(Stage next, long epoch) {
        return new JournalGroup(
                id,
                identity,
                next,
                isActive() ? epoch : lastEpoch,
                maxFeatureLevel,
                next == Stage.REMOVED ? List.of() : nodes,
                List.of());
    }

    /** Returns this group with other {@link #spared} nodes. */
    public JournalGroup sparing(List<Integer> nodeIds) {
        return new JournalGroup(id, identity, stage, lastEpoch, maxFeatureLevel, nodes, nodeIds);
    }
}
