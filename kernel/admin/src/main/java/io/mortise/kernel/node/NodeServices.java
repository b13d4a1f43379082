// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.admin.OpenApiDocument;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.plugin.PluginKind;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ServiceLoader;
import java.util.ServiceLoader.Provider;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The optional services of one opening of a node, in their order. Immutable. */
public final class NodeServices {
    private final List<NodeService> services;

    /** Creates the services that are registered for any of the given interfaces, each once. */
    public NodeServices(List<Class<? extends NodeService>> contracts) {
        this.services =
                contracts.stream()
                        .flatMap(NodeServices::providers)
                        .collect(
                                Collectors.toMap(
                                        Provider::type,
                                        it -> it,
                                        (first, _) -> first,
                                        LinkedHashMap::new))
                        .values()
                        .stream()
                        .<NodeService>map(Provider::get)
                        .sorted(Comparator.comparingInt(NodeService::order))
                        .toList();
    }

    private static Stream<? extends Provider<? extends NodeService>> providers(
            Class<? extends NodeService> contract) {
        return ServiceLoader.load(contract, contract.getClassLoader()).stream()
                .filter(it -> !Features.installed().excludes(it.type()));
    }

    public List<NodeService> all() {
        return services;
    }

    /** Returns the service of a type, or null if its module is absent. */
    public <S> @Nullable S find(Class<S> type) {
        return services.stream().filter(type::isInstance).map(type::cast).findFirst().orElse(null);
    }

    /** Returns the kinds of plugins that the services run. */
    public Set<PluginKind> pluginKinds() {
        return services.stream()
                .flatMap(it -> it.pluginKinds().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the description of the kernel's routes and those of the services. */
    public OpenApiDocument openApi() {
        return new OpenApiDocument(services.stream().<Class<?>>map(Object::getClass).toList());
    }

    /** Refuses stored data that needs an absent feature. */
    public static void requireFeatures(MetadataImage image) {
        Features features = Features.installed();
        if (!image.connectors().isEmpty()) {
            features.require(Features.CONNECTORS, "this broker has connectors");
        }
        if (!JournalGroup.present(image).isEmpty()) {
            features.require(Features.JOURNAL, "this broker uses journal groups");
        }
        if (image.topics().values().stream().anyMatch(TopicEntry::hasRemoteRecords)) {
            features.require(Features.REMOTE, "this broker has records in an object store");
        }
    }
}
