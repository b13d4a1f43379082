// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.metadata.PluginEntry.DesiredState;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps a copy of the jar that each plugin had on this node before its last upgrade, in {@code
 * data/previous-plugins}. Thread-safe; the methods block.
 *
 * <p>A copy counts only while the metadata names the jar that replaced it, so a crash or a change
 * by an earlier release leaves at most an unused file. A failure to write is logged, and costs only
 * the way back.
 */
final class PreviousVersions {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Logger LOG = LoggerFactory.getLogger(PreviousVersions.class);
    private static final String DIRECTORY = "previous-plugins";
    private static final String BROKER =
            Objects.requireNonNullElse(
                    PreviousVersions.class.getPackage().getImplementationVersion(), "unreleased");

    /**
     * The version of a plugin before an upgrade.
     *
     * @param entry its entry, whose desired state has no meaning
     * @param replacedBy the hash of the upgrade's jar
     * @param broker the version of the broker that it was replaced on
     * @param untried true if the upgrade's jar has never started on this node
     */
    record Previous(PluginEntry entry, String replacedBy, String broker, boolean untried) {
        boolean isOfThisBroker() {
            return broker.equals(BROKER);
        }
    }

    private final DiskFileLayer data;
    private final PluginCatalog catalog;

    PreviousVersions(DiskFileLayer data, PluginCatalog catalog) {
        this.data = data;
        this.catalog = catalog;
    }

    /** Returns the version that a plugin's installed jar has replaced, or null if none is kept. */
    synchronized @Nullable Previous find(String id) {
        return find(id, catalog.entry(id));
    }

    private @Nullable Previous find(String id, @Nullable PluginEntry installed) {
        Previous previous = installed == null ? null : read(id);
        return previous != null
                        && installed != null
                        && previous.replacedBy().equals(installed.hash())
                ? previous
                : null;
    }

    /** Returns the copy of a plugin's previous jar, without verifying it. */
    BundleFile jar(String id) {
        return new BundleFile(data, data.root(), DIRECTORY + "/" + id + ".jar");
    }

    /**
     * Records a committed upgrade. One that returns to the previous jar ends the way back, and one
     * that follows an untried upgrade keeps the jar from before that.
     *
     * @param old the version that the host had loaded, whose file must still exist
     * @param former the plugin's entry before the upgrade, or null if it had none
     * @param untried true if the new jar has not started
     */
    synchronized void upgraded(
            PluginUnit old, @Nullable PluginEntry former, PluginEntry next, boolean untried) {
        if (former != null && former.hash().equals(next.hash())) {
            return;
        }
        Previous kept = find(next.id(), former);
        try {
            if (kept != null && kept.entry().hash().equals(next.hash())) {
                delete(next.id());
            } else if (kept != null && (kept.untried() || old instanceof AbsentUnit)) {
                write(new Previous(kept.entry(), next.hash(), kept.broker(), untried));
            } else {
                delete(next.id());
                if (old instanceof BundleUnit bundle) {
                    keep(bundle, former, next, untried);
                }
            }
        } catch (IOException failed) {
            LOG.warn(
                    "Cannot keep the previous version of plugin '{}', so it cannot be rolled back:"
                            + " {}",
                    next.id(),
                    PlainFailure.text(failed));
            forget(next.id());
        }
    }

    private void keep(
            BundleUnit old, @Nullable PluginEntry former, PluginEntry next, boolean untried)
            throws IOException {
        String hash = old.jar().hash();
        if (hash.equals(next.hash())) {
            return;
        }
        data.createDirectories(DIRECTORY);
        BundleFile copy = jar(next.id());
        try (InputStream bytes = old.jar().stream()) {
            BundleFile.write(data, copy.name(), bytes);
        }
        byte[] signature = old.jar().signature();
        if (signature != null) {
            copy.sign(signature);
        }
        boolean pinned =
                former != null && former.hash().equals(hash)
                        ? former.pinned()
                        : !old.origin().shipped();
        var entry =
                new PluginEntry(
                        next.id(),
                        old.descriptor().kind().text(),
                        old.descriptor().version(),
                        hash,
                        DesiredState.ACTIVE,
                        pinned);
        write(new Previous(entry, next.hash(), BROKER, untried));
    }

    /** Records that a version has started, so that no later start falls back from it. */
    synchronized void started(PluginUnit unit) {
        String id = unit.descriptor().id();
        Previous kept = read(id);
        try {
            if (kept != null
                    && kept.untried()
                    && unit instanceof BundleUnit bundle
                    && bundle.jar().hash().equals(kept.replacedBy())) {
                write(new Previous(kept.entry(), kept.replacedBy(), kept.broker(), false));
            }
        } catch (IOException failed) {
            LOG.warn(
                    "Cannot record that {} has run, so its previous version is deleted: {}",
                    unit.descriptor().title(),
                    PlainFailure.text(failed));
            forget(id);
        }
    }

    /** Deletes a plugin's previous version. */
    synchronized void forget(String id) {
        try {
            delete(id);
        } catch (IOException stays) {
            LOG.warn("Cannot delete data/{}: {}", stateFile(id), PlainFailure.text(stays));
        }
    }

    private void delete(String id) throws IOException {
        if (data.exists(DIRECTORY)) {
            data.delete(stateFile(id));
            data.forceDirectory(DIRECTORY);
            jar(id).delete();
        }
    }

    private static String stateFile(String id) {
        return DIRECTORY + "/" + id + ".json";
    }

    private void write(Previous previous) throws IOException {
        PluginEntry entry = previous.entry();
        byte[] json =
                JSON.writeValueAsBytes(
                        Map.of(
                                "kind", entry.kind(),
                                "version", entry.version(),
                                "hash", entry.hash(),
                                "pinned", entry.pinned(),
                                "replacedBy", previous.replacedBy(),
                                "broker", previous.broker(),
                                "untried", previous.untried()));
        String temporary = stateFile(entry.id()) + ".tmp";
        data.delete(temporary);
        BundleFile.write(data, temporary, new ByteArrayInputStream(json));
        data.rename(temporary, stateFile(entry.id()));
        data.forceDirectory(DIRECTORY);
    }

    private @Nullable Previous read(String id) {
        if (!data.exists(stateFile(id))) {
            return null;
        }
        try (StorageFile file = data.open(stateFile(id), OpenMode.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), 64 << 10));
            var _ = file.read(bytes, 0);
            Map<?, ?> json = JSON.readValue(bytes.array(), Map.class);
            if (json != null
                    && json.get("kind") instanceof String kind
                    && json.get("version") instanceof String version
                    && json.get("hash") instanceof String hash
                    && json.get("pinned") instanceof Boolean pinned
                    && json.get("replacedBy") instanceof String replacedBy
                    && json.get("broker") instanceof String broker
                    && json.get("untried") instanceof Boolean untried) {
                var entry = new PluginEntry(id, kind, version, hash, DesiredState.ACTIVE, pinned);
                return new Previous(entry, replacedBy, broker, untried);
            }
            throw new IOException("a field is missing");
        } catch (IOException damaged) {
            LOG.warn("Ignoring data/{}: {}", stateFile(id), PlainFailure.text(damaged));
            return null;
        }
    }
}
