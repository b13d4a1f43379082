// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.protocol.kafka.quota.QuotaEntity;
import io.mortise.protocol.kafka.quota.QuotaKind;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Handles DescribeClientQuotas (KIP-546), which lists the quotas that match a filter. Runs outside
 * the event loop.
 */
record DescribeClientQuotasHandler(ClientQuotas quotas)
        implements RequestHandler<DescribeClientQuotasRequestData> {
    private static final Set<String> TYPES =
            Set.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

    @Override
    public void handle(Request<DescribeClientQuotasRequestData> request) {
        Identity client = request.connection().identity();
        DescribeClientQuotasRequestData filter = request.message();
        ApiError denied = SecurityAdministration.onCluster(client, Operation.DESCRIBE_CONFIGS);
        ApiError error = denied.isFailure() ? denied : fault(filter.components());
        var response =
                new DescribeClientQuotasResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message());
        if (error.isFailure()) {
            request.respond(response.setEntries(null));
            return;
        }
        quotas.all()
                .forEach(
                        (entity, values) -> {
                            Map<String, String> names = names(entity);
                            if (entity.tenant().equals(client.principal().tenant())
                                    && matches(filter, names)) {
                                response.entries().add(entry(names, values));
                            }
                        });
        request.respond(response);
    }

    private static ApiError fault(List<ComponentData> components) {
        Set<String> seen = new HashSet<>();
        for (ComponentData it : components) {
            boolean wellFormed =
                    switch (it.matchType()) {
                        case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> it.match() != null;
                        case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT,
                                DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED ->
                                it.match() == null;
                        default -> false;
                    };
            if (!TYPES.contains(it.entityType())) {
                return new ApiError(
                        Errors.UNSUPPORTED_VERSION,
                        "unknown entity type; the valid types are user, client-id and ip");
            } else if (!wellFormed || !seen.add(it.entityType())) {
                return new ApiError(
                        Errors.INVALID_REQUEST,
                        "the filter for " + it.entityType() + " is malformed or duplicated");
            }
        }
        return ApiError.NONE;
    }

    /** Returns the entity's names by entity type. */
    private static Map<String, String> names(QuotaEntity entity) {
        Map<String, String> names = new LinkedHashMap<>();
        if (entity.user() != null) {
            names.put(ClientQuotaEntity.USER, entity.user());
        }
        if (entity.clientId() != null) {
            names.put(ClientQuotaEntity.CLIENT_ID, entity.clientId());
        }
        return names;
    }

    private static boolean matches(
            DescribeClientQuotasRequestData filter, Map<String, String> names) {
        return (!filter.strict() || names.size() == filter.components().size())
                && filter.components().stream()
                        .allMatch(it -> matches(it, names.get(it.entityType())));
    }

    private static boolean matches(ComponentData component, @Nullable String name) {
        return name != null
                && switch (component.matchType()) {
                    case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                            !name.equals(QuotaEntity.DEFAULT) && name.equals(component.match());
                    case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT ->
                            name.equals(QuotaEntity.DEFAULT);
                    default -> true;
                };
    }

    private static DescribeClientQuotasResponseData.EntryData entry(
            Map<String, String> names, Map<QuotaKind, Double> values) {
        var entry = new DescribeClientQuotasResponseData.EntryData();
        names.forEach(
                (type, name) ->
                        entry.entity()
                                .add(
                                        new DescribeClientQuotasResponseData.EntityData()
                                                .setEntityType(type)
                                                .setEntityName(
                                                        name.equals(QuotaEntity.DEFAULT)
                                                                ? null
                                                                : name)));
        values.forEach(
                (kind, value) ->
                        entry.values()
                                .add(
                                        new DescribeClientQuotasResponseData.ValueData()
                                                .setKey(kind.key())
                                                .setValue(value)));
        return entry;
    }
}
