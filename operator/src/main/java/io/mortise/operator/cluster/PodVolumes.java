// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.KeyToPathBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ProjectedVolumeSourceBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Renders the volumes of a pod and their mounts. */
record PodVolumes(Names names, ClusterSpec spec, Role role) {
    static final String DATA = "data";
    static final String PASSWORD = "admin";
    static final String KEY = "cluster-key";

    /** The broker's default for {@code connectors.secretDirectories}. */
    static final String CONNECTOR_SECRETS_FOLDER = "/etc/mortise/secrets";

    private static final String CONNECTOR_SECRETS = "connector-secrets";

    static String tls(String listener) {
        return "tls-" + listener;
    }

    /** Returns the name of the Secret behind a pod's volume, or null if there is no such volume. */
    static @Nullable String secretName(PodSpec pod, String volume) {
        return pod.getVolumes().stream()
                .filter(it -> it.getName().equals(volume) && it.getSecret() != null)
                .findFirst()
                .map(it -> it.getSecret().getSecretName())
                .orElse(null);
    }

    /** Returns the names of the ConfigMaps in a pod's projected volumes. */
    static Stream<String> configMapNames(PodSpec pod) {
        return pod.getVolumes().stream()
                .filter(it -> it.getProjected() != null)
                .flatMap(it -> it.getProjected().getSources().stream())
                .filter(it -> it.getConfigMap() != null)
                .map(it -> it.getConfigMap().getName());
    }

    List<Volume> volumes(String configMap) {
        List<Volume> volumes = new ArrayList<>(List.of(emptyDir("tmp"), config(configMap)));
        if (role.isStateful()) {
            volumes.add(secret(PASSWORD, names.passwordSecret(spec), "password"));
        }
        volumes.add(secret(KEY, names.keySecret(spec), "cluster.key"));
        spec.listeners()
                .forEach(
                        (name, listener) -> {
                            if (listener.tlsSecret() != null) {
                                volumes.add(secret(tls(name), listener.tlsSecret()));
                            }
                        });
        String connectorSecret = connectorSecret();
        if (connectorSecret != null) {
            volumes.add(secret(CONNECTOR_SECRETS, connectorSecret));
        }
        if (!role.isStateful()) {
            volumes.add(emptyDir(DATA));
        }
        volumes.addAll(spec.extraVolumes());
        return volumes;
    }

    List<VolumeMount> mounts() {
        List<VolumeMount> mounts = new ArrayList<>();
        mounts.add(mount(DATA, "/var/lib/mortise").build());
        mounts.add(mount("tmp", "/tmp").build());
        mounts.add(readOnly("config", "/etc/mortise"));
        if (role.isStateful()) {
            mounts.add(readOnly(PASSWORD, "/etc/mortise-admin"));
        }
        mounts.add(readOnly(KEY, "/etc/mortise-cluster"));
        spec.listeners()
                .forEach(
                        (name, listener) -> {
                            if (listener.tlsSecret() != null) {
                                mounts.add(readOnly(tls(name), ConfigFiles.tlsFolder(name)));
                            }
                        });
        if (connectorSecret() != null) {
            mounts.add(readOnly(CONNECTOR_SECRETS, CONNECTOR_SECRETS_FOLDER));
        }
        mounts.addAll(spec.extraVolumeMounts());
        return mounts;
    }

    private @Nullable String connectorSecret() {
        return role.runsConnectors() ? spec.connectors().existingSecret() : null;
    }

    private Volume config(String configMap) {
        var files = new ProjectedVolumeSourceBuilder();
        files.addNewSource().withNewConfigMap().withName(configMap).endConfigMap().endSource();
        String users = spec.auth().usersSecret();
        if (role.isStateful() && users != null) {
            files.addNewSource()
                    .withNewSecret()
                    .withName(users)
                    .withItems(items("users.yaml"))
                    .endSecret()
                    .endSource();
        }
        return new VolumeBuilder().withName("config").withProjected(files.build()).build();
    }

    private static Volume emptyDir(String name) {
        return new VolumeBuilder().withName(name).withEmptyDir(new EmptyDirVolumeSource()).build();
    }

    private static Volume secret(String name, String secret, String... keys) {
        return new VolumeBuilder()
                .withName(name)
                .withNewSecret()
                .withSecretName(secret)
                .withItems(items(keys))
                .endSecret()
                .build();
    }

    private static List<KeyToPath> items(String... keys) {
        return Stream.of(keys)
                .map(it -> new KeyToPathBuilder().withKey(it).withPath(it).build())
                .toList();
    }

    private static VolumeMountBuilder mount(String name, String path) {
        return new VolumeMountBuilder().withName(name).withMountPath(path);
    }

    private static VolumeMount readOnly(String name, String path) {
        return mount(name, path).withReadOnly(true).build();
    }
}
