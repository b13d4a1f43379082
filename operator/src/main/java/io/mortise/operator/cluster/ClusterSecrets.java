// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.mortise.cli.ClusterKeyFile;
import io.mortise.operator.status.InvalidField;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Reads a cluster's Secrets, and generates the key and the password once. It never changes a
 * Secret.
 */
record ClusterSecrets(KubernetesClient client, Names names) {
    static final String KEY = "cluster.key";
    static final String PASSWORD = "password";

    private static final String KEY_FIELD = "spec.cluster.existingSecret";
    private static final int PASSWORD_BYTES = 16;

    /**
     * Argo CD takes an object without an owner for its own if the instance label has the
     * application's name, and would prune it.
     */
    private static final Map<String, String> NOT_PRUNED =
            Map.of(
                    "argocd.argoproj.io/sync-options",
                    "Prune=false,Delete=false",
                    "argocd.argoproj.io/compare-options",
                    "IgnoreExtraneous");

    /** Returns an entry of a Secret, or null if either is missing. */
    @Nullable String read(@Nullable String name, String entry) {
        Secret secret = name == null ? null : get(name);
        String encoded = secret == null ? null : secret.getData().get(entry);
        return encoded == null ? null : new String(Base64.getDecoder().decode(encoded), UTF_8);
    }

    /**
     * Throws {@link InvalidField} if a restarted pod would lack a Secret, or get another key.
     *
     * @param installed the members' present template, or null if the cluster is new
     */
    void check(ClusterSpec spec, @Nullable PodSpec installed) {
        if (installed != null || spec.cluster().existingSecret() != null) {
            String key = require(KEY_FIELD, names.keySecret(spec), KEY);
            String before =
                    installed == null ? null : PodVolumes.secretName(installed, PodVolumes.KEY);
            String previous = names.keySecret(spec).equals(before) ? null : read(before, KEY);
            if (previous != null && !previous.equals(key)) {
                throw new InvalidField(
                        KEY_FIELD,
                        "the Secret %s has another key than %s, so the members would not trust each other. Copy that key first"
                                .formatted(names.keySecret(spec), before));
            }
        }
        if (installed != null || spec.auth().existingSecret() != null) {
            require("spec.auth.existingSecret", names.passwordSecret(spec), PASSWORD);
        }
        if (spec.auth().usersSecret() != null) {
            require("spec.auth.usersSecret", spec.auth().usersSecret(), "users.yaml");
        }
        String ofConnectors = spec.connectors().existingSecret();
        if (ofConnectors != null && get(ofConnectors) == null) {
            throw new InvalidField(
                    "spec.connectors.existingSecret",
                    "there is no Secret " + ofConnectors + ". Create or restore it");
        }
        spec.listeners()
                .forEach(
                        (name, listener) -> {
                            if (listener.tlsSecret() != null) {
                                require(
                                        "spec.listeners." + name + ".tlsSecret",
                                        listener.tlsSecret(),
                                        "tls.crt");
                            }
                        });
    }

    /**
     * Creates the Secrets that the spec does not supply, unless they remain from an earlier
     * cluster.
     */
    void generate(ClusterSpec spec) {
        if (spec.cluster().existingSecret() == null) {
            createIfAbsent(names.keySecret(spec), KEY, ClusterKeyFile::generate);
        }
        if (spec.auth().existingSecret() == null) {
            createIfAbsent(names.passwordSecret(spec), PASSWORD, ClusterSecrets::newPassword);
        }
    }

    private String require(String field, String name, String entry) {
        String value = read(name, entry);
        if (value == null || value.isBlank()) {
            throw new InvalidField(
                    field,
                    "there is no Secret "
                            + name
                            + " with the key "
                            + entry
                            + ". Create or restore it");
        }
        return value;
    }

    private void createIfAbsent(String name, String entry, Supplier<String> value) {
        if (get(name) == null) {
            client.resource(
                            new SecretBuilder()
                                    .withNewMetadata()
                                    .withName(name)
                                    .withNamespace(names.namespace())
                                    .withLabels(names.labels(Role.MEMBER))
                                    .withAnnotations(NOT_PRUNED)
                                    .endMetadata()
                                    .addToData(
                                            entry,
                                            Base64.getEncoder()
                                                    .encodeToString(value.get().getBytes(UTF_8)))
                                    .build())
                    .create();
        }
    }

    private @Nullable Secret get(String name) {
        return client.secrets().inNamespace(names.namespace()).withName(name).get();
    }

    private static String newPassword() {
        byte[] bytes = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
