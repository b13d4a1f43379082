// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.runtime.Stages;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The members that a journal node reports to: those of its {@code cluster.meta}, and those that
 * their active node has named since. The group stores the latter. Thread-safe.
 */
final class MemberList {
    private static final DefinitionKey KEY = new DefinitionKey(JournalGroup.OWNER, "members");

    /** Members, and the {@code cluster.meta} that has led to them. */
    record Learned(Set<JournalGroup.Node> configured, Set<JournalGroup.Node> members) {}

    private final Metadata metadata;
    private final Set<JournalGroup.Node> configured;

    MemberList(Metadata metadata, List<JournalGroup.Node> configured) {
        this.metadata = metadata;
        this.configured = new LinkedHashSet<>(configured);
    }

    /** An operator who changes {@code cluster.meta} overrides what the group has learned. */
    Set<JournalGroup.Node> all() {
        Set<JournalGroup.Node> all = new LinkedHashSet<>(configured);
        String text = metadata.image().definitions().find(KEY);
        Learned stored = text == null ? null : NodeJson.decode(text.getBytes(UTF_8), Learned.class);
        if (stored != null && stored.configured.equals(configured)) {
            all.addAll(stored.members);
        }
        return all;
    }

    /** Stores the members that the active node has named. Blocks, and needs the group's leader. */
    void learn(List<JournalGroup.Node> members) {
        Set<JournalGroup.Node> wanted = new LinkedHashSet<>(configured);
        wanted.addAll(members);
        if (!wanted.equals(all())) {
            byte[] json = NodeJson.encode(new Learned(configured, new LinkedHashSet<>(members)));
            var record =
                    new MetadataRecord.DefinitionPut(
                            KEY.plugin(), KEY.name(), new String(json, UTF_8));
            Stages.join(metadata.change(_ -> Metadata.Change.of(List.of(record))));
        }
    }
}
