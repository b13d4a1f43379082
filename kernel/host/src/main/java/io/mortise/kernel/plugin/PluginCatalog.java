// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.PluginPut;
import io.mortise.kernel.metadata.MetadataRecord.PluginRemoved;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.metadata.PluginEntry.DesiredState;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The desired state of the plugins, as stored in the metadata. Thread-safe. Changes block until
 * they are committed.
 */
final class PluginCatalog {
    /** The owner of the definitions of {@link #putPrevious}. No plugin can have this id. */
    private static final String PREVIOUS = "/previous-plugins";

    private final Metadata metadata;

    PluginCatalog(Metadata metadata) {
        this.metadata = metadata;
    }

    List<PluginEntry> entries() {
        return metadata.image().plugins().values();
    }

    /** Returns true if a connector is defined for the plugin. */
    boolean hasConnectors(String id) {
        return metadata.image().connectors().values().stream()
                .anyMatch(it -> it.plugin().equals(id));
    }

    @Nullable PluginEntry entry(String id) {
        return metadata.image().plugins().find(id);
    }

    DesiredState wanted(String id) {
        PluginEntry entry = entry(id);
        return entry == null ? DesiredState.ACTIVE : entry.wanted();
    }

    /**
     * Stores a plugin's desired state. An entry that equals the default is removed instead.
     *
     * @throws RefusedException if the change failed; after METADATA_UNAVAILABLE the outcome is
     *     unknown
     */
    void put(PluginEntry entry) {
        if (entry.isDefault()) {
            remove(entry.id());
        } else if (!entry.equals(entry(entry.id()))) {
            commit(
                    new PluginPut(
                            entry.id(),
                            entry.kind(),
                            entry.version(),
                            entry.hash(),
                            entry.wanted().name(),
                            entry.pinned()));
        }
    }

    /** Removes a plugin's entry. Fails in the same way as {@link #put}. */
    void remove(String id) {
        if (entry(id) != null) {
            commit(new PluginRemoved(id));
        }
    }

    /**
     * Stores which jar a rollback from the installed one returns to. Fails like {@link #put}.
     *
     * @param previousHash empty if there is none
     */
    void putPrevious(String id, String installedHash, String previousHash) {
        if (metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
            commit(new DefinitionPut(PREVIOUS, id, installedHash + " " + previousHash));
        }
    }

    /** Returns false if {@link #putPrevious} has stored another jar for the installed one. */
    boolean mayBePrevious(String id, String installedHash, String previousHash) {
        String stored = metadata.image().definitions().find(new DefinitionKey(PREVIOUS, id));
        return stored == null
                || !stored.startsWith(installedHash + " ")
                || stored.equals(installedHash + " " + previousHash);
    }

    private void commit(MetadataRecord record) {
        Stages.join(metadata.change(image -> new Change<>(List.of(record), true)));
    }

    long version() {
        return metadata.image().version();
    }
}
