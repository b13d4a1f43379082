// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import io.mortise.connections.ConnectionSet;
import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.RequestAggregator;
import io.mortise.registry.copy.CopyLimits;
import io.mortise.registry.copy.ManifestSubjects;
import io.mortise.registry.copy.RegistryCopy;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.Store;
import io.mortise.registry.store.StoredSubjects;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.SchemaImporter;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolSubjects;
import io.mortise.spi.protocol.SubjectBrowser;
import io.mortise.spi.protocol.TenantRestrictions;
import io.mortise.spi.protocol.TenantSettings;
import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;

import java.util.List;
import java.util.function.Consumer;

/** The running registry. Thread-safe. */
public final class RegistryServer
        implements Protocol,
                ConnectionAcceptor,
                TenantSettings,
                SchemaImporter,
                ProtocolSubjects,
                TenantRestrictions {
    private static final int MIN_REQUEST_BYTES = 1 << 10;
    private static final int MAX_REQUEST_BYTES = 16 << 20;

    private final ProtocolContext context;
    private final int maxRequestBytes;
    private final CopyLimits limits;
    private final Store store;
    private final Routes routes = new Routes();
    private final HttpPipeline pipeline;
    private final ConnectionSet<Channel> connections = new ConnectionSet<>();

    /** Loads the stored schemas. */
    public RegistryServer(ProtocolContext context) {
        long maxSchemaBytes = context.config().integer("maxSchemaBytes");
        if (maxSchemaBytes < MIN_REQUEST_BYTES || maxSchemaBytes > MAX_REQUEST_BYTES) {
            throw new IllegalArgumentException(
                    "maxSchemaBytes must be from %d to %d"
                            .formatted(MIN_REQUEST_BYTES, MAX_REQUEST_BYTES));
        }
        this.context = context;
        this.maxRequestBytes = (int) maxSchemaBytes;
        this.limits =
                new CopyLimits(maxRequestBytes, context.config().integer("maxBytesPerTenant"));
        this.store =
                new Store(
                        context.definitions(),
                        limits.tenantBytes(),
                        () -> context.broker().lastLoss().leaderEpoch());
        this.pipeline =
                new HttpPipeline(
                        context.broker().memory(),
                        _ -> maxSchemaBytes,
                        (status, refusal) -> Responses.error(status.code(), refusal.message()));
    }

    @Override
    public void accept(Connection connection) {
        Channel channel = connection.channel();
        String host = connection.remote().getAddress().getHostAddress();
        var aggregator =
                new RequestAggregator(
                        maxRequestBytes,
                        () ->
                                Responses.error(
                                        RegistryException.TOO_LARGE,
                                        "The request exceeds maxSchemaBytes, which is "
                                                + maxRequestBytes));
        HttpPipeline.Stages<Principal> stages =
                pipeline.addTo(
                        connection,
                        new Logins(context.broker().security(), connection),
                        aggregator);
        channel.pipeline()
                .addLast(
                        new RequestHandler(
                                routes,
                                user -> new Caller(user, host, context, store),
                                stages,
                                context.scheduler()::execute));
        connections.add(channel, channel);
    }

    @Override
    public Copy open(TenantId tenant, RemoteRegistry source, Consumer<List<String>> onChange) {
        return new RegistryCopy(store, tenant, source, limits, context.clock(), onChange);
    }

    @Override
    public List<String> exportSubjects(TenantId tenant, String prefix, Rights rights) {
        return new ManifestSubjects(store, limits, tenant, rights).export(prefix);
    }

    @Override
    public List<Declared> declareSubjects(
            TenantId tenant, List<String> subjects, boolean dryRun, Rights rights) {
        return new ManifestSubjects(store, limits, tenant, rights).declare(subjects, dryRun);
    }

    @Override
    public SubjectBrowser browser() {
        return new StoredSubjects(store, maxRequestBytes);
    }

    @Override
    public List<String> restrictions(TenantId tenant) {
        return store.catalog(tenant).hasRestrictingMode()
                ? List.of("the modes of the schema registry")
                : List.of();
    }

    @Override
    public void removeSettings(TenantId tenant) {
        store.clear(tenant);
    }

    @Override
    public boolean ready() {
        return true;
    }

    /** Clients repeat an unanswered request, which has the same effect as the first. */
    @Override
    public void drain(long timeoutNanos) {
        connections.forEach(Channel::close);
        connections.awaitClosed(context.clock(), context.clock().nanoTime() + timeoutNanos);
    }

    @Override
    public void close() {
        store.close();
    }
}
