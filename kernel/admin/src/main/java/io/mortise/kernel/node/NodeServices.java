// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;

/** The optional services of one opening of a node, in their order. Immutable. */
public final class NodeServices {
    private final List<NodeService> services =
            ServiceLoader.load(NodeService.class, NodeService.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .sorted(Comparator.comparingInt(NodeService::order))
                    .toList();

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

    /** Refuses settings and data that need an absent module. */
    public void requireModules(BrokerConfig config, MetadataImage image) {
        if (!pluginKinds().contains(PluginKind.CONNECTOR) && !image.connectors().isEmpty()) {
            throw missing("this broker has connectors", "connectors");
        }
        if (find(RemoteService.class) == null
                && (config.remoteStorage().store() != null
                        || image.topics().values().stream()
                                .anyMatch(TopicEntry::hasRemoteRecords))) {
            throw missing("this broker uses an object store", "remote");
        }
        ClusterConfig cluster = config.cluster();
        if (find(JournalRole.class) == null
                && ((cluster != null && cluster.journal() != null)
                        || !JournalGroup.present(image).isEmpty())) {
            throw missing("this broker uses journal groups", "journal");
        }
    }

    /** Returns the refusal of a use that needs an absent module. */
    public static RefusedException missing(String use, String module) {
        return new RefusedException(Reason.INVALID_CONFIG, use + ", but " + absence(module));
    }

    /** Describes an absent module. */
    public static String absence(String module) {
        return "the artifact io.mortise:mortise-kernel-" + module + " is not on the class path";
    }
}
