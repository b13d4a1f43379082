// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.FirstAdministrator;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.secrets.FileExposure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks the files and variables that are set aside for connectors. A user who may create a
 * connector can send any of them to an external server, so none may be a secret of the broker.
 */
record ConnectorSecrets(BrokerOptions options) {
    /** Refuses a configuration that keeps a secret of the broker where connectors can read it. */
    void requireHidden() {
        BrokerConfig config = options.config();
        config.plugins()
                .forEach(
                        (id, it) ->
                                requireHidden(
                                        "plugins." + id,
                                        it.sources().variables(),
                                        it.sources().files()));
        config.listeners()
                .forEach(
                        (name, listener) -> {
                            ListenerConfig.Tls tls = listener.tls();
                            if (tls != null) {
                                requireHidden(
                                        "listeners." + name, options.paths().resolve(tls.key()));
                            }
                        });
        ClusterConfig cluster = config.cluster();
        String key = cluster == null ? null : cluster.key();
        if (key != null) {
            requireHidden("cluster.key", options.confDirectory().resolve(key));
        }
        ConfigDirectory conf = options.conf();
        if (conf != null) {
            String file = conf.environment().getOrDefault(FirstAdministrator.PASSWORD_FILE, "");
            if (!file.isEmpty()) {
                requireHidden(FirstAdministrator.PASSWORD_FILE, Path.of(file));
            }
        }
    }

    private void requireHidden(String reader, Path file) {
        requireHidden(reader, Set.of(), Set.of(file.toAbsolutePath().normalize()));
    }

    /**
     * Refuses variables and files that connectors can read.
     *
     * @param reader the file or setting that reads them, for the error message
     */
    void requireHidden(String reader, Collection<String> variables, Collection<Path> files) {
        List<String> prefixes = options.config().connectors().secretVariables();
        List<Path> directories = options.secretDirectories();
        List<String> exposed =
                Stream.concat(
                                variables.stream()
                                        .filter(it -> prefixes.stream().anyMatch(it::startsWith)),
                                files.stream()
                                        .filter(it -> directories.stream().anyMatch(it::startsWith))
                                        .map(Path::toString))
                        .sorted()
                        .toList();
        if (!exposed.isEmpty()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "%s reads secrets from %s, which connectors can read too. Move them out of connectors.secretVariables and connectors.secretDirectories"
                            .formatted(reader, String.join(", ", exposed)));
        }
    }

    /** Returns a sentence for each file that connectors will be refused. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        for (Path directory : options.secretDirectories()) {
            try {
                for (Path file : FileExposure.worldReadableFiles(directory)) {
                    notes.add(
                            "connectors will be refused "
                                    + file
                                    + ", because "
                                    + FileExposure.remedy(directory));
                }
            } catch (IOException e) {
                notes.add("cannot check who can read " + directory + ": " + e.getMessage());
            }
        }
        return notes;
    }
}
