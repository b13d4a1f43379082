// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** Gives a container the variables and volumes of a pod's first container. */
record PodSetup(ApiServer api, JsonNode pod, LoopbackContainer container) {
    void apply() throws IOException, InterruptedException {
        for (JsonNode variable : pod.at("/spec/containers/0/env")) {
            container.setVariable(variable.get("name").asText(), value(variable));
        }
        Map<JsonNode, JsonNode> volumes = new HashMap<>();
        pod.at("/spec/volumes").forEach(it -> volumes.put(it.get("name"), it));
        for (JsonNode mount : pod.at("/spec/containers/0/volumeMounts")) {
            mount(mount.get("mountPath").asText(), volumes.get(mount.get("name")));
        }
    }

    private String value(JsonNode variable) {
        if (!variable.has("valueFrom")) {
            return variable.path("value").asText();
        }
        String field = variable.requiredAt("/valueFrom/fieldRef/fieldPath").asText();
        String[] pathAndKey = field.split("\\['|']", -1);
        JsonNode value = pod.requiredAt("/" + pathAndKey[0].replace('.', '/'));
        return (pathAndKey.length == 1 ? value : value.path(pathAndKey[1])).asText();
    }

    private void mount(String target, JsonNode volume) throws IOException, InterruptedException {
        if (volume.has("persistentVolumeClaim")) {
            JsonNode claim =
                    get("persistentvolumeclaims", volume.at("/persistentVolumeClaim/claimName"));
            JsonNode bound =
                    api.get("/api/v1/persistentvolumes/" + claim.at("/spec/volumeName").asText());
            container.mount(target, Path.of(bound.requiredAt("/spec/hostPath/path").asText()));
        } else if (volume.has("projected")) {
            for (JsonNode source : volume.at("/projected/sources")) {
                mount(target, source);
            }
        } else if (volume.has("configMap")) {
            for (var file : files("configmaps", volume.get("configMap")).entrySet()) {
                container.writeConfig(target + "/" + file.getKey(), file.getValue());
            }
        } else if (volume.has("secret")) {
            for (var file : files("secrets", volume.get("secret")).entrySet()) {
                Files.write(
                        container.path(target + "/" + file.getKey()),
                        Base64.getDecoder().decode(file.getValue()));
            }
        } else {
            assertThat(volume.has("emptyDir")).as("a supported volume: %s", volume).isTrue();
            Files.createDirectories(container.path(target));
        }
    }

    private Map<String, String> files(String kind, JsonNode source)
            throws IOException, InterruptedException {
        JsonNode data =
                get(kind, source.get(source.has("name") ? "name" : "secretName")).get("data");
        Map<String, String> files = new HashMap<>();
        for (JsonNode item : source.path("items")) {
            files.put(item.get("path").asText(), data.required(item.get("key").asText()).asText());
        }
        if (files.isEmpty()) {
            data.properties().forEach(it -> files.put(it.getKey(), it.getValue().asText()));
        }
        return files;
    }

    private JsonNode get(String kind, JsonNode name) throws IOException, InterruptedException {
        return api.get(
                "/api/v1/namespaces/%s/%s/%s"
                        .formatted(pod.at("/metadata/namespace").asText(), kind, name.asText()));
    }
}
