// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** The life of a release in a real API server. */
@Tag("deep")
@Timeout(600)
final class HelmInstallTest {
    private static final String CORE = "/api/v1/namespaces/iot/";
    private static final String SET = "/apis/apps/v1/namespaces/iot/statefulsets/shop-mortise";
    private static final String CHECKSUM = "/spec/template/metadata/annotations/checksum~1config";
    private static final String RESTRICTED_NAMESPACE =
            """
            {"metadata": {"name": "iot", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}
            """;

    @TempDir private Path directory;

    @Test
    void installsUpgradesAndKeepsThePassword() throws Exception {
        var helm = new Helm(directory);
        try (var api = new ApiServer(directory)) {
            api.start();
            api.create("/api/v1/namespaces", RESTRICTED_NAMESPACE);

            assertThat(helm.run("", "install", "shop", Helm.CHART, "-n", "iot"))
                    .contains("get secret shop-mortise-admin", "port-forward service/shop-mortise")
                    .containsPattern("kafka +shop-mortise.iot.svc.cluster.local:9092");
            String password = password(api);
            assertThat(password).hasSizeGreaterThan(40);
            JsonNode first = api.get(SET);

            // Of a later version: its labels differ, and most of a StatefulSet cannot change.
            helm.run(
                    "",
                    "package",
                    Helm.CHART,
                    "--version=9.0.0",
                    "--app-version=9.0.0",
                    "-d",
                    directory.toString());
            String later = directory.resolve("mortise-9.0.0.tgz").toString();
            assertThat(helm.run(HelmChartTest.OPEN, "upgrade", "shop", later, "-n", "iot"))
                    .contains("https://console.example/");
            assertThat(password(api)).isEqualTo(password);
            JsonNode second = api.get(SET);
            assertThat(second.at(CHECKSUM)).isNotEqualTo(first.at(CHECKSUM));
            assertThat(second.at("/spec/template/spec/containers/0/image").asText())
                    .isEqualTo("mortise:9.0.0");
            assertThat(api.get("/apis/networking.k8s.io/v1/namespaces/iot/ingresses").get("items"))
                    .hasSize(4);
            assertThat(api.get(CORE + "services/shop-mortise-external").at("/spec/ports"))
                    .hasSize(2);
            api.create(CORE + "pods?dryRun=All&fieldValidation=Strict", pod(second));

            assertThat(
                            helm.attempt(
                                            "auth: {password: other}",
                                            "upgrade",
                                            "shop",
                                            later,
                                            "-n",
                                            "iot")
                                    .said())
                    .contains("counts at the first start only");

            helm.run("", "uninstall", "shop", "-n", "iot");
            assertThat(api.send("GET", SET, "").statusCode()).isEqualTo(404);
            helm.run("", "install", "shop", later, "-n", "iot");
            assertThat(password(api)).as("for the volume that stayed").isEqualTo(password);
        }
    }

    private static String password(ApiServer api) throws Exception {
        return api.get(CORE + "secrets/shop-mortise-admin").at("/data/password").asText();
    }

    /** As the StatefulSet's controller makes it; only pods are judged in full. */
    private static String pod(JsonNode set) {
        ObjectNode pod = set.at("/spec/template").deepCopy();
        pod.withObject("/metadata").put("name", "shop-mortise-0");
        ((ArrayNode) pod.at("/spec/volumes"))
                .addObject()
                .put("name", set.at("/spec/volumeClaimTemplates/0/metadata/name").asText())
                .putObject("persistentVolumeClaim")
                .put("claimName", "data-shop-mortise-0");
        return pod.toString();
    }
}
