// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect;

import io.mortise.connector.kafkaconnect.camel.Kamelets;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders;
import io.mortise.connector.kafkaconnect.plugin.PluginFolders.Found;
import io.mortise.connector.kafkaconnect.task.RunningConnectors;
import io.mortise.drivers.BundleSaslProvider;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.plugin.PluginContext;

import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient.OAuthBearerSaslClientFactory;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;
import org.apache.kafka.connect.sink.SinkConnector;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Entry point of the plugin, which provides the connectors found in {@code plugin.path}. */
public final class KafkaConnect implements ConnectorProvider {
    private final RunningConnectors running = new RunningConnectors();
    private final Kamelets kamelets = new Kamelets();
    private @Nullable PluginFolders folders;

    @Override
    public Registration start(PluginContext context, Path directory) throws IOException {
        String given = context.config().optional("plugin.path");
        Registration opened =
                open(
                        given == null || given.isBlank()
                                ? List.of(Files.createDirectories(directory))
                                : Arrays.stream(given.split(",", -1))
                                        .map(String::strip)
                                        .map(Path::of)
                                        .toList(),
                        directory);
        // Loading can take longer than the broker waits for a later call, which fails a connector.
        var _ = connectors();
        return opened;
    }

    /**
     * Opens the plugin folders.
     *
     * @param paths the folders that contain Kafka Connect plugins
     * @param directory the directory below which their jars are copied or unpacked
     */
    Registration open(List<Path> paths, Path directory) throws IOException {
        List<Path> all = new ArrayList<>(paths);
        all.add(directory.resolve(".catalog")); // filled by 'mortise connector install'
        PluginFolders opened =
                new PluginFolders(
                        all, directory.resolve(".unpacked"), KafkaConnect.class.getClassLoader());
        folders = opened;
        Registration sasl =
                BundleSaslProvider.install(
                        AuthenticateCallbackHandler.class,
                        new OAuthBearerSaslClientFactory(),
                        new ScramSaslClientFactory());
        return () -> {
            try (sasl) {
                opened.close();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        };
    }

    @Override
    public List<Connector> connectors() {
        List<Connector> all = new ArrayList<>();
        folders().connectors().forEach(found -> all.add(hosted(found, Set.of())));
        all.addAll(kamelets.connectors(folders().plugins()));
        return all;
    }

    private PluginFolders folders() {
        if (folders == null) {
            throw new IllegalStateException("not started");
        }
        return folders;
    }

    private Connector hosted(Found found, Set<String> given) {
        return SinkConnector.class.isAssignableFrom(found.type())
                ? new HostedSink(found, folders(), running, given)
                : new HostedSource(found, folders(), running, given);
    }

    /**
     * Finds the connector that {@code connector.class} or, if that is absent, {@code type} names.
     * The name may be the full class name, the simple name, or the simple name without "Connector".
     *
     * @throws RefusedException if the name is ambiguous, or the requested version is not installed
     */
    @Override
    public @Nullable Connector find(Map<String, String> settings) {
        String name = settings.getOrDefault(ConnectSettings.CLASS, settings.get("type"));
        if (name == null) {
            return null;
        }
        List<Found> meant =
                folders().connectors().stream()
                        .filter(it -> isCalled(it.type(), name.strip()))
                        .toList();
        if (meant.size() > 1) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "'%s' may mean any of %s: use the full class name"
                            .formatted(
                                    name, meant.stream().map(it -> it.type().getName()).toList()));
        }
        String version = settings.getOrDefault(ConnectSettings.VERSION, "").strip();
        return meant.isEmpty()
                ? kamelet(name.strip())
                : hosted(inVersion(meant.getFirst(), version), settings.keySet());
    }

    private @Nullable Connector kamelet(String type) {
        return kamelets.connectors(folders().plugins()).stream()
                .filter(it -> it.name().equals(type))
                .findFirst()
                .orElse(null);
    }

    private static boolean isCalled(Class<?> type, String name) {
        return type.getName().equals(name)
                || type.getSimpleName().equalsIgnoreCase(name)
                || type.getSimpleName().equalsIgnoreCase(name + "Connector");
    }

    private Found inVersion(Found latest, String version) {
        if (version.isEmpty()) {
            return latest;
        }
        List<Found> all = folders().versions(latest.type().getName());
        for (Found each : all) {
            if (each.version().equals(version)) {
                return each;
            }
        }
        throw new RefusedException(
                Reason.INVALID_CONFIG,
                "%s: there is no version %s, only %s"
                        .formatted(
                                ConnectSettings.VERSION,
                                version,
                                all.stream().map(Found::version).toList()));
    }
}
