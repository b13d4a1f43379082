// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupConfigs;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;

/**
 * Handles ListConfigResources (KIP-1142), which lists topics, brokers and groups that have configs.
 * Version 0 lists client metrics subscriptions, of which there are none.
 */
public final class ListConfigResourcesHandler
        implements RequestHandler<ListConfigResourcesRequestData> {
    private final Services services;
    private final GroupConfigs groups;

    public ListConfigResourcesHandler(Services services, GroupConfigs groups) {
        this.services = services;
        this.groups = groups;
    }

    @Override
    public void handle(Request<ListConfigResourcesRequestData> request) {
        var response = new ListConfigResourcesResponseData();
        List<Type> types = types(request);
        if (!Access.cluster(request.connection().identity(), Operation.DESCRIBE_CONFIGS)) {
            response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        } else if (types.contains(Type.UNKNOWN)) {
            response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        } else {
            for (Type type : types) {
                for (String name : names(type, request.connection())) {
                    response.configResources()
                            .add(
                                    new ConfigResource()
                                            .setResourceType(type.id())
                                            .setResourceName(name));
                }
            }
        }
        request.respond(response);
    }

    private static List<Type> types(Request<ListConfigResourcesRequestData> request) {
        List<Byte> asked = request.message().resourceTypes();
        if (request.version() == 0) {
            return List.of(Type.CLIENT_METRICS);
        }
        return asked.isEmpty()
                ? List.of(Type.GROUP, Type.BROKER, Type.TOPIC)
                : asked.stream().map(Type::forId).distinct().toList();
    }

    private List<String> names(Type type, KafkaConnection connection) {
        TenantId tenant = Services.tenant(connection);
        var cluster = AdvertisedCluster.of(connection, services.broker());
        return switch (type) {
            case GROUP -> groups.groups(tenant);
            case BROKER ->
                    (cluster.spread() ? cluster.nodes() : services.broker().nodes())
                            .stream().map(it -> Integer.toString(it.id())).toList();
            case TOPIC ->
                    services.topics().all(tenant).stream()
                            .filter(Services::visible)
                            .map(Topic::name)
                            .sorted()
                            .toList();
            default -> List.of();
        };
    }
}
