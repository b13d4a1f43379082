// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.protocol.kafka.quota.QuotaEntity;
import io.mortise.protocol.kafka.quota.QuotaKind;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles AlterClientQuotas (KIP-546). Quotas that would have no effect are refused. Runs outside
 * the event loop.
 */
record AlterClientQuotasHandler(ClientQuotas quotas)
        implements RequestHandler<AlterClientQuotasRequestData> {
    @Override
    public void handle(Request<AlterClientQuotasRequestData> request) {
        Identity client = request.connection().identity();
        ApiError denied = SecurityAdministration.onCluster(client, Operation.ALTER_CONFIGS);
        var response = new AlterClientQuotasResponseData();
        Set<QuotaEntity> seen = new HashSet<>();
        Completions changes = new Completions();
        for (var entry : request.message().entries()) {
            var result =
                    new AlterClientQuotasResponseData.EntryData()
                            .setErrorCode(denied.error().code())
                            .setErrorMessage(denied.message());
            entry.entity()
                    .forEach(
                            it ->
                                    result.entity()
                                            .add(
                                                    new AlterClientQuotasResponseData.EntityData()
                                                            .setEntityType(it.entityType())
                                                            .setEntityName(it.entityName())));
            response.entries().add(result);
            if (denied.isSuccess()) {
                changes.add(
                        alter(request, entry, seen),
                        (error, message) ->
                                result.setErrorCode(error.code()).setErrorMessage(message));
            }
        }
        changes.then(() -> request.respond(response));
    }

    private CompletionStage<Void> alter(
            Request<AlterClientQuotasRequestData> request,
            AlterClientQuotasRequestData.EntryData entry,
            Set<QuotaEntity> seen) {
        try {
            QuotaEntity entity = entity(Services.tenant(request.connection()), entry.entity());
            require(seen.add(entity), "the request names this entity twice");
            Map<QuotaKind, Double> set = new EnumMap<>(QuotaKind.class);
            Set<QuotaKind> removed = EnumSet.noneOf(QuotaKind.class);
            for (AlterClientQuotasRequestData.OpData op : entry.ops()) {
                QuotaKind kind = kind(op.key());
                require(
                        !set.containsKey(kind) && !removed.contains(kind),
                        "the request names " + op.key() + " twice");
                if (op.remove()) {
                    removed.add(kind);
                } else {
                    set.put(kind, value(kind, op.value()));
                }
            }
            return request.message().validateOnly()
                    ? CompletableFuture.completedFuture(null)
                    : quotas.alter(entity, set, removed);
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static QuotaEntity entity(
            TenantId tenant, List<AlterClientQuotasRequestData.EntityData> parts) {
        require(!parts.isEmpty(), "the quota entity must specify a user or a client-id");
        Map<String, String> names = new HashMap<>();
        for (var part : parts) {
            String type = part.entityType();
            String name = part.entityName();
            require(
                    type.equals(ClientQuotaEntity.USER) || type.equals(ClientQuotaEntity.CLIENT_ID),
                    "only the entity types user and client-id can have quotas; quotas for "
                            + "IP addresses (ip) are not supported");
            require(
                    name == null
                            || (!name.isEmpty() && name.length() <= QuotaEntity.MAX_NAME_LENGTH),
                    "the name of a "
                            + type
                            + " must have 1 to "
                            + QuotaEntity.MAX_NAME_LENGTH
                            + " characters");
            require(
                    names.put(type, name == null ? QuotaEntity.DEFAULT : name) == null,
                    "the quota entity specifies " + type + " twice");
        }
        return new QuotaEntity(
                tenant, names.get(ClientQuotaEntity.USER), names.get(ClientQuotaEntity.CLIENT_ID));
    }

    private static QuotaKind kind(String key) {
        QuotaKind kind = QuotaKind.of(key);
        if (kind == null) {
            throw invalid(
                    "supported quotas are producer_byte_rate, consumer_byte_rate and"
                            + " request_percentage; others would have no effect");
        }
        return kind;
    }

    private static double value(QuotaKind kind, double value) {
        require(
                value > 0 && Double.isFinite(value),
                kind.key() + " is " + value + "; it must be greater than 0");
        require(
                kind == QuotaKind.REQUEST_PERCENTAGE || value == Math.rint(value),
                kind.key() + " is " + value + "; it must be a whole number");
        return value;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw invalid(otherwise);
        }
    }

    private static RefusedException invalid(String why) {
        return new RefusedException(Reason.INVALID_REQUEST, why);
    }
}
