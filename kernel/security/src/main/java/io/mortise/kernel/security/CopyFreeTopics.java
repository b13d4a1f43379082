// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The topics of AMQP's exchanges that have never received a copy from another topic, and to which
 * the {@link CopyRules} therefore do not apply (ADR 109). Thread-safe.
 *
 * <p>The AMQP plugin marks a topic as {@code none} when it creates it, and replaces the mark before
 * it stores the first copy. A connector is authorized only when it is defined, so the kernel
 * <em>seals</em> a topic for a connector whose author must not read copies: it appends the
 * connector's name to the mark. The plugin stores no copy in a sealed topic.
 */
public final class CopyFreeTopics {
    /** The plugin that maintains the marks in its definitions. */
    public static final String OWNER = "protocol-amqp";

    private static final String PREFIX = "copies/";
    private static final String NONE = "none";

    private final Metadata metadata;

    public CopyFreeTopics(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns true if the topic of an address, or a topic with this name, has no copies. */
    boolean contains(TenantId tenant, String address) {
        int slash = address.indexOf('/');
        String topic = slash < 0 ? address : address.substring(0, slash);
        return connectors(metadata.image().definitions().find(key(tenant, topic))) != null;
    }

    /** Returns true if a record changes a mark. */
    static boolean isChangedBy(MetadataRecord record) {
        return (record instanceof DefinitionPut put && isMark(put.plugin(), put.name()))
                || (record instanceof DefinitionRemoved it && isMark(it.plugin(), it.name()));
    }

    /**
     * Keeps copies out of a topic for as long as a connector exists.
     *
     * @return a stage that completes with false if the topic may already have copies
     */
    public CompletionStage<Boolean> seal(TenantId tenant, String topic, String connector) {
        DefinitionKey key = key(tenant, topic);
        return metadata.change(
                image -> {
                    Set<String> connectors = connectors(image.definitions().find(key));
                    if (connectors == null || !connectors.add(connector)) {
                        return new Change<>(List.of(), connectors != null);
                    }
                    return new Change<>(List.of(mark(key, connectors)), true);
                });
    }

    /**
     * Removes the seals of connectors that do not exist, and blocks until that is committed. The
     * caller must ensure that no connector is between {@link #seal} and its creation.
     */
    public void removeUnusedSeals() {
        apply(CopyFreeTopics::withoutUnusedSeals);
    }

    private static List<MetadataRecord> withoutUnusedSeals(MetadataImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        forEachMark(
                image,
                (key, text) -> {
                    Set<String> connectors = connectors(text);
                    if (connectors != null
                            && connectors.removeIf(it -> image.connectors().find(it) == null)) {
                        records.add(mark(key, connectors));
                    }
                });
        return records;
    }

    /**
     * Removes all marks, and blocks until that is committed. Called before a release of the plugin
     * starts that would ignore them.
     */
    public void clear() {
        apply(CopyFreeTopics::removals);
    }

    private void apply(Function<MetadataImage, List<MetadataRecord>> changes) {
        if (!changes.apply(metadata.image()).isEmpty()) {
            metadata.change(image -> Change.of(changes.apply(image))).toCompletableFuture().join();
        }
    }

    private static List<MetadataRecord> removals(MetadataImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        forEachMark(image, (key, _) -> records.add(new DefinitionRemoved(OWNER, key.name())));
        return records;
    }

    private static void forEachMark(MetadataImage image, BiConsumer<DefinitionKey, String> action) {
        image.definitions()
                .forEach(
                        (key, text) -> {
                            if (isMark(key.plugin(), key.name())) {
                                action.accept(key, text);
                            }
                        });
    }

    private static boolean isMark(String plugin, String name) {
        return plugin.equals(OWNER) && name.startsWith(PREFIX);
    }

    private static DefinitionKey key(TenantId tenant, String topic) {
        return new DefinitionKey(OWNER, PREFIX + tenant.name() + "/" + topic);
    }

    /** Returns the connectors that seal a topic, or null if the topic may have copies. */
    private static @Nullable Set<String> connectors(@Nullable String mark) {
        if (mark == null || !mark.startsWith(NONE)) {
            return null;
        }
        List<String> words = List.of(mark.split(" ", -1));
        return new TreeSet<>(words.subList(1, words.size()));
    }

    private static DefinitionPut mark(DefinitionKey key, Set<String> connectors) {
        return new DefinitionPut(
                OWNER, key.name(), (NONE + " " + String.join(" ", connectors)).strip());
    }
}
