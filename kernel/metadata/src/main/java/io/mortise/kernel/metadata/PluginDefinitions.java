// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Stores the {@code Definitions} of one plugin in the metadata. */
public final class PluginDefinitions implements Definitions {
    private final Metadata metadata;
    private final String plugin;

    public PluginDefinitions(Metadata metadata, String plugin) {
        this.metadata = metadata;
        this.plugin = plugin;
    }

    @Override
    public CompletionStage<Boolean> replace(
            String name, @Nullable String expected, @Nullable String text) {
        return metadata.change(
                image -> {
                    String now = image.definitions().find(new DefinitionKey(plugin, name));
                    if (!Objects.equals(now, expected)) {
                        return new Change<>(List.of(), false);
                    } else if (Objects.equals(now, text)) {
                        return new Change<>(List.of(), true);
                    }
                    MetadataRecord record =
                            text == null
                                    ? new DefinitionRemoved(plugin, name)
                                    : new DefinitionPut(plugin, name, text);
                    return new Change<>(List.of(record), true);
                });
    }

    @Override
    public Registration onChange(Listener listener) {
        return PluginResources.of(listener)
                .own(
                        metadata.onChange(
                                (_, _, records) -> {
                                    for (MetadataRecord record : records) {
                                        if (record instanceof DefinitionPut put
                                                && put.plugin().equals(plugin)) {
                                            listener.changed(put.name(), put.text());
                                        } else if (record instanceof DefinitionRemoved removed
                                                && removed.plugin().equals(plugin)) {
                                            listener.changed(removed.name(), null);
                                        }
                                    }
                                }));
    }
}
